// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package safeguards

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestR8ReferenceToAnotherXRsOrphanStopsTheXR(t *testing.T) {
	env := newDeletionEnv(t, func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		observed, _ := respond.ObservedComposed(req, "0")
		if name, _, _ := unstructured.NestedString(observed, "metadata", "name"); name == "victim-0" && functions.XR(req).Name != "victim" {
			t.Errorf("XR %s observed the orphan", functions.XR(req))
		}
		return composeParts(req)
	})
	victim := env.CreateXR(env.kind, "victim", map[string]any{"parts": int64(1)})
	env.WaitReady(victim)
	env.patch(victim, `{"metadata":{"annotations":{%q:"true"}}}`, v1.AnnotationPaused)
	env.WaitCondition(victim, "Synced", "False", "ReconcilePaused")
	defer env.patch(victim, `{"metadata":{"annotations":null}}`)
	orphan := env.ConfigMap("victim-0", nil, nil)
	env.patch(orphan, `{"metadata":{"ownerReferences":null}}`)

	for name, labels := range map[string]map[string]string{"plain": nil, "copied-label": {v1.LabelComposite: "victim"}} {
		xr := env.Object(env.kind, name)
		xr.SetLabels(labels)
		xr.Object["spec"] = map[string]any{"parts": int64(1), "crossplane": map[string]any{
			"resourceRefs": []any{map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "name": orphan.Name}},
		}}
		env.Create(xr)
		env.WaitSyncError(xr, orphan.Name, v1.AnnotationApproveRestore)
		if env.Get(orphan).GetResourceVersion() != orphan.ResourceVersion {
			t.Fatalf("XR %s changed the orphan: %v", name, env.Get(orphan))
		}
	}
}

func TestR8AdoptionByName(t *testing.T) {
	env := newDeletionEnv(t, composeParts)
	first, second := env.ConfigMap("first-0", nil, nil), env.ConfigMap("second-0", nil, nil)
	env.Create(first)
	env.Create(second)

	t.Log("By default, the object is adopted with a warning")
	env.WaitReady(env.CreateXR(env.kind, "first", map[string]any{"parts": int64(1)}))
	env.waitEvents(1, "ResourceAdopted", "Warning: Adopted the existing v1 ConfigMap")
	env.Eventually("the adoption", env.HasField(first, "one", "data", "value"))

	t.Log("The flag fails only the resource whose name is taken")
	env.options = append(env.options, func(o *app.Options, _ *rest.Config) { o.ForbidAdoption = true })
	env.restart()
	xr := env.CreateXR(env.kind, "second", map[string]any{"parts": int64(2)})
	env.WaitSyncError(xr, "second-0", "--forbid-adoption")
	env.Eventually("the other resource", env.HasField(env.ConfigMap("second-1", nil, nil), "one", "data", "value"))
	env.reconcile(xr)
	if env.Get(second).GetResourceVersion() != second.ResourceVersion {
		t.Errorf("the existing object changed: %v", env.Get(second))
	}

	t.Log("A label with the XR's UID allows the adoption")
	env.patch(second, `{"metadata":{"labels":{%q:%q}}}`, v1.LabelComposite, xr.GetUID())
	env.WaitReady(xr)
}
