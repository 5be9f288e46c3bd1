// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/crosswatch-io/crosswatch/internal/xcrd"
)

var rulesByRole = map[string]func(resources) []rbacv1.PolicyRule{RoleComposites: operatorRules, RoleView: viewRules, RoleEdit: editRules}

func TestRules(t *testing.T) {
	all, subresource, read := []string{"get", "list", "watch", "create", "update", "patch", "delete"}, []string{"get", "update", "patch"}, []string{"get", "list", "watch"}
	a, b := []string{"a.example.org"}, []string{"b.example.org"}
	both := []string{"desks", "rooms"}

	cases := map[string]struct {
		xrds                 []string
		operator, view, edit []rbacv1.PolicyRule
	}{
		"None": {},
		"One": {
			xrds: []string{"rooms.a.example.org"},
			operator: []rbacv1.PolicyRule{
				{APIGroups: a, Resources: []string{"rooms"}, Verbs: all},
				{APIGroups: a, Resources: []string{"rooms/status", "rooms/finalizers"}, Verbs: subresource},
			},
			view: []rbacv1.PolicyRule{{APIGroups: a, Resources: []string{"rooms"}, Verbs: read}},
			edit: []rbacv1.PolicyRule{{APIGroups: a, Resources: []string{"rooms"}, Verbs: all}},
		},
		"SortedAndByGroup": {
			xrds: []string{"rooms.b.example.org", "rooms.a.example.org", "desks.a.example.org"},
			operator: []rbacv1.PolicyRule{
				{APIGroups: a, Resources: both, Verbs: all},
				{APIGroups: a, Resources: []string{"desks/status", "desks/finalizers", "rooms/status", "rooms/finalizers"}, Verbs: subresource},
				{APIGroups: b, Resources: []string{"rooms"}, Verbs: all},
				{APIGroups: b, Resources: []string{"rooms/status", "rooms/finalizers"}, Verbs: subresource},
			},
			view: []rbacv1.PolicyRule{{APIGroups: a, Resources: both, Verbs: read}, {APIGroups: b, Resources: []string{"rooms"}, Verbs: read}},
			edit: []rbacv1.PolicyRule{{APIGroups: a, Resources: both, Verbs: all}, {APIGroups: b, Resources: []string{"rooms"}, Verbs: all}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var kinds []xcrd.Kind
			for _, xrd := range tc.xrds {
				kinds = append(kinds, xcrd.CompositeKind(newXRD(xrd)))
			}
			want := map[string][]rbacv1.PolicyRule{RoleComposites: tc.operator, RoleView: tc.view, RoleEdit: tc.edit}
			got := map[string][]rbacv1.PolicyRule{}
			for role, rules := range rulesByRole {
				got[role] = rulesOf(resourcesOf(kinds), rules)
			}
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("rules (-want +got):\n%s", diff)
			}
		})
	}
}
