// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package operation

import (
	"fmt"
	"os"
	goruntime "runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/opstest"
)

// copyFunction copies the data of the watched ConfigMap to "<name>-copy".
func copyFunction(req request) (response, error) {
	rsp := respond.To(req)
	if obj := watched(req); obj != nil {
		respond.Desire(rsp, "copy", map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "data": obj.Object["data"],
			"metadata": map[string]any{"namespace": obj.GetNamespace(), "name": obj.GetName() + "-copy"},
		}, fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

func report(name string, ratio, target float64) {
	fmt.Printf("figure %s=%.2f x\n", name, ratio)
	if ratio > target {
		fmt.Printf("target missed: %s should be at most %.2f\n", name, target)
	}
}

// TestMeasureOperations prints benchmark results, and does not fail if one misses its target.
func TestMeasureOperations(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("run with make bench BENCH=operations")
	}
	f := newFixture(t)
	// The benchmark changes one XR's dependency often enough to look like an update loop.
	f.StartOperator(func(o *app.Options, _ *rest.Config) { o.Breaker, o.StatusInterval = app.Options{}.Breaker, time.Minute }, framework.ExactCounts)
	f.Function.Handle(copyFunction)
	owner := f.CreateWatch("watch", opstest.Watching("ConfigMap", "for: operation"), "successfulHistoryLimit: 1", opstest.Template(opstest.PlainStep))
	f.measurePropagation(owner)
	f.measureHeap(owner)
}

// measurePropagation alternates between an XR and a WatchOperation that run the same function.
func (f *fixture) measurePropagation(owner object) {
	const samples = 51
	kind := f.DefineKind(framework.Sample)
	copyStep := framework.Step(opstest.FunctionName, nil)
	copyStep.Requirements = &v1.FunctionRequirements{RequiredResources: []v1.RequiredResourceSelector{{
		RequirementName: opsv1alpha1.RequirementWatchedResource, APIVersion: "v1", Kind: "ConfigMap", Namespace: &f.Namespace, Name: new("xr"),
	}}}
	f.CreateComposition(kind, copyStep)
	names := []string{"xr", "operation"}
	for _, name := range names {
		f.Create(f.ConfigMap(name, map[string]string{"for": name}, map[string]string{"value": "initial"}))
	}
	f.WaitReady(f.CreateXR(kind, "xr", nil))
	w, err := f.Client.Watch(f.T.Context(), &corev1.ConfigMapList{}, client.InNamespace(f.Namespace))
	f.Must(err)
	defer w.Stop()
	await := func(name, value string) {
		for e := range w.ResultChan() {
			if c, ok := e.Object.(*corev1.ConfigMap); ok && c.Name == name && c.Data["value"] == value {
				return
			}
		}
		f.T.Fatal("the watch ended")
	}
	elapsed := map[string][]float64{}
	for i := range samples {
		for _, name := range names {
			f.WaitFinished(owner, 1)
			value, start := fmt.Sprint("v", i), time.Now()
			f.Patch(f.ConfigMap(name, nil, nil), "data: {value: "+value+"}")
			await(name+"-copy", value)
			elapsed[name] = append(elapsed[name], time.Since(start).Seconds()*1000)
		}
	}
	for _, name := range names {
		slices.Sort(elapsed[name])
		fmt.Printf("figure %s_propagation_p50=%.1f ms\n", name, elapsed[name][samples/2])
	}
	report("operation_to_xr_propagation", elapsed["operation"][samples/2]/elapsed["xr"][samples/2], 4)
}

func (f *fixture) measureHeap(owner object) {
	const total, objects, sampleEvery = 10_000, 50, 1000
	var heap []float64
	for done := objects; done <= total; done += objects {
		before := f.Function.TotalCalls()
		f.Concurrently(objects, func(i int) error {
			c := f.ConfigMap(fmt.Sprint("load-", i), map[string]string{"for": "operation"}, map[string]string{"value": strconv.Itoa(done)})
			if done == objects {
				return f.Client.Create(f.T.Context(), c)
			}
			return f.Client.Update(f.T.Context(), c)
		})
		f.WaitCalls(before + objects)
		if done%sampleEvery == 0 {
			f.WaitFinished(owner, 1)
			var stats goruntime.MemStats
			goruntime.GC()
			goruntime.GC() // The second collection empties sync.Pools.
			goruntime.ReadMemStats(&stats)
			heap = append(heap, float64(stats.HeapAlloc)/(1<<20))
			fmt.Printf("figure live_heap_after_%d=%.2f MiB\n", done, heap[len(heap)-1])
		}
	}
	report("operation_heap_growth", heap[len(heap)-1]/heap[0], 1.1)
}
