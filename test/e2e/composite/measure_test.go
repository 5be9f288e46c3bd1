// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	watchtools "k8s.io/client-go/tools/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

func newMeasurement(t *testing.T) *framework.Env {
	t.Helper()
	if os.Getenv("MEASURE") == "" {
		t.Skip("run make bench BENCH=fairness")
	}
	env := framework.New(t)
	env.StartOperator(framework.ExactCounts)
	return env
}

// logRatio logs the medians of two series and their ratio.
func logRatio(t *testing.T, name string, measured, baseline []time.Duration) {
	t.Helper()
	median := func(d []time.Duration) float64 { return slices.Sorted(slices.Values(d))[len(d)/2].Seconds() * 1000 }
	t.Logf("figure %s=%.1f ms", name, median(measured))
	t.Logf("figure %s_baseline=%.1f ms", name, median(baseline))
	t.Logf("figure %s_ratio=%.2f x", name, median(measured)/median(baseline))
}

// One namespace keeps 300 XRs queued by changing a ConfigMap that they all copy to their status.
func TestMeasureFloodedPropagation(t *testing.T) {
	env := newMeasurement(t)
	flooder := framework.New(t)
	kind := env.SharedKind(framework.Sample)
	env.ServeFunction("reader", framework.ReaderFunction)
	env.CreateComposition(kind, framework.Step("reader", nil))
	for tenant, count := range map[*framework.Env]int{env: 1, flooder: 300} {
		tenant.Create(tenant.ConfigMap("settings", nil, nil))
		tenant.CreateXRs(kind, "reader", count, readsSettings).WaitReady()
	}
	reconciles := func() int { return int(framework.Metric(t, "crosswatch_reconciles_total", nil)) }
	env.Settle(flooder.Namespace)
	quiet := measurePropagation(env, kind)

	ctx, cancel := context.WithCancel(t.Context())
	var flood sync.WaitGroup
	defer flood.Wait()
	defer cancel()
	flood.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			if _, err := changeSettings(ctx, flooder); err != nil && ctx.Err() == nil {
				t.Error(err)
			}
		}, 100*time.Millisecond)
	})
	before, start := reconciles(), time.Now()
	logRatio(t, "flooded_propagation", measurePropagation(env, kind), quiet)
	t.Logf("figure flood_rate=%.0f reconciles/s", float64(reconciles()-before)/time.Since(start).Seconds())
}

func changeSettings(ctx context.Context, env *framework.Env) (value string, err error) {
	value = rand.String(10)
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{"value":%q}}`, value))
	return value, env.Client.Patch(ctx, env.ConfigMap("settings", nil, nil), patch)
}

// measurePropagation returns the times from sending a change until the namespace's XR shows it.
func measurePropagation(env *framework.Env, kind schema.GroupVersionKind) []time.Duration {
	ctx, cancel := context.WithTimeout(env.T.Context(), framework.Timeout)
	defer cancel()
	times := make([]time.Duration, 21)
	for i := range times {
		xrs := &unstructured.UnstructuredList{}
		xrs.SetGroupVersionKind(kind)
		events, err := env.Client.Watch(ctx, xrs, client.InNamespace(env.Namespace))
		env.Must(err)
		<-time.After(250 * time.Millisecond) // keeps the samples independent
		start := time.Now()
		value, err := changeSettings(ctx, env)
		env.Must(err)
		_, err = watchtools.UntilWithoutRetry(ctx, events, func(e watch.Event) (bool, error) {
			xr, ok := e.Object.(*unstructured.Unstructured)
			if !ok {
				return false, fmt.Errorf("the watch failed: %v", e.Object)
			}
			shown, _, err := unstructured.NestedString(xr.Object, "status", "value")
			return shown == value, err
		})
		env.Must(err)
		times[i] = time.Since(start)
	}
	return times
}
