// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/controllers/rbac"
	"github.com/crosswatch-io/crosswatch/internal/xcrd"
)

func TestAnXRDWaitsForPermission(t *testing.T) {
	f := newFixture(t, nil, roomXRD(v1.ScopeNamespaced))
	f.denied = true
	if result := f.reconcile(t); result.RequeueAfter != grantRecheck {
		t.Errorf("want a requeue after %s during the grace period, got %s", grantRecheck, result.RequeueAfter)
	}
	if diff := cmp.Diff([]string{rbac.RoleComposites}, f.grants); diff != "" {
		t.Errorf("roles written before the access review (-want +got):\n%s", diff)
	}
	if c := f.xrd(t).Status.GetCondition(commonv1.TypeEstablished); c.Reason == ReasonWaitingForPermission {
		t.Errorf("a transient error was reported in status: %q", c.Message)
	}

	f.clock.SetTime(f.clock.Now().Add(grantGracePeriod))
	if result := f.reconcile(t); result.RequeueAfter != permissionRecheck {
		t.Errorf("want a requeue after %s, got %s", permissionRecheck, result.RequeueAfter)
	}
	f.expect(t, corev1.ConditionFalse, ReasonWaitingForPermission)
	if f.applies > 0 {
		t.Error("the CRD was applied without list permission")
	}
	before := f.xrd(t)
	f.reconcile(t)
	if diff := cmp.Diff(before, f.xrd(t)); diff != "" {
		t.Errorf("the same denial changed the XRD (-before +after):\n%s", diff)
	}

	f.denied = false
	f.reconcile(t)
	f.serve(t)
	f.reconcile(t)
	f.expect(t, corev1.ConditionTrue, commonv1.ReasonWatchingCompositeResource)
	reviews := f.reviews
	f.reconcile(t)
	if f.reviews > reviews {
		t.Error("an access review was sent while the XR controller was running")
	}
}

func TestConditionReportsMissingPermissions(t *testing.T) {
	f := newFixture(t, nil, roomXRD(v1.ScopeNamespaced))
	if err := f.client.Delete(context.Background(), f.role(t, rbac.RoleComposites)); err != nil {
		t.Fatal(err)
	}
	f.reconcile(t)
	f.expect(t, corev1.ConditionFalse, ReasonWaitingForPermission)
	want := `the operator is forbidden to list "rooms" in API group "example.org"; it needs ` +
		`{apiGroups: [example.org], resources: [rooms], verbs: [get, list, watch, create, update, patch, delete]} and ` +
		`{apiGroups: [example.org], resources: [rooms/status, rooms/finalizers], verbs: [get, update, patch]}; ` +
		`cannot update the operator's ClusterRole: ClusterRole "crosswatch-composites" does not exist: reapply the installation manifests`
	if diff := cmp.Diff(want, f.xrd(t).Status.GetCondition(commonv1.TypeEstablished).Message); diff != "" {
		t.Errorf("message (-want +got):\n%s", diff)
	}
}

// A stricter admission policy may deny role updates while the operator already has access.
func TestXRDIsEstablishedWhenRoleUpdateIsDenied(t *testing.T) {
	f := newFixture(t, nil, roomXRD(v1.ScopeNamespaced))
	f.reconcile(t)
	f.roleErr = apierrors.NewForbidden(rbacv1.Resource("clusterroles"), rbac.RoleComposites, errors.New("by a policy"))
	role := f.role(t, rbac.RoleComposites)
	role.Rules = append(role.Rules, rbacv1.PolicyRule{APIGroups: []string{"other.example.org"}, Resources: []string{"others"}, Verbs: []string{"get"}})
	if err := f.client.Update(context.Background(), role); err != nil {
		t.Fatal(err)
	}
	f.serve(t)
	f.reconcile(t)
	f.expect(t, corev1.ConditionTrue, commonv1.ReasonWatchingCompositeResource)
	if _, err := f.roles.Reconcile(context.Background(), reconcile.Request{}); err == nil || !strings.Contains(err.Error(), "by a policy") {
		t.Errorf("want the RBAC controller to return the denial, got %v", err)
	}
}

func TestXRsOfAnXRDAreNotDeletedWithoutPermission(t *testing.T) {
	f := newFixture(t, nil, roomXRD(v1.ScopeNamespaced))
	f.reconcile(t)
	f.serve(t)
	f.reconcile(t)
	f.engine.running = nil // simulate a restart
	f.denied = true
	f.clock.SetTime(f.clock.Now().Add(grantGracePeriod))
	if err := f.client.Delete(context.Background(), f.xrd(t)); err != nil {
		t.Fatal(err)
	}
	if result := f.reconcile(t); result.RequeueAfter != permissionRecheck {
		t.Errorf("want a requeue after %s, got %s", permissionRecheck, result.RequeueAfter)
	}
	f.expect(t, corev1.ConditionFalse, commonv1.ReasonTerminatingCompositeResource)
	if c := f.xrd(t).Status.GetCondition(commonv1.TypeEstablished); !strings.Contains(c.Message, "is forbidden to list") {
		t.Errorf("the message does not explain why deletion is blocked: %q", c.Message)
	}
	f.crd(t)

	f.denied = false
	f.reconcile(t)
	f.reconcile(t)
	if err := f.client.Get(context.Background(), client.ObjectKey{Name: "rooms.example.org"}, &v1.CompositeResourceDefinition{}); !apierrors.IsNotFound(err) {
		t.Errorf("want the XRD to be deleted, got error %v", err)
	}
}

// Such a CRD may come from a backup or from Crossplane, which reserves no groups.
func TestAccessErrorReportsReservedGroup(t *testing.T) {
	xrd := newXRD("rooms.apps.k8s.io")
	f := newFixture(t, nil, xrd, controlledCRD(t, xrd.Name))
	var denied *accessError
	if err := f.ensureAccess(context.Background(), &kind{Kind: xcrd.CompositeKind(xrd), crd: controlledCRD(t, xrd.Name)}); !errors.As(err, &denied) {
		t.Fatalf("want a denial, got %v", err)
	}
	_, rules := f.roles.Describe(xcrd.CompositeKind(xrd))
	want := `the operator is forbidden to list "rooms" in API group "apps.k8s.io"; it needs ` + rules +
		`; the operator cannot grant itself these rules: spec.group "apps.k8s.io" is reserved for Kubernetes or the operator: ` +
		`use a group in your own domain; while XRs exist, grant them in a ClusterRole with the label crosswatch.io/aggregate-to-crosswatch: "true"`
	if diff := cmp.Diff(want, denied.message); diff != "" {
		t.Errorf("message (-want +got):\n%s", diff)
	}
	if denied.transient {
		t.Error("the error is transient, want a persistent error for a reserved group")
	}
}

func TestReservedGroupIsInvalid(t *testing.T) {
	const name = "rooms.apps.k8s.io"
	f := newFixture(t, nil, newXRD(name))
	if _, err := f.Reconcile(context.Background(), requestOf(name)); err != nil {
		t.Fatal(err)
	}
	xrd := &v1.CompositeResourceDefinition{}
	if err := f.client.Get(context.Background(), client.ObjectKey{Name: name}, xrd); err != nil {
		t.Fatal(err)
	}
	c := xrd.Status.GetCondition(commonv1.TypeEstablished)
	if diff := cmp.Diff(condition{corev1.ConditionFalse, commonv1.ReasonInvalidDefinition}, condition{c.Status, c.Reason}); diff != "" {
		t.Errorf("Established (-want +got), message %q:\n%s", c.Message, diff)
	}
	f.expectRules(t)
	if f.applies > 0 {
		t.Error("a CRD was applied")
	}
}
