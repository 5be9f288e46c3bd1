// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	apiwatch "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/engine/breaker"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// withBreaker overrides the circuit breaker settings. A loop opens the circuit only if each round
// is faster than Refill, so Refill must be at least a second to allow for a busy machine.
func withBreaker(s breaker.Settings) framework.OperatorOption {
	return func(o *app.Options, _ *rest.Config) { o.Breaker = s }
}

// writer composes a ConfigMap. Its value comes from the ConfigMap named by spec.settings if that is
// set, and from spec.value otherwise.
func writer(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	spec, _ := respond.Observed(req)["spec"].(map[string]any)
	xr := functions.XR(req)
	written, _ := spec["value"].(string)
	if name, ok := spec["settings"].(string); ok {
		respond.Require(rsp, "settings", framework.ConfigMapSelector(xr.Namespace, name))
		found, _ := respond.Required(req, "settings")
		written = framework.Value(found)
	}
	respond.Desire(rsp, "written", map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap",
		"metadata": map[string]any{"name": xr.Name + "-written"},
		"data":     map[string]any{"value": written},
	}, fnv1.Ready_READY_TRUE)
	return rsp, nil
}

// competingWriter resets a ConfigMap's value to "theirs" whenever it changes.
type competingWriter struct {
	changes atomic.Int64
	stop    func()
}

func (env *testEnv) startCompetingWriter(name string) *competingWriter {
	env.T.Helper()
	ctx, cancel := context.WithCancel(env.T.Context())
	list := &corev1.ConfigMapList{}
	watch, err := env.Client.Watch(ctx, list, client.InNamespace(env.Namespace), client.MatchingFields{"metadata.name": name})
	env.Must(err)
	o, done := &competingWriter{}, make(chan struct{})
	o.stop = func() {
		cancel()
		<-done
	}
	env.T.Cleanup(o.stop)
	go func() {
		defer close(done)
		defer watch.Stop()
		for event := range watch.ResultChan() {
			cm, ok := event.Object.(*corev1.ConfigMap)
			if !ok || cm.Data["value"] == "theirs" || cm.DeletionTimestamp != nil {
				continue
			}
			patch := client.RawPatch(types.MergePatchType, []byte(`{"data":{"value":"theirs"}}`))
			err := env.Client.Patch(ctx, cm, patch, client.FieldOwner("opponent"))
			switch {
			case err == nil:
				o.changes.Add(1)
			case ctx.Err() == nil && !apierrors.IsNotFound(err):
				env.T.Errorf("the competing writer cannot patch the ConfigMap: %v", err)
				return
			}
		}
	}()
	return o
}

// countUpdates watches obj and returns a function that reports the number of updates so far.
func (env *testEnv) countUpdates(obj client.Object) func() int64 {
	env.T.Helper()
	gvk, err := env.Client.GroupVersionKindFor(obj)
	env.Must(err)
	watch := env.WatchChanges(gvk, client.MatchingFields{"metadata.name": obj.GetName()})
	var changes atomic.Int64
	done := make(chan struct{})
	go func() {
		defer close(done)
		for event := range watch.ResultChan() {
			if event.Type == apiwatch.Modified {
				changes.Add(1)
			}
		}
	}()
	env.T.Cleanup(func() {
		watch.Stop()
		<-done
	})
	return changes.Load
}

// sleep provides the time window for a rate measurement.
func (env *testEnv) sleep(d time.Duration) { <-time.After(d) }

// circuitOpenings returns how many times a circuit has opened.
func (env *testEnv) circuitOpenings() float64 {
	env.T.Helper()
	return framework.Metric(env.T, "circuit_breaker_opens_total", nil)
}

// openCircuits returns the number of open circuits for the XR kind.
func (env *testEnv) openCircuits(kind string) float64 {
	env.T.Helper()
	return framework.Metric(env.T, "crosswatch_circuits_open", map[string]string{"controller": "composite/" + strings.ToLower(kind) + "s." + framework.Group})
}

// An XR in an update loop is throttled and names the contested object. Other XRs are unaffected,
// and the circuit closes when the loop ends.
func TestUpdateLoopIsThrottledAndReported(t *testing.T) {
	s := breaker.DefaultSettings()
	s.MaxDelay, s.Recovery = 2*time.Second, 10*time.Second
	env, kind, _ := newEnvWithFunction(t, "writer", writer, framework.ExactCounts, withBreaker(s))
	env.Create(env.ConfigMap("settings", nil, map[string]string{"value": "one"}))
	other := env.CreateXR(kind, "other", map[string]any{"settings": "settings"})
	xr := env.CreateXR(kind, "xr", map[string]any{"value": "ours"})
	env.WaitReady(xr, other)

	start := time.Now()
	o := env.startCompetingWriter("xr-written")
	message := env.WaitCondition(xr, "Responsive", "False", "WatchCircuitOpen")
	opened, budget := o.changes.Load(), int64(s.Reverts+1) // the first revert is free
	t.Logf("the circuit opened after %d changes in %s: %s", opened, time.Since(start).Round(time.Millisecond), message)
	if !strings.Contains(message, "ConfigMap "+env.Namespace+"/xr-written") {
		t.Errorf("the message does not name the object: %q", message)
	}
	// Throttled reconciles keep writing until this test has seen the condition.
	if back := int64(time.Since(start) / s.Refill); opened < budget || opened > budget+back+5 {
		t.Errorf("throttled after %d changes, want %d plus at most %d refilled", opened, budget, back)
	}

	// During the loop, other XRs are still reconciled and the condition is not rewritten.
	stored := env.Condition(xr, "Responsive")
	for i := range 10 {
		env.setValue("settings", strconv.Itoa(i))
		env.Eventually("the other XR to be reconciled", env.HasField(env.ConfigMap("other-written", nil, nil), strconv.Itoa(i), "data", "value"))
	}
	before, since := o.changes.Load(), time.Now()
	env.sleep(2 * time.Second)
	env.Eventually("a throttled reconcile", func() (bool, string) { return o.changes.Load() > before, "none" })
	throttledChanges, most := o.changes.Load()-before, int64(time.Since(since)/s.MaxDelay)+6
	t.Logf("%d changes in %s while throttled", throttledChanges, time.Since(since).Round(time.Millisecond))
	if throttledChanges > most {
		t.Errorf("%d changes while throttled, want at most %d", throttledChanges, most)
	}
	if now := env.Condition(xr, "Responsive"); fmt.Sprint(now) != fmt.Sprint(stored) {
		t.Errorf("the condition was rewritten: %v, before %v", now, stored)
	}

	o.stop()
	env.Eventually("the XR's own value", env.HasField(env.ConfigMap("xr-written", nil, nil), "ours", "data", "value"))
	env.WaitCondition(xr, "Responsive", "True", "WatchCircuitClosed")
	if open := env.openCircuits(framework.Sample); open != 0 {
		t.Errorf("%v circuits are open, want none", open)
	}
	env.setValue("xr-written", "strange")
	env.Eventually("drift correction after the circuit closed", env.HasField(env.ConfigMap("xr-written", nil, nil), "ours", "data", "value"))
}

// Continuous updates of a required resource throttle the XR, but the last update is still
// reconciled without a further event.
func TestThrottledXRReconcilesLastChange(t *testing.T) {
	const refill = 2 * time.Second
	env, kind, _ := newEnvWithFunction(t, "writer", writer, framework.ExactCounts, framework.WithoutBursts, withBreaker(breaker.Settings{
		Budget: 10, Refill: refill, MaxDelay: time.Minute, Recovery: time.Hour,
	}))
	env.setValue("settings", "none")
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "settings"})
	env.WaitReady(xr)

	written := env.ConfigMap("xr-written", nil, nil)
	updates := env.countUpdates(written)
	var message map[string]any
	changes := 0
	env.Eventually("the XR to report throttling", func() (bool, string) {
		changes++
		env.setValue("settings", strconv.Itoa(changes))
		message = env.Condition(xr, "Responsive")
		return message["status"] == "False", fmt.Sprint(message)
	})
	if text := fmt.Sprint(message["message"]); !strings.Contains(text, "ConfigMap "+env.Namespace+"/settings") {
		t.Errorf("the message does not name the object: %q", text)
	}
	before, start := updates(), time.Now()
	for range 100 {
		changes++
		env.setValue("settings", strconv.Itoa(changes))
	}
	// The circuit stays open for an hour, so only the throttled event can cause this reconcile.
	env.Eventually("the last change to be applied", env.HasField(written, changes, "data", "value"))
	if writes, most := updates()-before, max(10, int64(time.Since(start)/refill)+2); writes > most {
		t.Errorf("100 changes in a row caused %d writes, want at most %d", writes, most)
	}
}

// The write budget grows with the number of dependencies, so 100 resources that become ready do not
// count as a loop.
func TestManyResourcesBecomingReadyDoNotThrottle(t *testing.T) {
	const total = 100
	env, kind, _ := newEnvWithFunction(t, "maker", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		ready := 0
		for i := range total {
			name := fmt.Sprintf("made-%d", i)
			isReady := fnv1.Ready_READY_FALSE
			if observed, ok := respond.ObservedComposed(req, name); ok && framework.Value([]map[string]any{observed}) == "ready" {
				isReady = fnv1.Ready_READY_TRUE
				ready++
			}
			respond.Desire(rsp, name, map[string]any{
				"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name},
			}, isReady)
		}
		respond.Status(rsp, map[string]any{"value": strconv.Itoa(ready)})
		return rsp, nil
	}, framework.ExactCounts, framework.WithoutBursts, withBreaker(breaker.Settings{Budget: 3, PerDependency: 1, Refill: time.Hour, MaxDelay: time.Hour, Recovery: 2 * time.Hour}))
	opened := env.circuitOpenings()
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
	statusWrites := env.countUpdates(xr)
	for batch := range total / 10 {
		for i := range 10 {
			env.setValue(fmt.Sprintf("made-%d", 10*batch+i), "ready")
		}
		env.Eventually("the ready count in the status", env.HasField(xr, 10*(batch+1), "status", "value"))
	}
	env.WaitReady(xr)
	t.Logf("the XR's status was written %d times", statusWrites())
	if statusWrites() < total/10 {
		t.Errorf("the XR's status was written %d times: too few to exercise the breaker", statusWrites())
	}
	if n := env.circuitOpenings() - opened; n != 0 {
		t.Errorf("the circuit opened %v times", n)
	}
}

func TestChangesWithoutWritesDoNotThrottle(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "asker", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		respond.Require(rsp, "settings", framework.ConfigMapSelector(functions.XR(req).Namespace, "settings"))
		return rsp, nil
	}, framework.ExactCounts, framework.WithoutBursts, withBreaker(breaker.Settings{Budget: 3, Refill: time.Hour, MaxDelay: time.Hour, Recovery: 2 * time.Hour}))
	opened := env.circuitOpenings()
	env.setValue("settings", "none")
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)
	env.Settle()
	server.Reset()
	// Wait for each call, because changes that share a reconcile do not exercise the breaker.
	for i := range 50 {
		env.setValue("settings", strconv.Itoa(i))
		env.Eventually("a call for each change", func() (bool, string) { n := server.TotalCalls(); return n > i, strconv.Itoa(n) })
	}
	env.Settle()
	if n := env.circuitOpenings() - opened; n != 0 {
		t.Errorf("the circuit opened %v times", n)
	}
	if c := env.Condition(xr, "Responsive"); c["status"] != "True" {
		t.Errorf("an XR that was never throttled has condition %v", c)
	}
}

// Spec changes and deletion bypass throttling, and a recreated XR starts with a closed circuit.
func TestRecreatedXRIsNotThrottled(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "writer", writer, framework.ExactCounts, framework.WithoutBursts, withBreaker(breaker.Settings{
		Budget: 10, Refill: time.Second, MaxDelay: time.Hour, Recovery: 2 * time.Hour,
	}))
	written := env.ConfigMap("xr-written", nil, nil)
	xr := env.CreateXR(kind, "xr", map[string]any{"value": "ours"})
	env.WaitReady(xr)
	o := env.startCompetingWriter("xr-written")
	env.WaitCondition(xr, "Responsive", "False", "WatchCircuitOpen")
	env.Eventually("a pause of more than a second", func() (bool, string) {
		before := o.changes.Load()
		env.sleep(2 * time.Second)
		return o.changes.Load() == before, strconv.FormatInt(before, 10)
	})
	o.stop()
	framework.Update(env.Env, xr, func(x *unstructured.Unstructured) { x.Object["spec"].(map[string]any)["value"] = "another" })
	env.Eventually("the effect of a user's own change", env.HasField(written, "another", "data", "value"))
	if open := env.openCircuits(framework.Sample); open != 1 {
		t.Errorf("%v circuits are open, want 1", open)
	}

	env.Must(env.Client.Delete(t.Context(), xr))
	env.Eventually("the throttled XR to be deleted", func() (bool, string) {
		return env.Get(xr).GetName() == "", "it exists"
	})
	env.Eventually("its circuit to be forgotten", func() (bool, string) { return env.openCircuits(framework.Sample) == 0, "it is open" })
	env.Eventually("the composed resource to be deleted", func() (bool, string) { return env.Get(written).GetName() == "", "it exists" })

	xr = env.CreateXR(kind, "xr", map[string]any{"value": "fresh"})
	env.Eventually("the recreated XR to be reconciled", env.HasField(written, "fresh", "data", "value"))
	env.setValue("xr-written", "strange")
	env.Eventually("the drift to be corrected", env.HasField(written, "fresh", "data", "value"))
	if c := env.Condition(xr, "Responsive"); c["status"] != "True" {
		t.Errorf("an XR that was never throttled has condition %v", c)
	}
}

// New revisions neither consume the write budget nor enqueue the XRs of other Compositions.
func TestNewRevisionsDoNotThrottle(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "writer", writer, framework.ExactCounts, framework.WithoutBursts, withBreaker(breaker.Settings{
		Budget: 3, Refill: time.Hour, MaxDelay: time.Hour, Recovery: 2 * time.Hour,
	}))
	server.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.TTL(rsp, 0) // call the function in every reconcile
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		respond.Status(rsp, map[string]any{"value": req.GetInput().GetFields()["value"].GetStringValue()})
		return rsp, nil
	})
	opened := env.circuitOpenings()
	followed := installation.Composition(kind, framework.Step("writer", map[string]any{"value": "0"}))
	followed.Name += "-followed-" + env.Namespace
	env.Create(followed)
	xr := env.CreateXR(kind, "xr", map[string]any{"crossplane": map[string]any{"compositionRef": map[string]any{"name": followed.Name}}})
	other := env.CreateXR(kind, "other", map[string]any{"crossplane": map[string]any{"compositionRef": map[string]any{"name": "sample-" + env.Namespace}}})
	env.WaitReady(xr, other)
	env.Settle()
	server.Reset()
	ran := framework.Metric(env.T, "circuit_breaker_events_total", nil)
	for i := range 10 {
		next := strconv.Itoa(i + 1)
		framework.Update(env.Env, followed, func(c *v1.Composition) {
			c.Spec.Pipeline[0] = framework.Step("writer", map[string]any{"value": next})
		})
		env.Eventually("the new revision's effect", env.HasField(xr, next, "status", "value"))
	}
	env.Settle()
	t.Logf("10 revisions enqueued XRs %v times", framework.Metric(env.T, "circuit_breaker_events_total", nil)-ran)
	if calls := server.Calls(client.ObjectKeyFromObject(other)); calls != 0 {
		t.Errorf("the function was called %d times for the XR of another Composition", calls)
	}
	if n := env.circuitOpenings() - opened; n != 0 {
		t.Errorf("the circuit opened %v times", n)
	}
	framework.Update(env.Env, xr, func(x *unstructured.Unstructured) {
		x.SetAnnotations(map[string]string{"crossplane.io/reconcile-requested-at": "now"})
	})
	env.Eventually("the reconcile request to be acknowledged", env.HasField(xr, "now", "status", "lastHandledReconcileAt"))
}
