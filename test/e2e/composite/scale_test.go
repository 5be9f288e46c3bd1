// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
)

func TestXRsShareAnEncodedSelection(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "reader", framework.ReaderFunction, framework.ExactCounts)
	var last *corev1.ConfigMap
	var values []string
	var xrs []*unstructured.Unstructured
	for i := range 5 {
		last = env.ConfigMap(fmt.Sprintf("cm-%d", i), map[string]string{"color": env.Namespace}, map[string]string{"value": "x"})
		env.Create(last)
		values = append(values, env.Namespace+"/"+last.Name+"=x")
		xrs = append(xrs, env.CreateXR(kind, fmt.Sprintf("xr-%d", i), map[string]any{"color": env.Namespace}))
	}
	missesAfter := func(want string) int {
		for _, xr := range xrs {
			env.Eventually("the selected values", env.HasField(xr, want, "status", "colored"))
		}
		env.WaitReady(xrs...)
		env.Settle()
		return int(framework.Metric(t, "crosswatch_selection_cache_lookups_total", map[string]string{"result": "miss"}))
	}
	before := missesAfter(strings.Join(values, ","))
	framework.Update(env.Env, last, func(c *corev1.ConfigMap) { c.Data["value"] = "xy" })
	if got := missesAfter(strings.Join(values, ",")+"y") - before; got != 2 {
		t.Errorf("got %v cache misses, want one for the object and one for the list", got)
	}
}

// No apply reaches the API server until all are in flight.
func TestComposedResourcesAreAppliedConcurrently(t *testing.T) {
	const width = 8
	env := newEnv(t)
	var started atomic.Int64
	allStarted := make(chan struct{})
	env.ServeFunction("scripted", scripted.Handle)
	env.StartOperator(framework.ExactCounts, func(_ *app.Options, cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return framework.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPatch && strings.Contains(r.URL.Path, env.Namespace+"/configmaps/") {
					if started.Add(1) == width {
						close(allStarted)
					}
					select {
					case <-allStarted:
					case <-r.Context().Done():
					}
				}
				return next.RoundTrip(r)
			})
		})
	})
	resources := map[string]any{}
	for i := range width {
		resources[fmt.Sprintf("r%d", i)] = map[string]any{"object": map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}}
	}
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("scripted", map[string]any{"desire": resources}))
	env.WaitReady(env.CreateXR(kind, "xr", map[string]any{}))
	if got := started.Load(); got != width {
		t.Errorf("got %d applies, want %d", got, width)
	}
}
