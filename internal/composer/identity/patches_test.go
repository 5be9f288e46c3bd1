// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

func TestDetachedSecretIsLabeledUnlessItsNamespaceProtectsIt(t *testing.T) {
	claim := map[string]string{v1.LabelClaimNamespace: "team"}
	for name, c := range map[string]struct {
		mr   metav1.ObjectMeta
		want types.UID
	}{
		"cluster-scoped, with a claim":    {mr: metav1.ObjectMeta{UID: "mr", Labels: claim}, want: "mr"},
		"cluster-scoped, without a claim": {mr: metav1.ObjectMeta{UID: "mr"}, want: "mr"},
		"namespaced, with a claim":        {mr: metav1.ObjectMeta{UID: "mr", Namespace: "shared", Labels: claim}, want: "mr"},
		"namespaced, without a claim":     {mr: metav1.ObjectMeta{UID: "mr", Namespace: "team"}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := xr.KeptFor(&unstructured.Unstructured{Object: DetachSecretPatch(&c.mr)}); got != c.want {
				t.Errorf("the Secret is kept for %q, want %q", got, c.want)
			}
		})
	}
}

// A garbage collector's request may be on its way, and admission stops it only for a labeled Secret.
func TestDetachingRemovesNoLabelOfAKeptSecret(t *testing.T) {
	secret := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Secret"}}
	secret.SetLabels(map[string]string{xr.LabelKeptFor: "mr"})
	composed := secret.DeepCopy()
	composed.SetAnnotations(map[string]string{v1.AnnotationCompositionResourceName: "password"})
	for name, patch := range map[string]map[string]any{
		"composed, by its XR":         DetachPatch(&model.Observation{Name: "password", Object: composed}),
		"composed, by admission":      KeepPatch(composed),
		"of a resource, by its XR":    DetachSecretPatch(&metav1.ObjectMeta{UID: "mr", Namespace: "team"}),
		"of a resource, by admission": KeepPatch(secret),
	} {
		if value, isSet, _ := unstructured.NestedFieldNoCopy(patch, "metadata", "labels", xr.LabelKeptFor); isSet && value == nil {
			t.Errorf("%s: the patch removes the label", name)
		}
	}
}
