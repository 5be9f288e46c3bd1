// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/crosswatch-io/crosswatch/internal/xcrd"
)

// Names of the managed ClusterRoles. They are installed without rules.
const (
	// RoleComposites is bound to the operator and grants it access to XRs.
	RoleComposites = "crosswatch-composites"
	// RoleView and RoleEdit aggregate to the built-in view and edit roles.
	RoleView = "crosswatch-composites-view"
	RoleEdit = "crosswatch-composites-edit"
)

// resources holds the plural names of the XR and claim kinds in one API group.
type resources struct {
	group   string
	plurals []string
}

// resourcesOf groups the kinds' resources by API group, in sorted order.
func resourcesOf(kinds []xcrd.Kind) []resources {
	plurals := map[string][]string{}
	for _, k := range kinds {
		plurals[k.XRD.Spec.Group] = append(plurals[k.XRD.Spec.Group], k.Names().Plural)
	}
	all := make([]resources, 0, len(plurals))
	for _, group := range slices.Sorted(maps.Keys(plurals)) {
		all = append(all, resources{group: group, plurals: slices.Sorted(slices.Values(plurals[group]))})
	}
	return all
}

// rulesOf concatenates the rules for each API group.
func rulesOf(all []resources, rules func(resources) []rbacv1.PolicyRule) []rbacv1.PolicyRule {
	out := make([]rbacv1.PolicyRule, 0, 2*len(all))
	for _, r := range all {
		out = append(out, rules(r)...)
	}
	return out
}

func operatorRules(r resources) []rbacv1.PolicyRule {
	subresources := make([]string, 0, 2*len(r.plurals))
	for _, plural := range r.plurals {
		subresources = append(subresources, plural+"/status", plural+"/finalizers")
	}
	return []rbacv1.PolicyRule{
		rule(r.group, r.plurals, "get", "list", "watch", "create", "update", "patch", "delete"),
		rule(r.group, subresources, "get", "update", "patch"),
	}
}

func viewRules(r resources) []rbacv1.PolicyRule {
	return []rbacv1.PolicyRule{rule(r.group, r.plurals, "get", "list", "watch")}
}

func editRules(r resources) []rbacv1.PolicyRule {
	return []rbacv1.PolicyRule{rule(r.group, r.plurals, "get", "list", "watch", "create", "update", "patch", "delete")}
}

func rule(group string, resources []string, verbs ...string) rbacv1.PolicyRule {
	return rbacv1.PolicyRule{APIGroups: []string{group}, Resources: resources, Verbs: verbs}
}

// formatRules formats rules as single-line YAML.
func formatRules(rules []rbacv1.PolicyRule) string {
	formatted := make([]string, 0, len(rules))
	for _, r := range rules {
		formatted = append(formatted, fmt.Sprintf("{apiGroups: [%s], resources: [%s], verbs: [%s]}",
			strings.Join(r.APIGroups, ", "), strings.Join(r.Resources, ", "), strings.Join(r.Verbs, ", ")))
	}
	return strings.Join(formatted, " and ")
}
