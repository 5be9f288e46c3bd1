// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"errors"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

func TestOnlyAGeneratedCRDIsAdopted(t *testing.T) {
	type crd = extv1.CustomResourceDefinition
	cases := map[string]struct {
		change  func(*crd)
		adopted bool
	}{
		"Restored":      {change: func(*crd) {}, adopted: true},
		"EarlierSchema": {change: func(c *crd) { c.Spec.Versions[0].Schema.OpenAPIV3Schema.Description = "earlier" }, adopted: true},
		"Owned":         {change: func(c *crd) { c.OwnerReferences = []metav1.OwnerReference{{Kind: "ProviderRevision", UID: "other"}} }},
		"OtherKind":     {change: func(c *crd) { c.Spec.Names.Kind = "Hall" }},
		"OtherScope":    {change: func(c *crd) { c.Spec.Scope = extv1.NamespaceScoped }},
		"LegacyScope":   {change: func(c *crd) { c.Spec = mustRender(t, roomXRD(v1.ScopeLegacyCluster)).Spec }},
		"NoCategory":    {change: func(c *crd) { c.Spec.Names.Categories = nil }},
		"OtherVersion": {change: func(c *crd) {
			for i := range c.Spec.Versions {
				c.Spec.Versions[i].Name += "0"
			}
		}},
		"NoCompositionFields": {change: func(c *crd) {
			for _, v := range c.Spec.Versions {
				delete(v.Schema.OpenAPIV3Schema.Properties["spec"].Properties, "crossplane")
			}
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			existing := mustRender(t, roomXRD(v1.ScopeCluster))
			existing.OwnerReferences = nil
			tc.change(existing)
			f := newFixture(t, nil, roomXRD(v1.ScopeCluster), existing)
			f.reconcile(t)
			if got := metav1.IsControlledBy(f.crd(t), f.xrd(t)); got != tc.adopted {
				t.Errorf("adopted: got %t, want %t", got, tc.adopted)
			}
		})
	}
}

// staleXRDClient returns an outdated copy of the XRD.
type staleXRDClient struct {
	client.Client

	cached *v1.CompositeResourceDefinition
}

func (c staleXRDClient) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if xrd, ok := obj.(*v1.CompositeResourceDefinition); ok {
		c.cached.DeepCopyInto(xrd)
		return nil
	}
	return c.Client.Get(ctx, key, obj, opts...)
}

func TestStaleXRDDoesNotAdoptItsOrphanedCRD(t *testing.T) {
	orphan := mustRender(t, roomXRD(v1.ScopeCluster))
	f := newFixture(t, nil, roomXRD(v1.ScopeCluster), orphan)
	f.reconcile(t)
	f.reconciler.client = staleXRDClient{Client: f.client, cached: f.xrd(t)}

	orphan = f.crd(t)
	orphan.OwnerReferences = nil
	if err := errors.Join(f.client.Delete(t.Context(), f.xrd(t)), f.client.Update(t.Context(), orphan)); err != nil {
		t.Fatal(err)
	}
	f.reconcile(t)
	if owners := f.crd(t).OwnerReferences; len(owners) > 0 {
		t.Errorf("the CRD has owners %v, want none", owners)
	}
}

func TestApplyDoesNotRestoreARemovedOwnerReference(t *testing.T) {
	f := newFixture(t, nil, mustRender(t, roomXRD(v1.ScopeCluster)))
	read, orphan := f.crd(t), f.crd(t)
	orphan.OwnerReferences = nil
	if err := f.client.Update(t.Context(), orphan); err != nil {
		t.Fatal(err)
	}
	changed := mustRender(t, roomXRD(v1.ScopeCluster))
	changed.Labels = map[string]string{"changed": "true"}
	if _, err := f.reconciler.apply(t.Context(), changed, read); !apierrors.IsConflict(err) {
		t.Errorf("got error %v, want a conflict", err)
	}
}
