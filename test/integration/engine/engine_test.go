// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

var (
	someXR  = types.NamespacedName{Namespace: "default", Name: "some"}
	otherXR = types.NamespacedName{Namespace: "default", Name: "other"}
	marker  = types.NamespacedName{Namespace: "default", Name: "marker"}
)

func TestRequiredObjectChangeEnqueuesXR(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", secrets)

	blue := dependency.Reference{GVK: configMaps, Namespace: ns, Labels: map[string]string{"color": "blue"}}
	informer := fx.require(c, someXR, requires(blue))
	if got := informer.List(ns, blue.Labels); len(got) != 0 {
		t.Fatalf("got %d objects, want none", len(got))
	}
	fx.flush(c, marker)

	obj := fx.create(configMaps, ns, "a", map[string]string{"color": "blue"})
	fx.expect(someXR)
	if informer.Get(ns, "a") == nil {
		t.Error("the XR was reconciled before the object was cached")
	}

	obj.SetLabels(map[string]string{"color": "red"})
	must(t, fx.client.Update(t.Context(), obj))
	fx.expect(someXR)

	obj.SetLabels(map[string]string{"color": "green"})
	must(t, fx.client.Update(t.Context(), obj))
	fx.eventually(func() bool { return informer.Get(ns, "a").GetLabels()["color"] == "green" },
		func() string { return "the informer never saw the object turn green" })
	if reconciled := fx.flush(c, marker); slices.Contains(reconciled, someXR) {
		t.Error("the XR was enqueued for an object that matched neither before nor after")
	}
}

func TestSweepStopsOnlyUnreferencedWatches(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", secrets)
	fx.require(c, someXR, requires(named(configMaps, ns, "a")))

	fx.engine.Sweep()
	fx.waitForState(configMaps, watch.Active)

	c.Begin(someXR).Forget()
	fx.engine.Sweep()
	fx.waitForState(configMaps, "")
	fx.waitForState(secrets, watch.Active)
}

// A controller's own kind stays watched even if it has no XRs.
func TestSweepKeepsWatchOfKindWithoutXRs(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	fx.start("xrs", configMaps)
	fx.waitForState(configMaps, watch.Active)
	for range 10 {
		fx.engine.Sweep()
	}
	fx.create(configMaps, ns, "first", nil)
	fx.expect(types.NamespacedName{Namespace: ns, Name: "first"})
}

func TestWatchReportsMissingCRDAndRecovers(t *testing.T) {
	fx := newFixture(t, admin)
	c := fx.start("xrs", secrets)
	widgets := kindOf(newCRD("Widget", apiextensionsv1.ClusterScoped), "v1")

	err := fx.requireError(c, someXR, requires(named(widgets, "", "a")))
	var watchErr *apierror.WatchError
	if !errors.As(err, &watchErr) || watchErr.State != watch.NotFound || watchErr.GVK != widgets {
		t.Fatalf("got %v, want a WatchError in state NotFound", err)
	}
	_, again := c.Begin(someXR).Require(t.Context(), requires(named(widgets, "", "a")))
	if again == nil || again.Error() != err.Error() {
		t.Errorf("the error is not stable: %v, then %v", err, again)
	}
	c.Begin(someXR).Fail()
	fx.flush(c, marker)

	crd := fx.install("Widget", apiextensionsv1.ClusterScoped, "v1")
	fx.expect(someXR)
	fx.waitForState(widgets, watch.Active)

	// No object of the kind exists, so only the watch failure can enqueue the XR.
	must(t, fx.client.Delete(t.Context(), crd))
	fx.expect(someXR)
	fx.waitForState(widgets, watch.NotFound)
}

func TestStoppedControllerStartsNoWatch(t *testing.T) {
	fx := newFixture(t, admin)
	c := fx.start("xrs", secrets)
	fx.waitForState(secrets, watch.Active)
	fx.engine.Stop(engine.CompositeID("xrs"))

	if _, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, "default", "a"))); err == nil {
		t.Error("Require succeeded on a stopped controller")
	}
	if got := fx.engine.Watches(); len(got) != 0 {
		t.Errorf("got watches %v, want none", got)
	}
	if c.Tracker().HasKind(configMaps) {
		t.Error("a stopped controller recorded a reference")
	}
}

func TestInitialSyncDoesNotEnqueueWaitingXR(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", secrets)
	fx.waitForState(secrets, watch.Active)
	fx.flush(c, marker)

	// The other XR refers to the kind without waiting for its watch.
	c.Tracker().Require(otherXR, requires(named(configMaps, ns, "b")))
	fx.require(c, someXR, requires(named(configMaps, ns, "a")))
	fx.expectOnly(c, otherXR, someXR)
}

// expectOnly waits for a reconcile of want, and fails if unwanted is also reconciled.
func (fx *fixture) expectOnly(c *engine.Controller, want, unwanted types.NamespacedName) {
	fx.t.Helper()
	var reconciled []types.NamespacedName
	for !slices.Contains(reconciled, want) {
		reconciled = append(reconciled, fx.flush(c, marker)...)
	}
	if slices.Contains(reconciled, unwanted) {
		fx.t.Errorf("unexpected reconcile of %s", unwanted)
	}
}

// No change after Require returns may be missed, even while sweeps keep stopping the watch.
func TestConcurrentSweepsMissNoChange(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", secrets)
	fx.waitForState(secrets, watch.Active)

	stop := make(chan struct{})
	var sweeping sync.WaitGroup
	sweeping.Go(func() {
		for {
			select {
			case <-stop:
				return
			default:
				fx.engine.Sweep()
			}
		}
	})
	defer sweeping.Wait()
	defer close(stop)

	for i := range 30 {
		name := types.NamespacedName{Namespace: ns, Name: fmt.Sprintf("xr-%d", i)}
		_, err := c.Begin(name).Require(t.Context(), requires(named(configMaps, ns, name.Name)))
		var waiting *apierror.WatchError
		if errors.As(err, &waiting) && waiting.Waiting() {
			fx.expect(name) // the sync timed out, so OnSynced enqueues the XR
		} else {
			must(t, err)
		}
		fx.create(configMaps, ns, name.Name, nil)
		fx.expect(name)
		c.Begin(name).Forget()
	}
}

func TestXREventsAreFilteredByHash(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	obj := fx.create(configMaps, ns, "xr", map[string]string{"color": "blue"})
	c := fx.start("xrs", configMaps) // enqueues the XR once, with no event in flight
	name := types.NamespacedName{Namespace: ns, Name: "xr"}
	fx.expect(name)

	seen, fresh := c.Begin(name).Object()
	if seen == nil || !fresh {
		t.Fatalf("got %v, fresh %v; want the XR, fresh", seen, fresh)
	}

	// Applying the same value as another field manager changes only managedFields, which the hash
	// ignores.
	before := obj.GetResourceVersion()
	claim := object(configMaps, ns, "xr")
	claim.SetLabels(map[string]string{"color": "blue"})
	must(t, fx.client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(claim), client.FieldOwner("other-manager")))
	must(t, fx.client.Get(t.Context(), client.ObjectKeyFromObject(obj), obj))
	if obj.GetResourceVersion() == before {
		t.Fatal("the write did not change the resource version")
	}
	fx.eventually(func() bool { return c.Informer().Get(ns, "xr").GetResourceVersion() == obj.GetResourceVersion() },
		func() string { return "the informer never saw the write" })
	if reconciled := fx.flush(c, marker); slices.Contains(reconciled, name) {
		t.Error("a managedFields change enqueued the XR")
	}

	obj.SetAnnotations(map[string]string{"note": "new"})
	must(t, fx.client.Update(t.Context(), obj))
	fx.expect(name)
}

func TestBeginRejectsStaleXR(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", configMaps)
	fx.waitForState(configMaps, watch.Active)
	obj := fx.create(configMaps, ns, "xr", nil)
	name := types.NamespacedName{Namespace: ns, Name: "xr"}
	fx.expect(name)

	// Simulate a write that the cache has not seen yet.
	ahead := obj.DeepCopy()
	ahead.SetResourceVersion("9" + obj.GetResourceVersion())
	c.Begin(name).Wrote(ahead)
	r := c.Begin(name)
	if _, fresh := r.Object(); fresh || r.Lag() == 0 {
		t.Error("Begin accepted an XR older than the last write")
	}
	obj.SetAnnotations(map[string]string{"note": "new"})
	must(t, fx.client.Update(t.Context(), obj))
	fx.expect(name)
}

func TestBeginRecoversFromResourceVersionRollback(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", configMaps)
	fx.waitForState(configMaps, watch.Active)
	obj := fx.create(configMaps, ns, "xr", nil)
	name := types.NamespacedName{Namespace: ns, Name: "xr"}
	fx.expect(name)
	forgotten := obj.DeepCopy()
	forgotten.SetResourceVersion("9" + obj.GetResourceVersion())
	c.Begin(name).Wrote(forgotten)

	lag := c.Begin(name).Lag()
	fx.eventually(func() bool { return c.Begin(name).Lag() > lag }, func() string { return "the lag does not grow" })
	c.Begin(name).Wrote(obj)
	r := c.Begin(name)
	if _, fresh := r.Object(); !fresh || r.Lag() != 0 {
		t.Errorf("got lag %s, want Begin to accept the API server's current version", r.Lag())
	}
}

func TestStopIsIdempotentAndKeepsTracker(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", secrets)
	fx.require(c, someXR, requires(named(configMaps, ns, "a")))

	fx.engine.Stop(engine.CompositeID("xrs"))
	fx.engine.Stop(engine.CompositeID("xrs"))
	fx.waitForState(configMaps, "")
	fx.waitForState(secrets, "")

	restarted := fx.start("xrs", secrets)
	if restarted.Tracker() != c.Tracker() {
		t.Error("the restart lost the tracker")
	}

	fx.engine.Remove(engine.CompositeID("xrs"))
	if got := fx.trackers.Tracker("composite/xrs"); got == c.Tracker() {
		t.Error("the tracker outlived its removal")
	}
}

// Changing an XRD's version replaces its controller.
func TestVersionChangeKeepsDependenciesAndWatches(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	ns := fx.namespace()
	crd := fx.install("Versioned", apiextensionsv1.NamespaceScoped, "v1", "v2")
	v1, v2 := kindOf(crd, "v1"), kindOf(crd, "v2")
	c := fx.start("xrs", v1)
	fx.waitForState(v1, watch.Active)
	fx.createWithRetry(v1, ns, "some")
	name := types.NamespacedName{Namespace: ns, Name: "some"}
	fx.expect(name)
	c.Begin(name)
	required := requires(named(configMaps, ns, "a"))
	informer := fx.require(c, name, required)
	c.Begin(name).Track(nil, []dependency.Requirement{required})

	restarted := fx.start("xrs", v2)
	fx.waitForState(v1, "")
	// No reconcile has required the kind since the restart.
	fx.waitForState(configMaps, watch.Active)
	if same, err := restarted.Begin(name).Require(t.Context(), required); err != nil || same != informer {
		t.Errorf("the required kind's informer was replaced (error: %v)", err)
	}
	fx.waitForState(v2, watch.Active)
	fx.expect(name)
	if seen, fresh := restarted.Begin(name).Object(); seen == nil || !fresh || seen.GroupVersionKind() != v2 {
		t.Fatalf("got %v, fresh %v; want the XR in version v2, fresh", seen, fresh)
	}
	if got := restarted.Begin(name).Requirements("step"); len(got) != 1 {
		t.Errorf("the restart lost the XR's requirements: %v", got)
	}
	fx.flush(restarted, marker)
	fx.create(configMaps, ns, "a", nil)
	fx.expect(name)
}

func TestRemoveDiscardsControllerState(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", configMaps)
	fx.waitForState(configMaps, watch.Active)
	fx.create(configMaps, ns, "xr", nil)
	name := types.NamespacedName{Namespace: ns, Name: "xr"}
	fx.expect(name)
	c.Begin(name).Track(nil, []dependency.Requirement{requires(named(secrets, ns, "a"))})
	leaving := fx.create(configMaps, ns, "leaving", nil)
	gone := types.NamespacedName{Namespace: ns, Name: "leaving"}
	fx.expect(gone)
	c.Begin(gone)
	fx.engine.Remove(engine.CompositeID("xrs"))
	must(t, fx.client.Delete(t.Context(), leaving))

	again := fx.start("xrs", configMaps)
	fx.expect(name)
	if reconciled := fx.flush(again, marker); slices.Contains(reconciled, gone) {
		t.Error("the state of a deleted XR survived Remove")
	}
	if got := again.Begin(name).Requirements("step"); len(got) != 0 {
		t.Errorf("requirements survived Remove: %v", got)
	}
	fx.waitForState(secrets, "")
}

func TestRestartKeepsXRState(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", configMaps)
	fx.waitForState(configMaps, watch.Active)
	stays, deleted := fx.create(configMaps, ns, "stays", nil), fx.create(configMaps, ns, "goes", nil)
	staysName, deletedName := client.ObjectKeyFromObject(stays), client.ObjectKeyFromObject(deleted)
	fx.expect(staysName, deletedName)
	c.Begin(staysName).Track(nil, []dependency.Requirement{requires(named(secrets, ns, "a"))})
	c.Begin(deletedName).Track(nil, nil)

	fx.engine.Stop(engine.CompositeID("xrs"))
	must(t, fx.client.Delete(t.Context(), deleted))
	restarted := fx.start("xrs", configMaps)
	fx.waitForState(configMaps, watch.Active)
	fx.expect(deletedName) // a reconcile must clean up the deleted XR

	if seen, fresh := restarted.Begin(staysName).Object(); seen == nil || !fresh {
		t.Fatalf("got %v, fresh %v; want the XR, fresh", seen, fresh)
	}
	if got := restarted.Begin(staysName).Requirements("step"); len(got) != 1 {
		t.Errorf("the restart lost the XR's requirements: %v", got)
	}
}

func TestCountsReportsTrackedXRs(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", configMaps)
	fx.waitForState(configMaps, watch.Active)
	before, _ := c.Counts()

	obj := fx.create(configMaps, ns, "xr", nil)
	name := types.NamespacedName{Namespace: ns, Name: "xr"}
	fx.expect(name)
	c.Begin(name)
	check := func(wantKnown, wantTracked int) {
		t.Helper()
		if known, tracked := c.Counts(); known != wantKnown || tracked != wantTracked {
			t.Errorf("got %d XRs, %d tracked; want %d and %d", known, tracked, wantKnown, wantTracked)
		}
	}
	check(before+1, 0)
	c.Begin(name).Fail()
	check(before+1, 0)
	c.Begin(name).Track(nil, nil)
	check(before+1, 1)
	c.Begin(name).Track(nil, nil)
	check(before+1, 1)

	must(t, fx.client.Delete(t.Context(), obj))
	fx.expect(name)
	check(before, 0)
}
