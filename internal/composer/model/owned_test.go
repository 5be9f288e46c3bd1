// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const claimRef = "claimRef: {apiVersion: example.org/v1, kind: Team, namespace: shop, name: db}"

func parseObject(t *testing.T, manifest string) *unstructured.Unstructured {
	t.Helper()
	obj := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(manifest), &obj.Object); err != nil {
		t.Fatal(err)
	}
	return obj
}

func TestOnlyAClusterScopedXRHasAClaim(t *testing.T) {
	t.Parallel()
	claim := parseObject(t, "{apiVersion: example.org/v1, kind: Team, metadata: {namespace: shop, name: db}}")
	for namespace, want := range map[string]string{"": "db", "tenant": ""} {
		obj := parseObject(t, "spec: {"+claimRef+"}")
		obj.SetNamespace(namespace)
		if got := ParentRef(obj).Name; got != want {
			t.Errorf("namespace %q: got parent %q, want %q", namespace, got, want)
		}
		if _, got := xr.Of(obj).ClaimRef(); got.Name != want {
			t.Errorf("namespace %q: got claim %q, want %q", namespace, got.Name, want)
		}
		if got := Owns(claim, obj); got != (want != "") {
			t.Errorf("namespace %q: Owns returned %t", namespace, got)
		}
	}
}

func TestClaimCannotReplaceTheReferencesOfItsXR(t *testing.T) {
	t.Parallel()
	obj := parseObject(t, "spec: {"+claimRef+`, resourceRefs: [{apiVersion: v1, kind: Secret, namespace: shop, name: own}],
  crossplane: {resourceRefs: [{apiVersion: v1, kind: Secret, namespace: platform, name: forged}]}}`)
	if got := StoredRefs(obj); len(got) != 1 || got[0].Name != "own" {
		t.Errorf("got %v, want only the reference in spec.resourceRefs", got)
	}
}
