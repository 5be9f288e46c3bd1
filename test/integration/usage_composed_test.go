// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"encoding/json"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

func TestOrderedTeardown(t *testing.T) {
	composition := framework.Parallel(t).Compose(framework.AppKind, "echo", usagetest.Echo)
	const byXR = "{apiVersion: e2e.crosswatch.io/v1, kind: App, resourceRef: {name: xr}}"
	for name, tc := range map[string]struct {
		resources string
		policy    metav1.DeletionPropagation
	}{
		"SiblingBackground": {usagetest.StackResources(usagetest.Sibling("b")), metav1.DeletePropagationBackground},
		"SiblingForeground": {usagetest.StackResources(usagetest.Sibling("b")), metav1.DeletePropagationForeground},
		"UsedByItsXR":       {usagetest.StackResources(byXR), metav1.DeletePropagationForeground},
		"UsedByTheParentXR": {
			"resources: {nested: {apiVersion: e2e.crosswatch.io/v1, kind: App, " + usagetest.XRSpec(composition, usagetest.StackResources(byXR)) + "}}",
			metav1.DeletePropagationForeground,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := usagetest.New(t)
			s := f.AddStack(framework.AppKind, composition, tc.resources)
			f.Patch(s.B, usagetest.Hold)
			f.Must(f.Client.Delete(t.Context(), s.XR, client.PropagationPolicy(tc.policy)))
			f.WaitTerminating(s.B)
			f.WaitAttempt(s.A, "Background")
			if strings.HasPrefix(name, "UsedBy") {
				f.WaitCondition(s.Usage, "Ready", "False", "Deleting")
			}
			f.AssertIntact(s.A)
			// Without an owner, only the replay can delete a. This stands in for a long backoff.
			if strings.HasPrefix(name, "Sibling") {
				f.Patch(s.A, "metadata: {ownerReferences: null}")
			}
			f.Patch(s.B, usagetest.Release)
			f.WaitDeleted(s.B, s.A, s.Usage, s.XR)
		})
	}
}

func TestResourceUsedByItsClaim(t *testing.T) {
	composition := framework.Parallel(t).Compose(framework.XTeamKind, "echo", usagetest.Echo)
	for name, prepare := range map[string]func(f usagetest.Fixture, claim, usage *unstructured.Unstructured){
		"New": func(usagetest.Fixture, *unstructured.Unstructured, *unstructured.Unstructured) {},
		"ComposedClaim": func(f usagetest.Fixture, claim, usage *unstructured.Unstructured) {
			f.Patch(claim, "metadata: {labels: {crossplane.io/composite: parent}}")
			f.Eventually("the label to propagate", f.HasField(usage, "parent", "metadata", "labels", v1.LabelComposite))
		},
		"MigratedFromCrossplane": func(f usagetest.Fixture, claim, usage *unstructured.Unstructured) {
			controller := metav1.GetControllerOf(f.Get(usage))
			encoded, err := json.Marshal(controller)
			f.Must(err)
			f.Patch(usage, "metadata: {ownerReferences: [%s, %s]}", encoded, usageOwnerRef(claim))
			f.WaitOwners(usage, controller.Name)
		},
		// The garbage collector has left the claim as the only owner.
		"MigratedDuringDeletion": func(f usagetest.Fixture, claim, usage *unstructured.Unstructured) {
			xr := f.Object(framework.XTeamKind, metav1.GetControllerOf(f.Get(usage)).Name)
			xr.SetNamespace("")
			f.Patch(xr, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
			f.WaitCondition(xr, "Synced", "False", "ReconcilePaused")
			f.Patch(usage, "metadata: {ownerReferences: [%s]}", usageOwnerRef(claim))
			f.Must(f.Client.Delete(f.T.Context(), claim))
			f.WaitTerminating(xr)
			f.Patch(xr, `metadata: {annotations: {crossplane.io/paused: null}}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := usagetest.New(t)
			kind := framework.TeamKind
			claim := f.Add(kind, "team", "spec: {compositionRef: {name: %s}, %s}", composition, usagetest.StackResources(usagetest.Ref(f.Object(kind, "team"))))
			a, b, usage := f.Object(usagetest.ConfigMapKind, "a"), f.Object(usagetest.ConfigMapKind, "b"), f.Object(usagetest.Kind, "usage")
			f.WaitAvailable(usage, claim)
			f.Patch(claim, "spec: {compositeDeletePolicy: Foreground}")
			f.Patch(b, usagetest.Hold)
			prepare(f, claim, usage)
			f.Must(f.Client.Delete(t.Context(), claim))
			f.WaitTerminating(b)
			f.WaitCondition(usage, "Ready", "False", "Deleting")
			f.AssertIntact(a)
			f.Patch(b, usagetest.Release)
			f.WaitDeleted(b, a, usage, claim)
		})
	}
}

func TestUsageIsNoLongerDesired(t *testing.T) {
	f := usagetest.New(t)
	s := f.AddStack(framework.AppKind, f.Compose(framework.AppKind, "echo", usagetest.Echo), usagetest.StackResources(usagetest.Sibling("b")))
	f.Patch(s.XR, "spec: {resources: {usage: null}}")
	f.WaitDeleted(s.Usage)
	f.WaitLabel(s.A, nil)
	f.AssertIntact(s.A, s.B)
}

func TestComposedUsageIsStable(t *testing.T) {
	f := usagetest.New(t)
	s := f.AddStack(framework.AppKind, f.Compose(framework.AppKind, "echo", usagetest.Echo), usagetest.StackResources(usagetest.Sibling("b")))
	var log controlplane.AuditLog
	for i := range 11 {
		f.Patch(s.B, `data: {round: "%d"}`, i) // enqueues the Usage
		f.Patch(s.XR, `spec: {value: "%d"}`, i)
		f.Eventually("the XR to be reconciled", f.HasField(s.XR, i, "status", "value"))
		if i == 0 {
			f.Settle()
			log = f.AuditFromNow()
		}
	}
	f.Settle()
	for _, write := range f.OperatorRequests(log, "create", "update", "patch", "delete") {
		if strings.Contains(write, f.Namespace) && !strings.Contains(write, "/configmaps/b") {
			t.Errorf("unexpected write: %s", write)
		}
	}
	// A real apply must also preserve the fields that the Usage controller wrote.
	log = f.AuditFromNow()
	f.Patch(s.XR, "spec: {value: last, resources: {usage: {metadata: {labels: {new: x}}}, a: {data: {new: x}}}}")
	f.Eventually("the XR to be reconciled", f.HasField(s.XR, "last", "status", "value"))
	f.AssertDenied(s.A, `ConfigMap "b"`)
	if owners := f.Get(s.Usage).GetOwnerReferences(); len(owners) != 2 || owners[0].Name != "xr" || owners[1].Name != "b" {
		t.Errorf("the owners are %v, want the XR and b", owners)
	}
	f.Settle()
	for _, write := range f.OperatorRequests(log, "patch") {
		if strings.Contains(write, "/usages/usage?fieldManager=protection") {
			t.Errorf("the Usage was repaired after an apply: %s", write)
		}
	}
}

func TestDeletedXRDWaitsForAUsedXR(t *testing.T) {
	f := usagetest.New(t)
	xrd, kind := defineOwnXRD(f.Env, "Vault")
	used, unused := f.Add(kind, "a", "spec: {}"), f.Add(kind, "b", "spec: {}")
	u := f.AddUsage("u", "of: %s, reason: precious", usagetest.Ref(used))
	f.AllowCascade(xrd)
	f.Must(f.Client.Delete(t.Context(), xrd))
	f.WaitConditionMessage(xrd, "Established", "precious")
	f.WaitDeleted(unused)
	f.AssertIntact(used)
	f.Delete(u)
	f.Delete(xrd)
}
