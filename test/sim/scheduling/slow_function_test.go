// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// A slowFleet shares a healthy function, which serves its slots at once, and needs the cost for each call.
type slowFleet struct {
	xrds, xrs, slots int
	cost             time.Duration
	// downtime is the duration of a restart.
	downtime time.Duration
}

func TestSlowFunctionFailsNoXR(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	rideOutEach(t, map[string]slowFleet{"FifteenXRDs": {xrds: 15, xrs: 150, slots: 1, cost: time.Second}})
}

// rideOutEach gives each fleet a change of its shared object, both with and without a restart.
func rideOutEach(t *testing.T, fleets map[string]slowFleet) {
	t.Helper()
	parallelIfSimulated(t)
	for name, f := range fleets {
		for event, start := range map[string]largeChange{
			"SharedChange": (*overload).changeShared,
			"Restart": func(o *overload, value string) {
				o.Cluster.Operator.RestartAfter(func() {
					o.changeShared(value)
					waitSimulated(f.downtime)
				})
			},
		} {
			t.Run(name+"/"+event, func(t *testing.T) {
				framework.ExclusiveScenario(t, func(t *testing.T) { f.rideOut(t, start) })
			})
		}
	}
}

// rideOut edits an XR every 20 seconds, until the large change has reached all XRs.
func (f slowFleet) rideOut(t *testing.T, start largeChange) {
	t.Helper()
	o := newOverload(t, shape{xrds: f.xrds, shared: "shared"}, f.slots)
	o.Create(o.ConfigMap(o.shared, nil, map[string]string{"value": "first"}))
	o.grow(f.xrs, f.cost)
	fleet := o.idleXRs()
	<-time.After(time.Second) // A condition's time has no fraction.
	began := time.Now()
	start(o, "next")

	// An XR needs two calls after a restart, and one for its new status. Renewals and edits add some.
	limit := time.Duration(5*f.xrs/f.slots) * f.cost
	var slowest time.Duration
	isBehind := func(xr *unstructured.Unstructured) bool { return text(xr.Object, "status", "value") != "next" }
	for edit := 0; slices.ContainsFunc(o.idleXRs(), isBehind); edit++ {
		if failed := o.unsynced(began); len(failed) > 0 || time.Since(began) > limit {
			t.Fatalf("after %s, the change has not reached all XRs, and %d have lost Synced", time.Since(began), len(failed))
		}
		waitSimulated(20 * time.Second)
		slowest = max(slowest, o.timeEdit(fleet[37*edit%len(fleet)], edit))
	}
	t.Logf("The change took %s, and the slowest edit %s", time.Since(began).Round(time.Second), slowest.Round(time.Second/10))
	// An edit can need three calls, and each waits for those that the function has already received.
	if limit := 30 * f.cost; slowest > limit && framework.IsSimulated() {
		t.Errorf("want at most %s for an edit", limit)
	}
	waitSimulated(limit / 5) // The XRs run again for their new status.
	if failed := o.unsynced(began); len(failed) > 0 {
		t.Errorf("%d XRs have lost Synced: %v", len(failed), sets.List(failed))
	}
}

// timeEdit returns the time until the XR is synced with a new spec.
func (o *overload) timeEdit(xr *unstructured.Unstructured, edit int) time.Duration {
	began := time.Now()
	o.MergePatch(xr, `{"spec":{"value":"edit-%d"}}`, edit)
	o.await(func() (bool, string) {
		live := o.Get(xr)
		synced := framework.FindCondition(live, "Synced")
		return synced["status"] == "True" && synced["observedGeneration"] == live.GetGeneration(), fmt.Sprint(synced)
	})
	return time.Since(began)
}

func TestHungFunctionIsReportedAndLeavesTheWorkersToOthers(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		o := newWidePlatform(t, 4)
		o.grow(120, callCost/5)
		// These XRs have the kind and the namespace of hung ones, and so the same workers.
		o.ServeFunction("healthy", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) { return composeMember(req), nil })
		composition := o.AddComposition(framework.AppKind, "zz-healthy", framework.Step(o.FunctionName("healthy"), nil))
		settings := o.ConfigMap("settings", nil, map[string]string{"value": "first"})
		o.Create(settings)
		var readers []*unstructured.Unstructured
		for i := range 20 {
			spec := framework.ComposedBy(composition)
			spec["settings"] = settings.GetName()
			readers = append(readers, o.add(fmt.Sprint("reader-", i), spec))
		}

		for range cap(o.slots) {
			o.slots <- struct{}{}
		}
		resume := func() {
			for range cap(o.slots) {
				<-o.slots
			}
		}
		began := time.Now()
		o.changeShared("next")
		var slowest time.Duration
		for round := 0; len(o.unsynced(began.Add(time.Hour))) < o.idle && time.Since(began) < 5*time.Minute; round++ {
			<-time.After(time.Duration(round+1) * 3 * time.Second)
			changed := time.Now()
			o.MergePatch(settings, `{"data":{"value":"%d-"}}`, round)
			o.awaitValue(fmt.Sprint(round, "-"), readers...)
			slowest = max(slowest, time.Since(changed))
		}
		failing := o.unsynced(began.Add(time.Hour))
		t.Logf("After %s, %d XRs report the function. The setting of others took up to %s", time.Since(began).Round(time.Second), len(failing), slowest)
		if len(failing) < o.idle || slowest > 5*time.Second && framework.IsSimulated() {
			t.Error("want a report from each XR, and at most five seconds")
		}
		resume()
		o.awaitValue("next", o.idleXRs()...)
	})
}
