// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package operator

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

func TestMain(m *testing.M) {
	if kubeconfig, ok := os.LookupEnv(kubeconfigEnv); ok {
		if kubeconfig == hanging {
			hang()
			os.Exit(0)
		}
		if err := runOperator(kubeconfig); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	ctrl.SetLogger(logr.Discard())
	os.Exit(m.Run())
}

func TestOperatorMissesNoChange(t *testing.T) {
	soakOperator(t, soak.Seed(t), 30*time.Second)
}

func TestSoakOperator(t *testing.T) {
	soakOperator(t, soak.Seed(t), soak.Duration(t))
}

// xrs limits the XRs per kind, so that their writes do not saturate the API server.
const xrs = 12

// fixture holds the state of one soak test.
type fixture struct {
	soak.Runner

	t          *testing.T
	seed       uint64
	completed  bool // the test was not aborted
	cluster    *cluster
	objects    *objects
	faultCount int
	anchors    map[string]types.UID // by name

	schemaChanges, freezes, restores int
}

func soakOperator(t *testing.T, seed uint64, length time.Duration) {
	s := &fixture{t: t, seed: seed}
	var err error
	s.cluster, err = newCluster(t.Context(), seed)
	t.Cleanup(func() {
		if err := s.cluster.stop(); err != nil {
			t.Error(err)
		}
	})
	s.must(err)
	s.objects = newObjects(t.Context(), s.cluster.kinds.objects)
	defer s.objects.close()
	s.Script = soak.NewScript(seed, s.objects)
	s.XRs = xrs
	defer s.report()
	s.createAnchors()
	for _, fault := range s.staleCacheFaults() { // even a short run has each of these
		s.Deadline = time.Now().Add(length)
		s.changeWithFault(fault, 300)
		s.checkpoint()
	}
	// Most batches are small, so that a later change is unlikely to hide a missed one.
	s.Run(length, []soak.Weighted{
		{Weight: 55, Do: func(*soak.Script) { s.change(1 + s.Rand.IntN(300)) }},
		{Weight: 5, Do: func(*soak.Script) { s.change(5_000) }},
		{Weight: 40, Do: func(*soak.Script) { s.changeWithFault(s.fault(), 1+s.Rand.IntN(1_500)) }},
	}, s.checkpoint)
	s.completed = true
	if minChanges := int(length.Seconds()) * 10; s.objects.changes() < minChanges {
		t.Errorf("made %d changes, want at least %d", s.objects.changes(), minChanges)
	}
}

func (fx *fixture) must(err error) {
	fx.t.Helper()
	if err != nil {
		fx.t.Fatal(err)
	}
}

func (fx *fixture) change(times int) {
	fx.t.Helper()
	fx.ChangeN(times)
	fx.must(fx.objects.flush())
}

// changeWithFault makes changes before, during and after a fault. A fault that reconciles all XRs
// hides earlier misses, so half of those faults are preceded by a checkpoint.
func (fx *fixture) changeWithFault(fault weighted, times int) {
	fx.t.Helper()
	fx.faultCount++
	fx.change(times / 3)
	if fault.reconcilesAll && fx.Rand.IntN(2) == 0 {
		fx.checkpoint()
	}
	if fx.Missed > 0 {
		return
	}
	if fault.disruptive {
		fx.cluster.disruption.begin()
		defer fx.cluster.disruption.end()
	}
	heal, err := fault.begin(fx.t.Context())
	fx.must(err)
	fx.change(times / 3)
	fx.must(heal())
	fx.change(times / 3)
}

// checkpoint waits for all XRs to match the model, and counts those that do not or that a verifier
// reported. It fails the test if a replica crashed.
func (fx *fixture) checkpoint() {
	fx.t.Helper()
	fx.Checkpoint(fx.converge)
	fx.checkAnchors()
	for _, r := range fx.cluster.replicas {
		found, err := r.check()
		fx.must(err)
		if found > 0 {
			fx.t.Errorf("the verifier detected %d missed changes: see %s", found, r.log)
		}
		fx.Missed += found
	}
}

func (fx *fixture) converge() (missed int) {
	fx.t.Helper()
	model := soak.Model{
		Objects: map[schema.GroupVersionKind][]*unstructured.Unstructured{}, Unreadable: fx.cluster.kinds.unreadable, Extra: fx.cluster.extra,
	}
	var loaded time.Time
	var mismatches []*unstructured.Unstructured
	err := eventually("all XRs to match the model", func() (bool, error) {
		// The API server applies a schema change asynchronously, which alters the objects it returns.
		if time.Since(loaded) > 3*time.Second {
			fx.must(fx.load(model, soak.CommonKinds, soak.RareKinds))
			loaded = time.Now()
		}
		err := fx.load(model, soak.XRKinds, []string{soak.ComposedKind})
		mismatches = fx.mismatches(model)
		return len(mismatches) == 0, err
	})
	fx.objects.reset(soak.ComposedKind, fx.cluster.kinds.uninstalled[soak.ComposedKind], model.Objects[soak.GVK(soak.ComposedKind)])
	if err == nil {
		fx.cluster.server.Reset()
		return 0
	}
	fx.t.Errorf("%v after %d changes; uninstalled: %v, forbidden: %v", err, fx.objects.changes(), fx.cluster.kinds.uninstalled, fx.cluster.kinds.forbidden)
	for _, xr := range mismatches {
		fx.t.Error(fx.describe(model, xr))
	}
	return max(1, len(mismatches))
}

// load lists the objects of the kinds into the model.
func (fx *fixture) load(model soak.Model, kinds ...[]string) error {
	for _, kind := range slices.Concat(kinds...) {
		existing, err := fx.cluster.kinds.listConsistent(fx.t.Context(), kind)
		if err != nil && !apierrors.IsNotFound(err) {
			return err
		}
		model.Objects[soak.GVK(kind)] = existing
	}
	return nil
}

// mismatches returns the XRs whose digest or composed resources differ from the model.
func (fx *fixture) mismatches(model soak.Model) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, kind := range soak.XRKinds {
		for _, xr := range model.Objects[soak.GVK(kind)] {
			composed := composedOf(xr, soak.PlanOf(xr))
			if fx.digestOf(xr) != model.Expected(xr, composed) || fx.leftover(model, xr, composed) {
				out = append(out, xr)
			}
		}
	}
	return out
}

// leftover reports whether a composed resource should have been garbage collected. An XR that
// cannot read its requirements deletes nothing.
func (fx *fixture) leftover(model soak.Model, xr *unstructured.Unstructured, composed []string) bool {
	return fx.digestOf(xr) != soak.ReadFailed && slices.ContainsFunc(model.Objects[soak.GVK(soak.ComposedKind)], func(obj *unstructured.Unstructured) bool {
		return strings.Contains(obj.GetName(), string(xr.GetUID())) && !slices.Contains(composed, obj.GetName())
	})
}

// describe explains how an XR differs from the model.
func (fx *fixture) describe(model soak.Model, xr *unstructured.Unstructured) string {
	plan := soak.PlanOf(xr)
	return fmt.Sprintf("%s %s has digest %q, want %q\nplan: %+v\nstatus: %v\nlast request: %s\ncurrent objects: %s",
		xr.GetKind(), nameOf(xr), fx.digestOf(xr), model.Expected(xr, composedOf(xr, plan)), plan, xr.Object["status"], fx.lastRequired(xr), currentRequired(model, xr))
}

// lastRequired lists the required objects in the XR's last function request.
func (fx *fixture) lastRequired(xr *unstructured.Unstructured) string {
	var versions []string
	for _, req := range fx.cluster.server.Requests(nameOf(xr)) {
		if respond.Observed(req)["kind"] != xr.GetKind() {
			continue
		}
		versions = nil
		for _, found := range req.GetRequiredResources() {
			for _, item := range found.GetItems() {
				versions = append(versions, versionOf(&unstructured.Unstructured{Object: item.GetResource().AsMap()}))
			}
		}
	}
	slices.Sort(versions)
	return strings.Join(versions, ", ")
}

// currentRequired lists the objects that the XR's plan directly requires.
func currentRequired(model soak.Model, xr *unstructured.Unstructured) string {
	var versions []string
	for _, want := range soak.PlanOf(xr).Requires {
		for _, obj := range soak.Selected(model.Objects[soak.GVK(want.Kind)], want.Reference()) {
			versions = append(versions, versionOf(obj))
		}
	}
	slices.Sort(versions)
	return strings.Join(versions, ", ")
}

func versionOf(obj *unstructured.Unstructured) string {
	return fmt.Sprintf("%s %s at %s", obj.GetKind(), nameOf(obj), obj.GetResourceVersion())
}

// digestOf returns the digest that an XR last reported.
func (fx *fixture) digestOf(xr *unstructured.Unstructured) string {
	switch {
	case xr.GetDeletionTimestamp() != nil:
		return "terminating"
	case !isSynced(xr):
		return soak.ReadFailed
	case xr.GetKind() != soak.SilentKind:
		return soak.DigestOf(xr)
	}
	value, _ := fx.cluster.function.digests.Load(xr.GetUID())
	text, _ := value.(string)
	return text
}

func isSynced(xr *unstructured.Unstructured) bool {
	conditions, _, _ := unstructured.NestedSlice(xr.Object, "status", "conditions")
	for _, c := range conditions {
		if m, ok := c.(map[string]any); ok && m["type"] == "Synced" {
			return m["status"] == "True"
		}
	}
	return false
}

// report logs the test's results.
func (fx *fixture) report() {
	fx.t.Helper()
	exits := map[string]int{}
	for _, r := range fx.cluster.replicas {
		for reason, times := range r.exitCounts() {
			exits[reason] += times
		}
		if fx.t.Failed() {
			text, err := r.readLog()
			fx.t.Logf("%s ends with (error: %v):\n%s", r.log, err, excerpt(text, len(text)-tailBytes))
		}
	}
	fx.t.Logf("%d faults; %d checkpoints (total %s, longest %s); %s leader changes; unrequested exits: %v",
		fx.faultCount, fx.Checkpoints, fx.CheckpointTime.Round(time.Second), fx.LongestCheckpoint.Round(time.Millisecond), fx.leaseTransitions(), exits)
	fx.t.Logf("%d schema changes; %d frozen watches; %d etcd restores; %d always-desired objects", fx.schemaChanges, fx.freezes, fx.restores, len(fx.anchors))
	if !fx.completed {
		fx.t.Log("the test was aborted, so the count of missed changes is incomplete")
	}
	soak.Report(fx.objects.changes(), fx.Missed, fx.seed)
}

// leaseTransitions returns the number of leader changes.
func (fx *fixture) leaseTransitions() string {
	leases := &coordinationv1.LeaseList{}
	if err := fx.cluster.Admin.List(context.WithoutCancel(fx.t.Context()), leases, client.InNamespace(installation.Namespace)); err != nil {
		return err.Error()
	}
	for _, lease := range leases.Items {
		if n := lease.Spec.LeaseTransitions; n != nil {
			return strconv.Itoa(int(*n))
		}
	}
	return "0"
}
