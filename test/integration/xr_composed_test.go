// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/installation"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

func TestValuePropagatesBetweenComposedResources(t *testing.T) {
	env, server := scenario.NewApp(t, "relay", scenario.WithLongTTL(framework.RelayFunction))
	xr := env.CreateXR(framework.AppKind, "xr", nil)
	env.WaitReady(xr)
	env.Settle()

	server.Reset()
	a, b := env.Object(framework.GadgetKind, "xr-a"), env.Object(framework.GadgetKind, "xr-b")
	live := env.Get(a)
	env.Must(unstructured.SetNestedField(live.Object, "blue", "status", "reading"))
	env.Must(env.Client.Status().Update(t.Context(), live))
	env.Eventually("the reading to propagate to b", env.HasField(b, "blue", "spec", "color"))
	if got := env.Field(xr, "status", "reading"); got != "blue" {
		t.Errorf("status.reading is %v, want blue", got)
	}

	// The updates of a, of the XR's status and of b each trigger at most one reconcile. The last
	// one must not write, or it would trigger a fourth.
	if calls := env.SettledCalls(server); calls > 3 {
		t.Errorf("the function was called %d times, want at most 3", calls)
	}
	version := env.Get(xr).GetResourceVersion()
	framework.Update(env, xr, func(u *unstructured.Unstructured) {
		u.SetAnnotations(map[string]string{"note": "triggers a reconcile"})
	})
	noted := env.Get(xr).GetResourceVersion()
	calls := env.SettledCalls(server)
	if after := env.Get(xr).GetResourceVersion(); after != noted {
		t.Errorf("a no-op reconcile wrote to the XR: resourceVersion %s, then %s, then %s", version, noted, after)
	}
	if calls > 4 {
		t.Errorf("the annotation triggered more than one reconcile: %d calls in total", calls)
	}
}

func TestDeletedComposedResourceIsRecreated(t *testing.T) {
	env, _ := scenario.NewApp(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(framework.AppKind, "xr", nil)
	env.WaitReady(xr)
	env.Settle()

	a := env.Get(env.Object(framework.GadgetKind, "xr-a"))
	old := a.GetUID()
	env.Must(env.Client.Delete(t.Context(), a))
	env.Eventually("the resource to be recreated", func() (bool, string) {
		uid := env.Get(a).GetUID()
		return uid != "" && uid != old, fmt.Sprint(uid)
	})
}

func TestUndesiredResourceIsDeleted(t *testing.T) {
	label.Mark(t, label.Safety)
	env, server := scenario.NewApp(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(framework.AppKind, "xr", nil)
	env.WaitReady(xr)

	server.Handle(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := framework.RelayFunction(req)
		delete(rsp.GetDesired().GetResources(), "b")
		return rsp, err
	})
	framework.Update(env, xr, func(u *unstructured.Unstructured) { u.SetAnnotations(map[string]string{"note": "now"}) })
	b := env.Object(framework.GadgetKind, "xr-b")
	env.Eventually("b to be deleted", func() (bool, string) { uid := env.Get(b).GetUID(); return uid == "", string(uid) })
	env.Eventually("b's reference to be removed", func() (bool, string) {
		refs := fmt.Sprint(env.Field(xr, "spec", "crossplane", "resourceRefs"))
		return !strings.Contains(refs, "xr-b"), refs
	})
	if env.Get(env.Object(framework.GadgetKind, "xr-a")).GetUID() == "" {
		t.Error("a was deleted although it is still desired")
	}
}

func TestDeletingXRDeletesComposedResources(t *testing.T) {
	env, _ := scenario.NewApp(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(framework.AppKind, "xr", nil)
	env.WaitReady(xr)
	env.Delete(xr)
	a := env.Object(framework.GadgetKind, "xr-a")
	env.Eventually("the composed resource to be garbage collected", func() (bool, string) { uid := env.Get(a).GetUID(); return uid == "", string(uid) })
}

func TestPausedXRIsNotReconciled(t *testing.T) {
	env, server := scenario.NewApp(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(framework.AppKind, "xr", nil)
	env.WaitReady(xr)
	framework.Update(env, xr, func(u *unstructured.Unstructured) {
		u.SetAnnotations(map[string]string{"crossplane.io/paused": "true"})
	})
	env.WaitCondition(xr, "Synced", "False", "ReconcilePaused")
	server.Reset()
	a := env.Object(framework.GadgetKind, "xr-a")
	framework.Update(env, a, func(u *unstructured.Unstructured) {
		env.Must(unstructured.SetNestedField(u.Object, "tampered", "spec", "size"))
	})
	if calls := env.SettledCalls(server); calls != 0 {
		t.Errorf("a paused XR's function was called %d times", calls)
	}
	framework.Update(env, xr, func(u *unstructured.Unstructured) { u.SetAnnotations(nil) })
	env.Eventually("the drift to be corrected", env.HasField(a, "small", "spec", "size"))
	env.WaitCondition(xr, "Synced", "True", "ReconcileSuccess")
}

// A resource that changes its kind exists twice, and functions observe the desired object.
func TestFunctionsObserveReplacement(t *testing.T) {
	label.Mark(t, label.Safety)
	env := framework.Parallel(t)
	env.ServeFunction("parts", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := framework.PartsFunction(req)
		if len(rsp.GetDesired().GetResources()) == 0 {
			respond.Desire(rsp, "0", framework.Gadget("replacement", map[string]any{"size": "small"}), fnv1.Ready_READY_TRUE)
		}
		observed, _ := respond.ObservedComposed(req, "0")
		respond.Status(rsp, map[string]any{"value": fmt.Sprint(observed["kind"])})
		return rsp, err
	})
	composition := installation.Composition(framework.AppKind, framework.Step(env.FunctionName("parts"), nil))
	composition.Name, composition.Annotations = env.Namespace, map[string]string{v1.AnnotationDeletionGracePeriod: "1h"}
	env.Create(composition)
	env.Create(env.ConfigMap("settings", nil, nil))
	spec := framework.ComposedBy(composition.Name)
	spec["parts"] = int64(1)
	xr := env.CreateXR(framework.AppKind, "xr", spec)
	env.WaitReady(xr)

	requests := env.RequestsDuring(func() {
		env.Delete(env.ConfigMap("settings", nil, nil))
		env.Eventually("the Gadget to be observed", env.HasField(xr, "Gadget", "status", "value"))
		env.Create(env.ConfigMap("settings", nil, nil))
		env.Eventually("the ConfigMap to be observed", env.HasField(xr, "ConfigMap", "status", "value"))
	})
	if slices.Contains(requests, "delete configmaps") {
		t.Errorf("the operator deleted the ConfigMap: %v", requests)
	}
}
