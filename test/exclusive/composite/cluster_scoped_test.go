// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"fmt"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// describeClass requires a PriorityClass in the XR's namespace, in the way that the XR's spec
// selects, and copies its description to the status.
func describeClass(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := respond.To(req)
	respond.TTL(rsp, time.Hour) // only a watch event may trigger a reconcile
	namespace := functions.XR(req).Namespace
	spec, _ := respond.Observed(req)["spec"].(map[string]any)
	selector := respond.Selector{APIVersion: "scheduling.k8s.io/v1", Kind: "PriorityClass", Namespace: namespace, Name: namespace}
	if spec["by"] == "labels" {
		selector.Name, selector.Labels = "", map[string]string{"test": namespace}
	}
	found, _ := respond.Required(req, "class")
	switch spec["source"] {
	case "resources":
		respond.Require(rsp, "class", selector)
	case "extra":
		respond.RequireExtra(rsp, "class", selector)
		found, _ = respond.RequiredExtra(req, "class")
	}
	description := "none"
	if len(found) > 0 {
		description = fmt.Sprint(found[0]["description"])
	}
	respond.Status(rsp, map[string]any{"value": description})
	return rsp, nil
}

func TestW12NamespaceOfClusterScopedRequirementIsIgnored(t *testing.T) {
	env := newEnv(t)
	env.ExpectForbidden("priorityclasses") // the grant is aggregated asynchronously
	env.Grant(rbacv1.PolicyRule{APIGroups: []string{schedulingv1.GroupName}, Resources: []string{"priorityclasses"}, Verbs: []string{"get", "list", "watch"}})
	env.StartOperator()
	env.ServeFunction("describe", describeClass)
	kind := env.SharedKind(framework.Sample)
	class := &schedulingv1.PriorityClass{
		ObjectMeta:  metav1.ObjectMeta{Name: env.Namespace, Labels: map[string]string{"test": env.Namespace}},
		Description: "created",
	}

	xrs := map[string]*unstructured.Unstructured{}
	for by, selector := range map[string]v1.RequiredResourceSelector{"name": {Name: &env.Namespace}, "labels": {MatchLabels: class.Labels}} {
		selector.RequirementName, selector.Namespace = "class", &env.Namespace
		selector.APIVersion, selector.Kind = "scheduling.k8s.io/v1", "PriorityClass"
		for _, source := range []string{"resources", "extra", "bootstrap"} {
			name, s := source+"-"+by, framework.Step("describe", nil)
			if source == "bootstrap" {
				s.Requirements = &v1.FunctionRequirements{RequiredResources: []v1.RequiredResourceSelector{selector}}
			}
			spec := framework.ComposedBy(env.AddComposition(kind, name, s))
			spec["source"], spec["by"] = source, by
			xrs[name] = env.CreateXR(kind, name, spec)
		}
	}
	expect := func(want string) {
		t.Helper()
		for name, xr := range xrs {
			env.Eventually(name+" to show "+want, env.HasField(xr, want, "status", "value"))
		}
	}
	expect("none")
	env.Create(class)
	expect("created")
	framework.Update(env.Env, class, func(c *schedulingv1.PriorityClass) { c.Description = "updated" })
	expect("updated")

	env.Create(&watchv1alpha1.WatchPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: env.Namespace},
		Spec: watchv1alpha1.WatchPolicySpec{
			Kinds:          []watchv1alpha1.KindSelector{{Group: schedulingv1.GroupName, Kind: "PriorityClass"}},
			RequirableFrom: watchv1alpha1.RequirableFromSameNamespace,
		},
	})
	for _, name := range []string{"resources-name", "resources-labels", "extra-name", "extra-labels"} {
		env.WaitSyncError(xrs[name], "requirableFrom")
		delete(xrs, name)
	}
	env.Delete(class)
	expect("none") // the policy does not apply to bootstrap requirements
}
