// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// unsynced returns the idle XRs that have not been Synced all the time since the given one.
func (o *overload) unsynced(since time.Time) sets.Set[string] {
	names := sets.New[string]()
	for _, xr := range o.idleXRs() {
		synced := framework.FindCondition(xr, "Synced")
		changed, err := time.Parse(time.RFC3339, text(synced, "lastTransitionTime"))
		o.Must(err)
		if synced["status"] != "True" || !changed.Before(since.Truncate(time.Second)) {
			names.Insert(xr.GetName())
		}
	}
	return names
}

// idleXRs lists the idle XRs of the test's namespace, including nested ones.
func (o *overload) idleXRs() (xrs []*unstructured.Unstructured) {
	for _, kind := range append([]schema.GroupVersionKind{partKind}, o.kinds...) {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(xrKindOf(kind))
		o.Must(o.Client.List(o.T.Context(), list))
		for _, xr := range list.Items {
			if strings.HasPrefix(xr.GetName(), idlePrefix) && text(xr.Object, "spec", "tenant") == o.Namespace {
				xrs = append(xrs, &xr)
			}
		}
	}
	return xrs
}

// interrupted returns the XRs that have reported a lost call, which may have crashed the function.
func (o *overload) interrupted() sets.Set[string] {
	events := &eventsv1.EventList{}
	o.Must(o.Client.List(o.T.Context(), events))
	names := sets.New[string]()
	for _, e := range events.Items {
		if strings.Contains(e.Note, o.FunctionName("platform")) && strings.Contains(e.Note, "the connection was lost") {
			names.Insert(e.Regarding.Name)
		}
	}
	return names
}

func TestOnlyChangedXRsReportABriefOutage(t *testing.T) {
	label.Mark(t, label.Long)
	cases := map[string]struct {
		shape
		xrs  int
		cost time.Duration
	}{
		"Healthy":      {xrs: 100, cost: 20 * time.Millisecond},
		"Overloaded":   {xrs: 400, cost: callCost},
		"NestedClaims": {shape: shape{nested: true}, xrs: 100, cost: 20 * time.Millisecond},
	}
	if testing.Short() {
		delete(cases, "Overloaded")
		delete(cases, "NestedClaims")
	}
	t.Parallel()
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				o := newOverload(t, tc.shape, 2)
				settings, readers := o.addReaders(1)
				edited := o.add("edited", object{})
				// The second outage outlasts the timeout of a call that would wait for a connection.
				for _, outage := range []time.Duration{15 * time.Second, 130 * time.Second} {
					o.grow(tc.xrs, tc.cost) // An outage ends with a function that is not saturated.
					o.expectBriefOutage(outage, func() {
						o.MergePatch(edited, `{"spec":{"value":%q}}`, outage)
						o.MergePatch(settings, `{"data":{"value":%q}}`, outage)
						if o.nested {
							o.WaitCondition(edited, "Synced", "False", "CompositeFailed")
							o.WaitCondition(readers[0], "Synced", "Unknown", "CompositeFailed")
							return
						}
						o.WaitSyncError(edited, "unavailable")
						o.WaitSyncError(readers[0], "unavailable")
					})
					o.awaitValue(outage.String(), edited, readers[0])
				}
			})
		})
	}
}

// expectBriefOutage stops the function for a time, and calls meanwhile, which must return within it.
func (o *overload) expectBriefOutage(outage time.Duration, meanwhile func()) {
	o.T.Helper()
	// The next responses expire during the outage.
	<-time.After(time.Until(o.oldestCall().Add(framework.SDKTTL - 5*time.Second)))
	stopped := time.Now()
	o.server.Stop()
	meanwhile()
	if took := time.Since(stopped); took > outage && framework.IsSimulated() {
		o.T.Errorf("the changed XRs have reported the outage after %s", took)
	}
	<-time.After(time.Until(stopped.Add(outage)))
	postponed := o.calledBefore(time.Now().Add(-framework.SDKTTL))
	o.setCost(20 * time.Millisecond) // The function is not saturated.
	o.Must(o.server.Restart())

	returned := time.Now()
	o.await(func() (bool, string) {
		late := o.calledBefore(returned.Add(-framework.SDKTTL))
		return late == 0, fmt.Sprintf("%d XRs are not renewed", late)
	})
	interrupted := o.interrupted()
	took := time.Since(returned).Round(time.Second)
	o.T.Logf("An outage of %s interrupted %d calls, and postponed %d renewals until at most %s after its end", outage, len(interrupted), postponed, took)
	if postponed == 0 || took > 2*time.Minute && framework.IsSimulated() {
		o.T.Error("want postponed renewals, and all of them within two minutes")
	}
	if lost := o.unsynced(stopped).Difference(interrupted); len(lost) > 0 {
		o.T.Errorf("%d idle XRs have lost Synced: %v", len(lost), sets.List(lost))
	}
}

func (o *overload) oldestCall() time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.MinFunc(slices.Collect(maps.Values(o.calledAt)), time.Time.Compare)
}

func TestAllXRsReportALongOutage(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		o := newOverload(t, shape{}, 2)
		o.grow(30, 0)
		stopped := time.Now().Add(time.Second)
		<-time.After(time.Second)
		o.server.Stop()
		<-time.After(4 * time.Minute)
		if lost := o.unsynced(stopped).Difference(o.interrupted()); len(lost) > 0 {
			t.Errorf("%d XRs have lost Synced after four minutes", len(lost))
		}
		for len(o.unsynced(stopped)) < o.idle {
			if time.Since(stopped) > 10*time.Minute {
				t.Fatalf("only %d of %d XRs have lost Synced after ten minutes", len(o.unsynced(stopped)), o.idle)
			}
			<-time.After(10 * time.Second)
		}
		o.Must(o.server.Restart())
		o.await(func() (bool, string) {
			failing := o.unsynced(time.Now().Add(time.Minute))
			return len(failing) == 0, fmt.Sprint(sets.List(failing))
		})
	})
}

// Each short life of the function renews a few XRs, which must not hide the outage from the others.
func TestXRsReportAFunctionInACrashLoop(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		if !framework.IsSimulated() {
			t.Skip("the crash loop takes 20 minutes")
		}
		o := newOverload(t, shape{}, 2)
		o.grow(50, 0)
		o.setCost(2 * time.Second)
		began := time.Now().Add(time.Second)
		for range 4 {
			<-time.After(10 * time.Second)
			o.server.Stop()
			<-time.After(290 * time.Second)
			o.Must(o.server.Restart())
		}
		stale := o.calledBefore(time.Now().Add(-10 * time.Minute))
		reporting := o.unsynced(began).Difference(o.interrupted())
		if stale < o.idle/4 || len(reporting) < o.idle/2 {
			t.Errorf("%d of %d XRs have a response over ten minutes old, and %d have reported the outage", stale, o.idle, len(reporting))
		}
	})
}

// The release calls a new function, which fails from the canary's first renewal on.
func TestRolloutHaltsIfTheCanaryCannotReachItsFunction(t *testing.T) {
	label.Mark(t, label.Long)
	t.Parallel()
	for name, tc := range map[string]struct {
		policy          string
		nested, crashes bool
	}{
		"CrashDuringTheSoak":      {policy: "steps: [{count: 1, soak: 3m}]", crashes: true},
		"DownDuringTheSoak":       {policy: "steps: [{count: 1, soak: 3m}]"},
		"DownDuringTheTrial":      {policy: "settlingTime: 2m, steps: [{count: 1}]"},
		"DownForItsNestedXRsOnly": {policy: "steps: [{count: 1, soak: 3m}]", nested: true},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := rollouttest.New(framework.New(t).AsShipped())
				env.Define(framework.AppKind, env.Step("size: small"))
				env.CreateFleet(framework.AppKind, 3)
				stable := env.Govern(tc.policy)

				server := env.ServeFunction("next", rollouttest.Function(env.Namespace, "large"))
				step := framework.Step(env.FunctionName("next"), object{})
				if tc.nested {
					step = env.Step("size: large, nested: " + env.AddComposition(framework.AppKind, "nested", step))
				}
				env.Retarget(func() { env.SetStep(step) })
				env.ApproveDeletions("child") // The nested XR replaces a Gadget.
				env.Eventually("the canary", func() (bool, string) {
					return env.Current().Status.Updated == 1, "no XR has moved"
				})
				<-time.After(20 * time.Second)
				if tc.crashes {
					server.Handle(func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { panic("out of memory") })
				} else {
					server.Stop()
				}

				<-time.After(3 * time.Minute)
				s := env.Wait(watchv1alpha1.ReasonTooManyFailures)
				if s.Step != 1 || s.Updated != 1 || s.StableRevision != stable {
					t.Errorf("the rollout is at step %d, %d XRs have moved, and revision %q is stable", s.Step, s.Updated, s.StableRevision)
				}
			})
		})
	}
}
