// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

func assertOmits(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if strings.Contains(output, text) {
			t.Errorf("the output contains %q:\n%s", text, output)
		}
	}
}

func TestTraceOfCategoriesAndAllNamespaces(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	env, other := framework.New(t), framework.New(t)
	r := newPluginRunner(t, env.Cluster.Plane, env.Namespace)
	shelf := env.DefineKind("Shelf")
	env.CreateXR(shelf, "near", nil)
	other.CreateXR(shelf, "far", nil)
	r.expect("trace shelf -A", 0, "Shelf/near", "Shelf/far", "cannot find a Composition")
	r.expect("trace shelf/near -A", 1, "cannot be used with a name")

	drawer := env.DefineKind("Drawer") // It is missing from the plugin's discovery cache.
	env.CreateXR(drawer, "near", nil)
	env.CreateXR(drawer, "top", nil)
	assertOmits(t, r.expect("trace composite", 0, "Shelf/near", "Drawer/near"), "Shelf/far")
	r.expect("trace composite -A --show-required-resources=false", 0, "Shelf/far", "Drawer/near")
	r.expect("trace composite/top", 0, "Drawer/top")
	r.expect("trace composite/near", 1, "matches both Drawer/near")
	r.expect("trace composite/far", 1, "not found")

	userConfig(env, "tenant", rbacv1.PolicyRule{APIGroups: []string{drawer.Group}, Resources: []string{"drawers"}, Verbs: []string{"list"}})
	asTenant := " --as=system:serviceaccount:" + env.Namespace + ":tenant"
	assertOmits(t, r.expect("trace composite"+asTenant, 0, "Drawer/top", "Warning: cannot list"), "Shelf/")
	r.expect("trace composite -A"+asTenant, 1, "forbidden")
}

func TestDependentsOfFunctionsAndCompositions(t *testing.T) {
	label.Mark(t, label.Safety)
	t.Parallel()
	env, other := newPreviewEnv(t, "UsingFleet"), framework.New(t)
	first, second := env.Namespace, env.Namespace+"-next"
	pinned := env.CreateXR(env.kind, "pinned", map[string]any{"crossplane": map[string]any{"compositionUpdatePolicy": "Manual"}})
	env.WaitReady(pinned, env.CreateXR(env.kind, "latest", nil))
	other.WaitReady(other.CreateXR(env.kind, "foreign", nil))
	cron := &opsv1alpha1.CronOperation{Name: first}
	cron.Spec.Schedule = "0 0 29 2 *"
	cron.Spec.OperationTemplate.Spec = opsv1alpha1.OperationSpec{
		Mode: "Pipeline", Pipeline: []opsv1alpha1.PipelineStep{{Step: "run", FunctionRef: v1.FunctionReference{Name: first}}},
	}
	env.Create(cron)
	r := newPluginRunner(t, env.Cluster.Plane, env.Namespace)
	r.expect("dependents function/"+first, 0, "Composition/"+first, "CronOperation/"+first)
	env.Must(env.Client.Get(t.Context(), client.ObjectKeyFromObject(pinned), pinned))
	for _, object := range []string{
		"function/" + first, "composition/" + first, "xrd/usingfleets." + env.kind.Group,
		"compositionrevision/" + xr.New(pinned, false).CompositionRevisionRef(),
	} {
		r.expect("dependents "+object, 0, "UsingFleet/pinned", "UsingFleet/latest", "UsingFleet/foreign", "Uses ")
	}

	env.Create(&rbacv1.ClusterRole{
		Name:  first,
		Rules: []rbacv1.PolicyRule{{APIGroups: []string{"pkg.crossplane.io"}, Resources: []string{"functions"}, Verbs: []string{"get"}}},
	})
	env.Create(&rbacv1.ClusterRoleBinding{
		Name:     first,
		RoleRef:  rbacv1.RoleRef{Kind: "ClusterRole", Name: first},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: env.Namespace, Name: "tenant"}},
	})
	userConfig(env.Env, "tenant", rbacv1.PolicyRule{APIGroups: []string{env.kind.Group}, Resources: []string{"usingfleets"}, Verbs: []string{"list"}})
	asTenant := " --as=system:serviceaccount:" + env.Namespace + ":tenant"
	assertOmits(t, r.expect("dependents function/"+first+asTenant, 0, "UsingFleet/latest"), "foreign", "Composition", "CronOperation")

	env.ServeFunction(second, fleetFunction(env.Namespace))
	framework.Update(env.Env, &v1.Composition{Name: first}, func(c *v1.Composition) {
		c.Spec.Pipeline[0].FunctionRef.Name = second
	})
	assertOmits(t, r.expect("dependents function/"+second, 0, "Composition/"+first, "UsingFleet/latest"), "pinned")
	assertOmits(t, r.expect("dependents function/"+first, 0, "UsingFleet/pinned"), "Composition")
}
