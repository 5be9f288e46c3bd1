// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xcrd"
)

func (f *fixture) role(t *testing.T, name string) *rbacv1.ClusterRole {
	t.Helper()
	role := &rbacv1.ClusterRole{}
	if err := f.client.Get(context.Background(), client.ObjectKey{Name: name}, role); err != nil {
		t.Fatalf("get ClusterRole: %v", err)
	}
	return role
}

func (f *fixture) syncRoles(t *testing.T) {
	t.Helper()
	if _, err := f.access.Reconcile(context.Background(), reconcile.Request{}); err != nil {
		t.Fatalf("Reconcile: %v", err)
	}
}

// expectRules checks that each role has the rules for the named XRDs.
func (f *fixture) expectRules(t *testing.T, names ...string) {
	t.Helper()
	var xrds []*v1.CompositeResourceDefinition
	for _, name := range names {
		xrds = append(xrds, newXRD(name))
	}
	for role := range rulesByRole {
		f.expectRole(t, role, xrds...)
	}
}

// expectRole checks that the role has the rules for the given XRDs.
func (f *fixture) expectRole(t *testing.T, role string, xrds ...*v1.CompositeResourceDefinition) {
	t.Helper()
	var defined []xcrd.Kind
	for _, xrd := range xrds {
		defined = append(defined, xcrd.KindsOf(xrd)...)
	}
	if diff := cmp.Diff(rulesOf(resourcesOf(defined), rulesByRole[role]), f.role(t, role).Rules, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("rules of %s (-want +got):\n%s", role, diff)
	}
}

func TestRulesFollowTheXRDs(t *testing.T) {
	deleted := newXRD("leaving.example.org")
	deleted.Finalizers = []string{v1.DefaultGroup.FinalizerDefinition()}
	deleted.DeletionTimestamp = &metav1.Time{Time: time.Now()}
	foreign := controlledCRD("foreign.example.org")
	foreign.OwnerReferences = nil
	f := newFixture(t, newXRD("rooms.example.org"), controlledCRD("rooms.example.org"), deleted, controlledCRD("leaving.example.org"),
		newXRD("foreign.example.org"), foreign, newXRD("rooms.batch"), controlledCRD("rooms.batch"), newXRD("unmade.example.org"))

	f.syncRoles(t)
	f.expectRules(t, "rooms.example.org", "leaving.example.org")
	if diff := cmp.Diff([]string{RoleComposites, RoleView, RoleEdit}, f.grants); diff != "" {
		t.Errorf("role writes (-want +got):\n%s", diff)
	}

	f.syncRoles(t)
	if len(f.grants) > len(rulesByRole) {
		t.Errorf("roles were written although nothing changed: %v", f.grants)
	}

	if err := errors.Join(f.client.Delete(context.Background(), newXRD("rooms.example.org")), f.client.Delete(context.Background(), foreign),
		f.client.Create(context.Background(), controlledCRD("foreign.example.org"))); err != nil {
		t.Fatal(err)
	}
	f.syncRoles(t)
	f.expectRules(t, "leaving.example.org", "foreign.example.org")
}

func TestDeletingLastXRDRemovesAllRules(t *testing.T) {
	f := newFixture(t, newXRD("rooms.example.org"), controlledCRD("rooms.example.org"))
	f.syncRoles(t)
	if err := f.client.Delete(context.Background(), newXRD("rooms.example.org")); err != nil {
		t.Fatal(err)
	}
	f.syncRoles(t)
	f.expectRules(t)
}

func TestForeignRulesAreReplaced(t *testing.T) {
	f := newFixture(t, newXRD("rooms.example.org"), controlledCRD("rooms.example.org"))
	f.syncRoles(t)
	role := f.role(t, RoleComposites)
	role.Rules = []rbacv1.PolicyRule{rule("", []string{"secrets"}, "get")}
	if err := f.client.Update(context.Background(), role); err != nil {
		t.Fatal(err)
	}
	f.syncRoles(t)
	f.expectRules(t, "rooms.example.org")
}

// staleReader always returns the same version of a role.
type staleReader struct {
	client.Reader
	role *rbacv1.ClusterRole
}

func (s staleReader) Get(_ context.Context, _ client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	s.role.DeepCopyInto(obj.(*rbacv1.ClusterRole))
	return nil
}

func TestStaleCacheDoesNotRepeatWrite(t *testing.T) {
	f := newFixture(t, newXRD("rooms.example.org"), controlledCRD("rooms.example.org"))
	for _, r := range append(f.access.users, f.access.operator) {
		r.reader = staleReader{role: f.role(t, r.name)}
	}
	f.syncRoles(t)
	f.syncRoles(t)
	if len(f.grants) != len(rulesByRole) {
		t.Errorf("want each role to be written once, got %v", f.grants)
	}
}

// RBAC forbids granting permissions that the operator lacks, so an XRD created during a reconcile
// must wait for the next one.
func TestUserRolesNeverExceedOperatorRole(t *testing.T) {
	f := newFixture(t, newXRD("rooms.example.org"), controlledCRD("rooms.example.org"))
	f.onGrant = func() {
		f.onGrant = nil
		if err := errors.Join(f.client.Create(context.Background(), newXRD("desks.example.org")),
			f.client.Create(context.Background(), controlledCRD("desks.example.org"))); err != nil {
			t.Error(err)
		}
	}
	f.syncRoles(t)
	f.expectRules(t, "rooms.example.org")
	f.syncRoles(t)
	f.expectRules(t, "rooms.example.org", "desks.example.org")
}

func TestNoopGrantDoesNotBlock(t *testing.T) {
	f := newFixture(t, newXRD("rooms.example.org"), controlledCRD("rooms.example.org"))
	f.syncRoles(t)
	f.access.writeMu.Lock()
	defer f.access.writeMu.Unlock()
	if err := f.access.Grant(context.Background()); err != nil {
		t.Error(err)
	}
}

func (f *fixture) aggregate(name string) error {
	role := &rbacv1.ClusterRole{}
	err := f.client.Get(context.Background(), client.ObjectKey{Name: name}, role)
	role.AggregationRule = &rbacv1.AggregationRule{}
	return errors.Join(err, f.client.Update(context.Background(), role))
}

func TestFailedRoleDoesNotBlockOthers(t *testing.T) {
	f := newFixture(t, newXRD("rooms.example.org"), controlledCRD("rooms.example.org"))
	if err := f.aggregate(RoleView); err != nil {
		t.Fatal(err)
	}
	if _, err := f.access.Reconcile(context.Background(), reconcile.Request{}); err == nil {
		t.Error("want an error for the role that has an aggregationRule")
	}
	f.expectRole(t, RoleEdit, newXRD("rooms.example.org"))
}

func TestMissingOrAggregatedRoles(t *testing.T) {
	cases := map[string]struct {
		mutate func(*fixture) error
		want   string // empty if no error is expected
	}{
		"operator role deleted": {
			mutate: func(f *fixture) error {
				return f.client.Delete(context.Background(), &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: RoleComposites}})
			},
			want: `ClusterRole "crosswatch-composites" does not exist: reapply the installation manifests`,
		},
		"operator role aggregated": {
			mutate: func(f *fixture) error { return f.aggregate(RoleComposites) },
			want:   `ClusterRole "crosswatch-composites" has an aggregationRule, which overwrites its rules: remove the aggregationRule`,
		},
		"view role aggregated": {
			mutate: func(f *fixture) error { return f.aggregate(RoleView) },
			want:   `ClusterRole "crosswatch-composites-view" has an aggregationRule, which overwrites its rules: remove the aggregationRule`,
		},
		"view role deleted": {
			mutate: func(f *fixture) error {
				return f.client.Delete(context.Background(), &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: RoleView}})
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, newXRD("rooms.example.org"), controlledCRD("rooms.example.org"))
			if err := tc.mutate(f); err != nil {
				t.Fatal(err)
			}
			text := ""
			if _, err := f.access.Reconcile(context.Background(), reconcile.Request{}); err != nil {
				text = err.Error()
			}
			if diff := cmp.Diff(tc.want, text); diff != "" {
				t.Errorf("error (-want +got):\n%s", diff)
			}
		})
	}
}

func TestApprovalGrantsOnlyTheOperator(t *testing.T) {
	xrd := newXRD("rooms.example.org")
	f := newFixture(t, xrd)
	f.access.Approve(xcrd.CompositeKind(xrd))
	f.syncRoles(t)
	f.expectRole(t, RoleComposites, xrd)
	f.expectRole(t, RoleView)
	f.expectRole(t, RoleEdit)
}
