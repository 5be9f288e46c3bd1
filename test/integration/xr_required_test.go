// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestRequiredResourceUpdateTriggersReconcile(t *testing.T) {
	env, _ := scenario.NewApp(t, "reader", framework.ReaderFunction)
	cm := env.ConfigMap("settings", nil, map[string]string{"value": "one"})
	env.Create(cm)
	xr := env.CreateXR(framework.AppKind, "xr", map[string]any{"settings": "settings"})
	env.WaitReady(xr)
	env.Eventually("the first value", env.HasField(xr, "one", "status", "value"))

	framework.Update(env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "two" })
	env.Eventually("the change's effect", env.HasField(xr, "two", "status", "value"))
}

// Every change to a required resource enqueues the XR that requires it, and no other XR.
func TestLabelSelectorTracksResourceChanges(t *testing.T) {
	env, server := scenario.NewApp(t, "reader", scenario.WithLongTTL(framework.ReaderFunction))
	color := env.Namespace + "-blue" // labels match in every namespace, and tests share the cluster
	xr := env.CreateXR(framework.AppKind, "xr", map[string]any{"color": color})
	unrelated := env.CreateXR(framework.AppKind, "unrelated", map[string]any{"color": env.Namespace + "-red"})
	env.WaitReady(xr, unrelated)
	env.Settle()
	before := server.Calls(client.ObjectKeyFromObject(unrelated))

	cm := env.ConfigMap("one", map[string]string{"color": color}, map[string]string{"value": "1"})
	id := env.Namespace + "/one="
	env.Create(cm)
	env.Eventually("the creation's effect", env.HasField(xr, id+"1", "status", "colored"))
	framework.Update(env, cm, func(c *corev1.ConfigMap) { c.Data["value"] = "2" })
	env.Eventually("the change's effect", env.HasField(xr, id+"2", "status", "colored"))
	framework.Update(env, cm, func(c *corev1.ConfigMap) { c.Labels["color"] = "grey" })
	env.Eventually("the effect of a label that no longer matches", env.HasField(xr, "", "status", "colored"))
	framework.Update(env, cm, func(c *corev1.ConfigMap) { c.Labels["color"] = color })
	env.Eventually("the effect of a label that matches again", env.HasField(xr, id+"2", "status", "colored"))
	env.Must(env.Client.Delete(t.Context(), cm))
	env.Eventually("the deletion's effect", env.HasField(xr, "", "status", "colored"))

	env.Settle()
	if after := server.Calls(client.ObjectKeyFromObject(unrelated)); after != before {
		t.Errorf("the unrelated XR's function was called %d times", after-before)
	}
}

// A stable order keeps the request identical while the resources are unchanged.
func TestRequiredResourcesAreSorted(t *testing.T) {
	env, server := scenario.NewApp(t, "reader", scenario.WithLongTTL(framework.ReaderFunction))
	other := framework.New(t)
	color := env.Namespace
	for _, i := range []int{3, 9, 1, 7, 5, 0, 8, 2, 6, 4} {
		for _, in := range []*framework.Env{other, env} {
			env.Must(env.Client.Create(t.Context(), in.ConfigMap(fmt.Sprintf("cm-%d", i), map[string]string{"color": color}, map[string]string{"value": "x"})))
		}
	}
	xr := env.CreateXR(framework.AppKind, "xr", map[string]any{"color": color})
	env.WaitReady(xr)
	env.Settle(other.Namespace)
	got := strings.Split(fmt.Sprint(env.Field(xr, "status", "colored")), ",")
	if len(got) != 20 || !slices.IsSorted(got) {
		t.Errorf("got %d objects, sorted %v: %v", len(got), slices.IsSorted(got), got)
	}

	// Requested reconciles must send the resources in the same order.
	server.Reset()
	for range 3 {
		env.Reconcile(xr)
	}
	env.Settle()
	requests := server.Requests(client.ObjectKeyFromObject(xr))
	if len(requests) < 3 {
		t.Fatalf("got %d requests, want at least one for each requested reconcile", len(requests))
	}
	first, _ := respond.Required(requests[0], "colored")
	for _, r := range requests[1:] {
		if again, _ := respond.Required(r, "colored"); !slices.Equal(framework.NamedValues(first), framework.NamedValues(again)) {
			t.Errorf("the order changed from\n%v to\n%v", framework.NamedValues(first), framework.NamedValues(again))
		}
	}
}

func TestMissingRequiredResourceHasEmptyEntry(t *testing.T) {
	env, server := scenario.NewApp(t, "reader", scenario.WithLongTTL(framework.ReaderFunction))
	// Start the watch first, because a reconcile that stops waiting for it is repeated.
	warm := framework.ComposedBy(env.AddComposition(framework.AppKind, "warm", framework.Step("reader", nil)))
	warm["settings"] = "other"
	env.WaitReady(env.CreateXR(framework.AppKind, "warm", warm))
	xr := env.CreateXR(framework.AppKind, "xr", map[string]any{"settings": "absent"})
	env.WaitReady(xr)

	requests := server.Requests(client.ObjectKeyFromObject(xr))
	if _, requested := respond.Required(requests[0], "settings"); requested {
		t.Error("the first request has an entry for a resource that was not required yet")
	}
	found, requested := respond.Required(requests[1], "settings")
	if !requested || len(found) != 0 {
		t.Errorf("the second request has %d objects (entry present: %v), want an empty entry", len(found), requested)
	}

	env.Create(env.ConfigMap("absent", nil, map[string]string{"value": "present"}))
	env.Eventually("the creation's effect", env.HasField(xr, "present", "status", "value"))
}

func TestRequirementsAreNotStoredInXR(t *testing.T) {
	label.Mark(t, label.Safety)
	env, _ := scenario.NewApp(t, "secretive", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "needle-requirement", framework.ConfigMapSelector(functions.XR(req).Namespace, "needle-object"))
		respond.Ready(rsp, fnv1.Ready_READY_TRUE)
		return rsp, nil
	})
	env.Create(env.ConfigMap("needle-object", nil, map[string]string{"value": "needle-value"}))
	xr := env.CreateXR(framework.AppKind, "xr", nil)
	env.WaitReady(xr)

	raw, err := env.Get(xr).MarshalJSON()
	env.Must(err)
	if strings.Contains(string(raw), "needle") {
		t.Errorf("the XR contains details of a requirement: %s", raw)
	}
}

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

func TestNamespaceOfClusterScopedRequirementIsIgnored(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.ServeFunction("describe", describeClass)
	class := &schedulingv1.PriorityClass{
		Name: env.Namespace, Labels: map[string]string{"test": env.Namespace},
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
			spec := framework.ComposedBy(env.AddComposition(framework.AppKind, name, s))
			spec["source"], spec["by"] = source, by
			xrs[name] = env.CreateXR(framework.AppKind, name, spec)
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
	framework.Update(env, class, func(c *schedulingv1.PriorityClass) { c.Description = "updated" })
	expect("updated")

	env.Create(&watchv1alpha1.WatchPolicy{
		Name: env.Namespace,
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

// A step's first request is seeded with its previous requirements, in the field that the function
// used, so one call is enough.
func TestSeededStepIsCalledOnce(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		require  func(*fnv1.RunFunctionResponse, string)
		isSeeded func(*fnv1.RunFunctionRequest) bool
	}{
		"resources": {
			require: func(rsp *fnv1.RunFunctionResponse, namespace string) {
				respond.Require(rsp, "it", framework.ConfigMapSelector(namespace, "settings"))
			},
			isSeeded: func(req *fnv1.RunFunctionRequest) bool {
				found, _ := respond.Required(req, "it")
				return len(found) == 1
			},
		},
		"extra_resources": {
			require: func(rsp *fnv1.RunFunctionResponse, namespace string) {
				respond.RequireExtra(rsp, "it", framework.ConfigMapSelector(namespace, "settings"))
			},
			isSeeded: func(req *fnv1.RunFunctionRequest) bool {
				found, _ := respond.RequiredExtra(req, "it")
				_, both := respond.Required(req, "it")
				return len(found) == 1 && !both
			},
		},
		"schemas": {
			require: func(rsp *fnv1.RunFunctionResponse, _ string) {
				respond.RequireSchema(rsp, "it", framework.GadgetKind.GroupVersion().String(), framework.GadgetKind.Kind)
			},
			isSeeded: func(req *fnv1.RunFunctionRequest) bool {
				schema, _ := respond.RequiredSchema(req, "it")
				_, found, _ := unstructured.NestedMap(schema, "properties", "spec", "properties", "size")
				return found
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env, server := scenario.NewApp(t, "seeded", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				rsp := respond.To(req)
				respond.TTL(rsp, time.Hour)
				tc.require(rsp, functions.XR(req).Namespace)
				respond.Ready(rsp, fnv1.Ready_READY_TRUE)
				return rsp, nil
			})
			env.Create(env.ConfigMap("settings", nil, nil))
			xr := env.CreateXR(framework.AppKind, "xr", nil)
			env.WaitReady(xr)
			env.Settle()

			server.Reset()
			env.Reconcile(xr)
			// The acknowledgement updates the XR's status, which triggers a second reconcile.
			if calls := env.SettledCalls(server); calls > 2 {
				t.Errorf("two reconciles made %d calls, want one each", calls)
			}
			for i, req := range server.Requests(client.ObjectKeyFromObject(xr)) {
				if !tc.isSeeded(req) {
					t.Errorf("request %d was not seeded with the previous requirements", i)
				}
			}
		})
	}
}
