// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// ownedMeta returns metadata whose UID is the name. owner is a package.
func ownedMeta(name, ownerKind, owner string) metav1.ObjectMeta {
	m := metav1.ObjectMeta{Name: name, UID: types.UID(name)}
	if owner != "" {
		m.OwnerReferences = []metav1.OwnerReference{{
			APIVersion: pkgv1.GroupVersion.String(), Kind: ownerKind, Name: owner, UID: types.UID(owner), Controller: ptr.To(true),
		}}
	}
	return m
}

func terminatingMeta(m metav1.ObjectMeta, finalizer string) metav1.ObjectMeta {
	m.DeletionTimestamp, m.Finalizers = ptr.To(metav1.Now()), []string{finalizer}
	return m
}

// reviewImpact reviews a deletion. The cache has an XRD of Configuration "base". Its one XR uses
// Composition "aws" of Configuration "extra".
func reviewImpact(t *testing.T, kind, name string, live ...client.Object) admission.Response {
	t.Helper()
	scheme := runtime.NewScheme()
	raw, err := json.Marshal(&metav1.PartialObjectMetadata{ObjectMeta: ownedMeta(name, "", "")})
	if err := errors.Join(err, v1.AddToScheme(scheme), pkgv1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	composition := map[string]any{"compositionRef": map[string]any{"name": "aws"}}
	h := &impactHandler{
		client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(
			&v1.CompositeResourceDefinition{ObjectMeta: ownedMeta("apps", pkgv1.KindConfiguration, "base")},
			&v1.Composition{ObjectMeta: ownedMeta("aws", pkgv1.KindConfiguration, "extra")},
		).Build(),
		live: fake.NewClientBuilder().WithScheme(scheme).WithObjects(live...).Build(),
		xrs: func(string) []*unstructured.Unstructured {
			return []*unstructured.Unstructured{{Object: map[string]any{"spec": composition}}} // the default scope is LegacyCluster
		},
	}
	var req admission.Request
	req.Kind.Kind, req.OldObject.Raw = kind, raw
	return h.Handle(t.Context(), req)
}

func TestDependenciesAreKeptBeforeTheCacheSeesTheXRDsDeletion(t *testing.T) {
	packaged, base := ownedMeta("apps", pkgv1.KindConfiguration, "base"), ownedMeta("base", "", "")
	cascading := *packaged.DeepCopy()
	cascading.Annotations = map[string]string{v1.AnnotationCascadeDeletion: "true"}
	for name, tc := range map[string]struct {
		xrd, configuration metav1.ObjectMeta
		denied             bool
	}{
		"Installed":                {xrd: packaged, configuration: base},
		"NotPackaged":              {xrd: ownedMeta("apps", "", "")},
		"XRDDeleted":               {xrd: terminatingMeta(packaged, "example.org/held"), configuration: base, denied: true},
		"ConfigurationGone":        {xrd: packaged, denied: true},
		"ConfigurationTerminating": {xrd: packaged, configuration: terminatingMeta(base, metav1.FinalizerDeleteDependents), denied: true},
		"ConfigurationOrphaning":   {xrd: packaged, configuration: terminatingMeta(base, metav1.FinalizerOrphanDependents)},
		"Cascading":                {xrd: cascading},
	} {
		t.Run(name, func(t *testing.T) {
			review := func(kind, name string) admission.Response {
				live := []client.Object{&v1.CompositeResourceDefinition{ObjectMeta: tc.xrd}}
				if tc.configuration.Name != "" {
					live = append(live, &pkgv1.Configuration{ObjectMeta: tc.configuration})
				}
				return reviewImpact(t, kind, name, live...)
			}
			if got := review(v1.KindComposition, "aws"); got.Allowed == tc.denied {
				t.Errorf("the deletion of the Composition is allowed: %t; %v", got.Allowed, got.Result)
			}
			if got := review(v1.KindComposition, "unused"); !got.Allowed {
				t.Errorf("the deletion of an unused Composition is denied: %v", got.Result)
			}
		})
	}
}

func TestDeletingAConfigurationWarnsAboutItsXRs(t *testing.T) {
	for name, want := range map[string][]string{
		"base":   {"Configuration base: in use by 1 XR, whose XRD will remain until they are deleted"},
		"extra":  {"Configuration extra: in use by 1 XR, which cannot be reconciled without its Compositions"},
		"unused": nil,
	} {
		if got := reviewImpact(t, pkgv1.KindConfiguration, name); !got.Allowed || !slices.Equal(got.Warnings, want) {
			t.Errorf("%s: allowed is %t with the warnings %q, want %q", name, got.Allowed, got.Warnings, want)
		}
	}
}
