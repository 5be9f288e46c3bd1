// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"time"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// responseTTL outlasts the test, so that no expiry repairs the effect of a stale response.
const responseTTL = 24 * time.Hour

var pipeline = []struct {
	name    string
	handler functions.Handler
}{{"render", render}, {"summarize", summarize}}

// compositions differ only in the input of their steps.
var compositions = []string{"blue", "green"}

func stepInput(composition string) map[string]any {
	return map[string]any{"apiVersion": group + "/v1", "kind": "Input", "color": composition}
}

// render desires the resources and the status that the XR's spec contains, and copies some
// observed values into the status. A resource is ready if it is observed.
func render(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, responseTTL)
	xr := respond.Observed(req)
	for name := range get[map[string]any](xr, "spec.resources") {
		desired := get[map[string]any](xr, "spec.resources."+name)
		if name == "widget" {
			set(desired, "spec.revision", get[string](xr, "spec.revision"))
		}
		ready := fnv1.Ready_READY_FALSE
		if _, ok := respond.ObservedComposed(req, name); ok {
			ready = fnv1.Ready_READY_TRUE
		}
		respond.Desire(rsp, name, desired, ready)
	}
	widget, _ := respond.ObservedComposed(req, "widget")
	secret, _ := respond.ObservedComposed(req, "secret")
	respond.Status(rsp, get[map[string]any](xr, "spec.status"))
	respond.Status(rsp, map[string]any{"observed": toJSON([]any{widget["status"], secret["data"]})})
	respond.Context(rsp, "color", req.GetInput().AsMap()["color"])
	return rsp, nil
}

// summarize requires ConfigMaps by label, a ConfigMap by name, and the Secret that this ConfigMap
// names. It composes a ConfigMap from all required resources in the request, including any that it
// did not request, so a stale seed changes the result.
func summarize(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, responseTTL)
	require := func(name string, s respond.Selector) {
		s.APIVersion, s.Namespace = "v1", functions.XR(req).Namespace
		respond.Require(rsp, name, s)
	}
	xr := respond.Observed(req)
	if tier := get[string](xr, "spec.tier"); tier != "" {
		require("labeled", respond.Selector{Kind: "ConfigMap", Labels: map[string]string{"tier": tier}})
	}
	if name := get[string](xr, "spec.source"); name != "" {
		require("named", respond.Selector{Kind: "ConfigMap", Name: name})
	}
	named, _ := respond.Required(req, "named")
	for _, source := range named {
		if name := get[string](source, "data.secret"); name != "" {
			require("chained", respond.Selector{Kind: "Secret", Name: name})
		}
	}

	data := map[string]any{"context": toJSON(req.GetContext().AsMap())}
	for name := range req.GetRequiredResources() {
		items, _ := respond.Required(req, name)
		var contents []any
		for _, item := range items {
			contents = append(contents, get[string](item, "metadata.name"), item["data"])
		}
		data[name] = toJSON(contents)
	}
	respond.Desire(rsp, "summary", map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "summary"}, "data": data,
	}, fnv1.Ready_READY_TRUE)
	return rsp, nil
}
