// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// common is a ConfigMap that many XRs require.
const common = "common"

// strict requires the ConfigMap named after the XR and the common ConfigMap, and copies both values
// to the status. It returns a fatal result if the former is missing or has the value "bad".
func strict(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	xr := functions.XR(req)
	respond.Require(rsp, "own", framework.ConfigMapSelector(xr.Namespace, xr.Name))
	respond.Require(rsp, common, framework.ConfigMapSelector(xr.Namespace, common))
	own, requested := respond.Required(req, "own")
	shared, _ := respond.Required(req, common)
	switch {
	case !requested:
	case framework.Value(own) == "none", framework.Value(own) == "bad":
		respond.Fatal(rsp, "settings are %s", framework.Value(own))
	default:
		respond.Status(rsp, map[string]any{"value": framework.Value(own) + " " + framework.Value(shared)})
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

// Retries and restarts cause no writes while a fatal result is unchanged. Creating the missing
// resource enqueues its XR without waiting for a retry, and updating a shared resource enqueues all
// XRs.
func TestFatalXRsAreEnqueuedByRequiredResources(t *testing.T) {
	const total, retries, delay = 20, 2, 500 * time.Millisecond
	env := newEnv(t)
	first := env.StartOperator(framework.ExactCounts, framework.RetryAfter(delay))
	env.ServeFunction("strict", strict)
	kind := env.SharedKind(framework.Sample)
	env.CreateComposition(kind, framework.Step("strict", nil))
	env.setValue(common, "one")
	xrs := env.CreateXRs(kind, "xr", total, func(int) map[string]any { return map[string]any{} })
	xrs.Eventually("the fatal result", func(xr *unstructured.Unstructured) (bool, string) {
		message := fmt.Sprint(framework.FindCondition(xr, "Synced")["message"])
		return strings.Contains(message, `"strict"`) && strings.Contains(message, "settings are none"), message
	})

	requests := env.RecordRequests()
	before, began := env.fatalReconciles(), time.Now()
	env.waitFatalReconciles(before + retries*total)
	reconcileTotal, delays := env.fatalReconciles()-before, int(time.Since(began)/delay)+1
	if reconcileTotal > float64(total*delays) {
		t.Errorf("%.0f reconciles of %d XRs within %d delays", reconcileTotal, total, delays)
	}
	if got := countWrites(requests()); got != 0 {
		t.Errorf("retries with an unchanged fatal result caused %d writes", got)
	}
	first.Stop()
	before = env.fatalReconciles()
	// Use one worker per XR, so that no XR queues behind slow writes.
	env.StartOperator(framework.ExactCounts, framework.RetryAfter(time.Hour), func(o *app.Options, _ *rest.Config) { o.MaxConcurrentReconciles = total })
	env.waitFatalReconciles(before + total)
	env.Settle()
	if got := countWrites(requests()); got != 0 {
		t.Errorf("the restart caused %d writes for unchanged fatal results", got)
	}

	before = env.fatalReconciles()
	for i := range total {
		xr := xrs.XR(i)
		env.Must(env.Client.Create(t.Context(), env.ConfigMap(xr.GetName(), nil, map[string]string{"value": "good"})))
		env.Eventually("the XR to recover", env.HasField(xr, "good one", "status", "value"))
	}
	xrs.WaitReady()
	if got := env.fatalReconciles() - before; got != 0 {
		t.Errorf("got %.0f unexpected fatal reconciles", got)
	}
	env.setValue(common, "two")
	xrs.WaitValue("good two")
	env.expectOneEventEach(total, "settings are none")

	xr := xrs.XR(0)
	env.setValue(xr.GetName(), "bad")
	env.WaitSyncError(xr, "settings are bad")
	env.setValue(xr.GetName(), "better")
	env.Eventually("the second recovery", env.HasField(xr, "better two", "status", "value"))
	env.WaitReady(xr)
}

func (env *testEnv) fatalReconciles() float64 {
	env.T.Helper()
	return env.reconcileCount("fatal")
}

// expectOneEventEach checks that total objects each have one event that contains substring.
func (env *testEnv) expectOneEventEach(total int, substring string) {
	env.T.Helper()
	eventCounts := map[string]int{}
	for _, e := range env.Events() {
		if strings.Contains(e.Note, substring) {
			eventCounts[e.Regarding.Name]++
		}
	}
	if len(eventCounts) != total {
		env.T.Errorf("%d objects have events with %q, want %d", len(eventCounts), substring, total)
	}
	for name, n := range eventCounts {
		if n > 1 {
			env.T.Errorf("%d events of %s have %q", n, name, substring)
		}
	}
}

// waitFatalReconciles waits until fatalReconciles reaches the given total.
func (env *testEnv) waitFatalReconciles(reconcileTotal float64) {
	env.T.Helper()
	env.Eventually("fatal reconciles", func() (bool, string) {
		n := env.fatalReconciles()
		return n >= reconcileTotal, fmt.Sprint(n)
	})
}
