// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

const (
	// byLabel is the prefix of requirements that select by label. Others select by name.
	byLabel = "labeled-"
	pool    = "pool"
	// size names the ConfigMap that is copied to a composed resource instead of the status.
	size = "size"
	// broadcast names the ConfigMap that is copied to the status and to every composed resource.
	broadcast = "broadcast"
	// release names the field of the step's input that is copied to the status and to the first
	// composed resource.
	release = "release"
	// shared names the ConfigMap that the XRs of all XRDs require. It is copied like the release.
	shared = "shared"
	// composed is the default number of ConfigMaps per XR.
	composed = 5
)

// runFunction copies the values of required ConfigMaps to the XR's status and composes ConfigMaps.
func runFunction(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	xr := functions.XR(req)
	rsp := respond.To(req)
	respond.TTL(rsp, sdkTTL)
	spec, _ := respond.Observed(req)["spec"].(map[string]any)
	shown, measure := map[string]any{}, "none"
	wanted, _ := spec["requires"].([]any)
	for _, want := range wanted {
		name, _ := want.(string)
		respond.Require(rsp, name, selector(xr.Namespace, name))
		found := req.GetRequiredResources()[name].GetItems()
		if len(found) == 0 {
			continue
		}
		value := valueOf(found[0].GetResource().AsMap())
		if name == size {
			measure = value
		} else {
			shown[name] = value
		}
	}
	if value, ok := req.GetInput().AsMap()[release]; ok {
		shown[release] = value
	}
	respond.Status(rsp, map[string]any{"shown": shown})
	respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	count := composed
	if n, ok := spec["composes"].(float64); ok {
		count = int(n)
	}
	fields, _ := spec["fields"].(float64)
	for i := range count {
		data := map[string]any{"size": "constant"}
		for field := 1; field < int(fields); field++ {
			data["field-"+strconv.Itoa(field)] = fmt.Sprintf("%s-%d-value-%d", xr.Name, i, field)
		}
		if i == 0 {
			data["size"] = measure
		}
		for _, name := range []string{release, shared} {
			if value, ok := shown[name]; ok && i == 0 {
				data[name] = value
			}
		}
		if value, ok := shown[broadcast]; ok {
			data[broadcast] = value
		}
		respond.Desire(rsp, strconv.Itoa(i), map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap",
			"metadata": map[string]any{"namespace": xr.Namespace, "name": composedName(xr.Name, i)},
			"data":     data,
		}, fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

// slowFunction returns a runFunction that serves two calls at once, each in at least callTime. A
// small fleet can saturate it, without competing with it for the CPU.
func slowFunction(callTime time.Duration) functions.Handler {
	slots := make(chan struct{}, 2)
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		slots <- struct{}{}
		defer func() { <-slots }()
		<-time.After(callTime)
		return runFunction(req)
	}
}

func composedName(xr string, i int) string { return fmt.Sprintf("%s-%d", xr, i) }

func selector(namespace, name string) respond.Selector {
	s := respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: namespace, Name: name}
	if strings.HasPrefix(name, byLabel) {
		s.Name, s.Labels = "", map[string]string{pool: name}
	}
	return s
}

func valueOf(configMap map[string]any) string {
	data, _ := configMap["data"].(map[string]any)
	value, _ := data["value"].(string)
	return value
}
