// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// largeResponse composes spec.objects ConfigMaps and returns a status of spec.kib KiB that includes
// the number of steps run so far.
func largeResponse(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	spec, _ := respond.Observed(req)["spec"].(map[string]any)
	objects, _ := spec["objects"].(float64)
	for i := range int(objects) {
		name := "object-" + strconv.Itoa(i)
		respond.Desire(rsp, name, map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}, fnv1.Ready_READY_TRUE)
	}
	steps := req.GetContext().GetFields()["steps"].GetNumberValue() + 1
	respond.Context(rsp, "steps", steps)
	kib, _ := spec["kib"].(float64)
	respond.Status(rsp, map[string]any{"value": fmt.Sprintf("%d steps%s", int(steps), strings.Repeat("-", int(kib)<<10))})
	return rsp, nil
}

func TestLargeXRsSucceedOrReportTheLimit(t *testing.T) {
	const steps, objects, kib = 50, 500, 1000
	env := newEnv(t)
	env.StartOperator()
	env.ServeFunction("bulky", largeResponse)
	kind := env.SharedKind(framework.Sample)
	pipeline := make([]v1.PipelineStep, steps)
	for i := range pipeline {
		pipeline[i] = framework.Step("bulky", nil)
		pipeline[i].Step = strconv.Itoa(i)
	}
	env.CreateComposition(kind, pipeline...)
	short := env.AddComposition(kind, "short", framework.Step("bulky", nil))
	// large returns an XR spec that selects the single-step Composition.
	large := func(field string, value int64) map[string]any {
		spec := framework.ComposedBy(short)
		spec[field] = value
		return spec
	}
	measure := func(what, name string, spec map[string]any) *unstructured.Unstructured {
		began := time.Now()
		xr := env.CreateXR(kind, name, spec)
		env.WaitReady(xr)
		fmt.Printf("figure large_%s=%d ms\n", what, time.Since(began).Milliseconds())
		return xr
	}
	xr := measure("steps", "long", nil)
	env.Eventually("all steps to be counted", env.HasField(xr, "50 steps", "status", "value"))
	xr = measure("objects", "many", large("objects", objects))
	refs, _, _ := unstructured.NestedSlice(env.Get(xr).Object, "spec", "crossplane", "resourceRefs")
	if len(refs) != objects {
		t.Errorf("an XR refers to %d of %d objects", len(refs), objects)
	}
	xr = measure("status", "big", large("kib", kib))
	if value, _ := env.Field(xr, "status", "value").(string); len(value) < kib<<10 {
		t.Errorf("want a status of %d KiB, got %d bytes", kib, len(value))
	}

	env.WaitSyncError(env.CreateXR(kind, "too-big", large("kib", 4*kib)), "status", "too large")
}
