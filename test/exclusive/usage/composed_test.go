// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package usage

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
)

// stack is an XR that composes the ConfigMaps a and b, and a Usage of a.
type stack struct{ xr, a, b, usage object }

func composedUsage(of, by string) string {
	return fmt.Sprintf("{apiVersion: protection.crossplane.io/v1beta1, kind: Usage, spec: {replayDeletion: true, of: %s, by: %s}}", of, by)
}

func stackSpec(by string) string {
	return fmt.Sprintf(`spec: {resources: {
  a: {apiVersion: v1, kind: ConfigMap, metadata: {labels: {role: a}}},
  b: {apiVersion: v1, kind: ConfigMap, metadata: {labels: {role: b}}}, usage: %s}}`, composedUsage(sibling("a"), by))
}

func sibling(role string) string {
	return selector(configMapKind, "matchControllerRef: true, matchLabels: {role: "+role+"}")
}

func (f fixture) stack(spec string) stack {
	f.T.Helper()
	s := stack{f.create(stackKind, "xr", "%s", spec), f.Object(configMapKind, "a"), f.Object(configMapKind, "b"), f.Object(usageKind, "usage")}
	f.waitAvailable(s.usage, s.xr)
	f.Eventually("b to be composed", f.HasField(s.b, "b", "metadata", "name"))
	return s
}

func TestOrderedTeardown(t *testing.T) {
	t.Parallel()
	const byXR = "{apiVersion: e2e.crosswatch.io/v1, kind: Stack, resourceRef: {name: xr}}"
	for name, tc := range map[string]struct {
		spec   string
		policy metav1.DeletionPropagation
	}{
		"US1Background":  {stackSpec(sibling("b")), metav1.DeletePropagationBackground},
		"US1Foreground":  {stackSpec(sibling("b")), metav1.DeletePropagationForeground},
		"US4UsedByItsXR": {stackSpec(byXR), metav1.DeletePropagationForeground},
		"US4UsedByTheParentXR": {
			"spec: {resources: {nested: {apiVersion: e2e.crosswatch.io/v1, kind: Stack, " + stackSpec(byXR) + "}}}", metav1.DeletePropagationForeground,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			s := f.stack(tc.spec)
			f.patch(s.b, hold)
			f.Must(f.Client.Delete(t.Context(), s.xr, client.PropagationPolicy(tc.policy)))
			f.waitTerminating(s.b)
			f.waitAttempt(s.a, "Background")
			if strings.HasPrefix(name, "US4") {
				f.WaitCondition(s.usage, "Ready", "False", "Deleting")
			}
			f.assertIntact(s.a)
			// Without an owner, only the replay can delete a. This stands in for a long backoff.
			if strings.HasPrefix(name, "US1") {
				f.patch(s.a, "metadata: {ownerReferences: null}")
			}
			f.patch(s.b, unhold)
			f.waitDeleted(s.b, s.a, s.usage, s.xr)
		})
	}
}

func TestUS4UsedByItsClaim(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(f fixture, claim, usage object){
		"New": func(fixture, object, object) {},
		"ComposedClaim": func(f fixture, claim, usage object) {
			f.patch(claim, "metadata: {labels: {crossplane.io/composite: parent}}")
			f.Eventually("the label to propagate", f.HasField(usage, "parent", "metadata", "labels", v1.LabelComposite))
		},
		"MigratedFromCrossplane": func(f fixture, claim, usage object) {
			controller := metav1.GetControllerOf(f.Get(usage))
			encoded, err := json.Marshal(controller)
			f.Must(err)
			f.patch(usage, "metadata: {ownerReferences: [%s, %s]}", encoded, ownerRef(claim))
			f.waitOwners(usage, controller.Name)
		},
		// The garbage collector has left the claim as the only owner.
		"MigratedDuringDeletion": func(f fixture, claim, usage object) {
			xr := f.Object(stackKind.GroupVersion().WithKind("XTeam"), metav1.GetControllerOf(f.Get(usage)).Name)
			xr.SetNamespace("")
			f.patch(xr, `metadata: {annotations: {crossplane.io/paused: "true"}}`)
			f.WaitCondition(xr, "Synced", "False", "ReconcilePaused")
			f.patch(usage, "metadata: {ownerReferences: [%s]}", ownerRef(claim))
			f.Must(f.Client.Delete(f.T.Context(), claim))
			f.waitTerminating(xr)
			f.patch(xr, `metadata: {annotations: {crossplane.io/paused: null}}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			kind := stackKind.GroupVersion().WithKind("Team")
			claim := f.create(kind, "team", "%s", stackSpec(ref(f.Object(kind, "team"))))
			a, b, usage := f.Object(configMapKind, "a"), f.Object(configMapKind, "b"), f.Object(usageKind, "usage")
			f.waitAvailable(usage, claim)
			f.patch(claim, "spec: {compositeDeletePolicy: Foreground}")
			f.patch(b, hold)
			prepare(f, claim, usage)
			f.Must(f.Client.Delete(t.Context(), claim))
			f.waitTerminating(b)
			f.WaitCondition(usage, "Ready", "False", "Deleting")
			f.assertIntact(a)
			f.patch(b, unhold)
			f.waitDeleted(b, a, usage, claim)
		})
	}
}

func TestUS3UsageIsNoLongerDesired(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	s := f.stack(stackSpec(sibling("b")))
	f.patch(s.xr, "spec: {resources: {usage: null}}")
	f.waitDeleted(s.usage)
	f.waitLabel(s.a, nil)
	f.assertIntact(s.a, s.b)
}

func TestUsedResourceIsNoLongerDesired(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	s := f.stack(strings.Replace(stackSpec(sibling("b")), "replayDeletion: true,", "", 1))
	f.patch(s.xr, "spec: {resources: {a: null}}")
	f.WaitSyncError(s.xr, "no longer desired", "is in use")
	f.assertIntact(s.a)
	f.patch(s.xr, "spec: {resources: {usage: null}}")
	f.waitDeleted(s.usage, s.a)
	f.WaitReady(s.xr)
}

func TestUS7ComposedUsageIsStable(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	s := f.stack(stackSpec(sibling("b")))
	var log controlplane.AuditLog
	for i := range 11 {
		f.patch(s.b, `data: {round: "%d"}`, i) // enqueues the Usage
		f.patch(s.xr, `spec: {value: "%d"}`, i)
		f.Eventually("the XR to be reconciled", f.HasField(s.xr, i, "status", "value"))
		if i == 0 {
			log = f.auditFromNow()
		}
	}
	for _, write := range f.requests(log, "create", "update", "patch", "delete") {
		if strings.Contains(write, f.Namespace) && !strings.Contains(write, "/configmaps/b") {
			t.Errorf("unexpected write: %s", write)
		}
	}
	// A real apply must also preserve the fields that the Usage controller wrote.
	log = f.auditFromNow()
	f.patch(s.xr, "spec: {value: last, resources: {usage: {metadata: {labels: {new: x}}}, a: {data: {new: x}}}}")
	f.Eventually("the XR to be reconciled", f.HasField(s.xr, "last", "status", "value"))
	f.assertDenied(s.a, `ConfigMap "b"`)
	if owners := f.Get(s.usage).GetOwnerReferences(); len(owners) != 2 || owners[0].Name != "xr" || owners[1].Name != "b" {
		t.Errorf("the owners are %v, want the XR and b", owners)
	}
	for _, write := range f.requests(log, "patch") {
		if strings.Contains(write, "/usages/usage?fieldManager=protection") {
			t.Errorf("the Usage was repaired after an apply: %s", write)
		}
	}
}

func TestDeletedXRDWaitsForAUsedXR(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	kind := f.DefineKind("Vault")
	used, unused := f.create(kind, "a", "spec: {}"), f.create(kind, "b", "spec: {}")
	u := f.usage("u", "of: %s, reason: precious", ref(used))
	xrd := framework.XRD(kind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
	f.AllowCascade(xrd)
	f.Must(f.Client.Delete(t.Context(), xrd))
	f.WaitConditionMessage(xrd, "Established", "precious")
	f.waitDeleted(unused)
	f.assertIntact(used)
	f.Delete(u)
	f.Delete(xrd)
}
