// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"encoding/base64"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// With two slots, a function of this speed can renew 240 XRs in each TTL.
const callCost = 500 * time.Millisecond

// graceCalls is the number of calls that such a function serves during a deletion's grace period.
var graceCalls = int(2 * framework.GracePeriod / callCost)

func skipLargeFleetIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("a short run has only one overloaded fleet")
	}
}

func TestChangeDoesNotWaitForRenewals(t *testing.T) {
	label.Mark(t, label.Long)
	shapes := map[string]shape{
		"OneXRD":          {},
		"TwentyXRDs":      {xrds: 20},
		"FiftyNamespaces": {namespaces: 50},
		"NestedClaims":    {nested: true},
	}
	sizes := []int{600, 1200}
	if testing.Short() {
		shapes = map[string]shape{"OneXRD": {}}
		sizes = []int{350}
	}
	parallelIfSimulated(t)
	for name, s := range shapes {
		t.Run(name, func(t *testing.T) {
			if s.nested {
				label.Mark(t, label.Largest)
			}
			framework.ExclusiveScenario(t, func(t *testing.T) { changeDuringOverload(newOverload(t, s, 2), sizes) })
		})
	}
}

func changeDuringOverload(o *overload, sizes []int) {
	// Renewals use the capacity that a change leaves idle, so their number depends on its reconciles.
	limit := 25
	spec := object{"gadget": "database"}
	if o.nested {
		limit *= 2
		spec["writeConnectionSecretToRef"] = object{"name": "connection"}
	}
	settings, readers := o.addReaders(20)
	database := o.add("database", spec)
	team := o.add("team", object{})

	inSmallerFleet := map[string]int{}
	measure := func(what string, limit int, change func()) {
		const noise = 10 // A change that waited for the added XRs would see hundreds more.
		ahead := o.overtakes(what, limit, change)
		if before, ok := inSmallerFleet[what]; ok && ahead > before+noise && framework.IsSimulated() {
			o.T.Errorf("the renewals ahead of %s grew from %d to %d", what, before, ahead)
		}
		inSmallerFleet[what] = ahead
		waitSimulated(30 * time.Second) // The XRs run again for their new status.
	}
	for _, size := range sizes {
		grant := o.grant(team, time.Hour)
		expectUnwritten := o.grow(size, callCost)
		value := fmt.Sprint("at-", size)
		measure("a setting that 20 XRs require", limit, func() {
			o.MergePatch(settings, `{"data":{"value":%q}}`, value)
			for _, xr := range readers {
				o.await(o.HasField(xr, value, "status", "value"))
			}
		})
		measure("a provider's new endpoint", limit, func() {
			setReading(o.Env, o.Object(framework.GadgetKind, "database"), value)
			o.await(o.HasField(database, value, "status", "reading"))
			if o.nested {
				secret := o.Object(corev1.SchemeGroupVersion.WithKind("Secret"), "connection")
				o.await(o.HasField(secret, base64.StdEncoding.EncodeToString([]byte(value)), "data", "endpoint"))
			}
		})
		measure("a revocation", graceCalls+limit, func() {
			o.MergePatch(team, `{"spec":{"grantUntil":""}}`)
			o.await(o.Gone(grant))
		})
		expectUnwritten()
	}
}

func TestRolloutsAndPlacementsDoNotWaitForRenewals(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		o := newOverload(t, shape{xrds: 20}, 2)
		release := func(size string) v1.PipelineStep {
			return framework.Step(o.FunctionName("platform"), object{"size": size})
		}
		rollout := &rollouttest.Env{Env: o.Env, Composition: &v1.Composition{}}
		rollout.Composition.Name = o.AddComposition(framework.AppKind, "governed", release("small"))
		for i := range 3 {
			o.WaitReady(o.CreateXR(framework.AppKind, fmt.Sprint("db-", i), framework.ComposedBy(rollout.Composition.Name)))
		}
		rollout.Govern(rollouttest.OneCanary)
		publish := func(size string, want watchv1alpha1.RolloutPhase) {
			rollout.Retarget(func() { rollout.SetStep(release(size)) })
			o.await(o.HasField(rollout.Policy, string(want), "status", "phase"))
		}
		waiting := o.deploy("waiting", 1)
		for i := range 20 { // These make the new cluster a bulk event.
			o.deploy(fmt.Sprint("peer-", i), 0)
		}
		waitSimulated(16 * time.Minute) // The waiting XR no longer counts as a user's change.
		expectUnwritten := o.grow(600, callCost)

		o.overtakes("a rollout", 120, func() { publish("large", watchv1alpha1.RolloutComplete) })
		rollout.WaitSizes("large,large,large")
		o.overtakes("the halt of a bad release", 120, func() { publish(rollouttest.Rejected, watchv1alpha1.RolloutHalted) })
		o.overtakes("a placement", 60, func() {
			o.addCluster("a", 1)
			o.WaitReady(waiting)
		})
		expectUnwritten()
	})
}

func TestDeletionCheckRaisesTheRenewalOfTheParent(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const grace = 90 * time.Second // The parent's response expires during it.
		o := newOverload(t, shape{}, 2)
		children := &v1.Composition{}
		children.Name = o.parts
		o.MergePatch(children, `{"metadata":{"annotations":{%q:%q}}}`, v1.AnnotationDeletionGracePeriod, grace.String())
		parent := o.add("parent", object{"nested": o.parts})
		grant := o.grant(parent, time.Hour)
		uid := o.WaitUID(grant)
		o.grow(600, callCost)

		o.MergePatch(parent, `{"spec":{"mistakeUntil":%q}}`, time.Now().Add(20*time.Second).Format(time.RFC3339))
		o.Consistently("the parent's renewal cancels the deletion", grace+20*time.Second, o.Intact(grant, uid))

		o.MergePatch(parent, `{"spec":{"grantUntil":""}}`)
		waitSimulated(grace)
		o.overtakes("the child's deletion check", 50, func() { o.await(o.Gone(grant)) })
	})
}

func TestRenewalsGoOnDuringNonstopChanges(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	parallelIfSimulated(t)
	// With many XRDs, a renewal waits at the function for longer than a reconcile may take.
	for name, s := range map[string]shape{"OneXRD": {}, "TwentyXRDs": {xrds: 20}} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				const size = 300
				o := newOverload(t, s, 2)
				settings, readers := o.addReaders(40)
				team := o.add("team", object{})
				expectUnwritten := o.grow(size, callCost)
				grant := o.grant(team, 30*time.Second)

				// A tenth of the calls renews each XR once in this time. The grant can need two renewals.
				const round = 10 * size * callCost / 2
				began := time.Now()
				for edit := 0; o.calledBefore(began) > 0 || o.Get(grant).GetUID() != ""; edit++ {
					if time.Since(began) > 2*round {
						t.Fatalf("%d XRs were not renewed, and the grant has the UID %q", o.calledBefore(began), o.Get(grant).GetUID())
					}
					o.MergePatch(settings, `{"data":{"note":"%d"}}`, edit)
					o.MergePatch(readers[edit%len(readers)], `{"spec":{"note":"%d"}}`, edit)
					<-time.After(time.Second)
				}
				t.Logf("All XRs were renewed, and the grant was deleted, after %s", time.Since(began).Round(time.Second))
				expectUnwritten()
			})
		})
	}
}

func TestRenewalsArePunctualWithoutOverload(t *testing.T) {
	label.Mark(t, label.Long)
	skipLargeFleetIfShort(t)
	parallelIfSimulated(t)
	for name, tc := range map[string]struct {
		xrs, slots int
		cost       time.Duration
	}{
		"UsesCPU":         {xrs: 150, slots: 2, cost: callCost},
		"WaitsOnANetwork": {xrs: 300, slots: 1000, cost: 3 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				o := newOverload(t, shape{}, tc.slots)
				o.grow(tc.xrs, tc.cost)
				waitSimulated(3 * framework.SDKTTL) // The responses of a new fleet expire together.
				o.setCost(tc.cost)
				waitSimulated(3 * framework.SDKTTL)
				_, gap := o.counts()
				t.Logf("The longest time between two calls of an XR was %s", gap)
				limit := framework.SDKTTL + tc.cost + 5*time.Second
				if late := o.calledBefore(time.Now().Add(-limit)); gap > limit || late > 0 {
					t.Errorf("want at most %s; %d XRs are late now", limit, late)
				}
			})
		})
	}
}
