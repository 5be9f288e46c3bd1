// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

func withSpec(t *testing.T, spec string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte("spec: {"+spec+"}"), &u.Object); err != nil {
		t.Fatal(err)
	}
	return u
}

func TestEmptyReferencesAreNotAppliedToXRsOrClaims(t *testing.T) {
	const (
		empty = `compositionRef: {name: ""}, resourceRefs: [], size: ""`
		named = `compositionRef: {name: a}, compositionRevisionSelector: {matchLabels: {}}`
	)
	for name, tc := range map[string]struct{ finalizer, desired, live, want string }{
		"XR":        {v1.FinalizerComposite, "crossplane: {" + empty + "}", "", `crossplane: {size: ""}`},
		"LegacyXR":  {v1.FinalizerComposite, empty, "compositionRef: {name: a}", `size: ""`},
		"Named":     {v1.FinalizerComposite, named, "compositionRef: {name: b}", named},
		"OtherKind": {"example.org/other", empty, "compositionRef: {name: a}", empty},
		"Partial": {
			v1.FinalizerClaim, `resourceRef: {apiVersion: v1, kind: X, name: ""}`, "resourceRef: {apiVersion: v2, kind: X, name: x}",
			"resourceRef: {apiVersion: v1, kind: X, name: x}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			desired, live := withSpec(t, tc.desired), withSpec(t, tc.live)
			live.SetFinalizers([]string{tc.finalizer})
			if diff := cmp.Diff(withSpec(t, tc.want), WithoutEmptyReferences(desired, live, "parent")); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(withSpec(t, tc.desired), desired); diff != "" {
				t.Errorf("the argument was modified:\n%s", diff)
			}
		})
	}
}

func TestEmptyPartsOfTheConnectionSecretAreUnset(t *testing.T) {
	for name, tc := range map[string]struct {
		ref, compositionNamespace string
		want                      types.NamespacedName
	}{
		"Both":                {`name: "", namespace: ""`, "default", types.NamespacedName{Namespace: "default", Name: "uid"}},
		"Name":                {`name: "", namespace: team`, "default", types.NamespacedName{Namespace: "team", Name: "uid"}},
		"Namespace":           {`name: login, namespace: ""`, "default", types.NamespacedName{Namespace: "default", Name: "login"}},
		"NameWithoutADefault": {`name: "", namespace: team`, "", types.NamespacedName{}},
	} {
		x := New(withSpec(t, "writeConnectionSecretToRef: {"+tc.ref+"}"), true)
		x.SetUID("uid")
		x.DefaultConnectionSecretRef(tc.compositionNamespace)
		if got := x.ConnectionSecretRef(); got != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

// Omitting a reference that the manager has applied would remove it from the object.
func TestEmptyReferenceKeepsTheAppliedValue(t *testing.T) {
	live := withSpec(t, "compositionRef: {name: a}, compositionRevisionRef: {name: a-1}")
	live.Object["metadata"] = map[string]any{"finalizers": []any{v1.FinalizerComposite}, "managedFields": []any{map[string]any{
		"manager": "parent", "operation": "Apply",
		"fieldsV1": map[string]any{"f:spec": map[string]any{"f:compositionRef": map[string]any{"f:name": map[string]any{}}}},
	}}}
	desired := withSpec(t, `compositionRef: {name: ""}, compositionRevisionRef: {name: ""}`)
	if diff := cmp.Diff(withSpec(t, "compositionRef: {name: a}"), WithoutEmptyReferences(desired, live, "parent")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
