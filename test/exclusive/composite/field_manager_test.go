// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// Fields that Crossplane applied under a different field manager must be removed once they are no
// longer desired.
func TestUndesiredFieldsOfPreviousManagerAreRemoved(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "relay", framework.RelayFunction)
	xr := env.CreateXR(kind, "xr", nil)
	env.WaitReady(xr)

	composed := env.Object(framework.GadgetKind, "xr-a")
	was := &unstructured.Unstructured{Object: framework.Gadget("xr-a", map[string]any{"size": "small", "color": "red"})}
	was.SetNamespace(env.Namespace)
	env.Must(env.Client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(was),
		client.FieldOwner(v1.DefaultGroup.OwnerComposed("another"))))
	env.Eventually("the composed resource's field to be removed", env.HasField(composed, nil, "spec", "color"))
	if size := env.Field(composed, "spec", "size"); size != "small" {
		t.Errorf("size is %v, want small", size)
	}

	was = env.Object(kind, "xr")
	env.Must(unstructured.SetNestedField(was.Object, "old", "status", "reading"))
	env.Must(env.Client.Status().Apply(t.Context(), client.ApplyConfigurationFromUnstructured(was),
		client.FieldOwner(v1.BesideGroup.OwnerComposite())))
	env.Eventually("the XR's status field to be removed", env.HasField(xr, nil, "status", "reading"))

	for _, obj := range []client.Object{composed, xr} {
		for _, entry := range env.Get(obj).GetManagedFields() {
			if entry.Manager == v1.DefaultGroup.OwnerComposed("another") || entry.Manager == v1.BesideGroup.OwnerComposite() {
				t.Errorf("%s still has fields of %s", obj.GetName(), entry.Manager)
			}
		}
	}
}
