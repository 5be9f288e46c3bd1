// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package prune

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

func TestReferenceMayName(t *testing.T) {
	t.Parallel()
	key := xr.ObjectID{Kind: "Key", Namespace: "a", Name: "old"}
	for spec, want := range map[string]bool{
		"forProvider: {keyRef: {name: old}}":                       true,
		"forProvider: {rule: [{keyRefs: [{name: old}]}]}":          true,
		"forProvider: {}, initProvider: {keyRef: {name: old}}":     true,
		"forProvider: {keyRef: {name: new}}":                       false,
		"forProvider: {keyRef: {namespace: b, name: old}}":         false,
		"forProvider: {key: {name: old}}":                          false,
		"forProvider: {passwordSecretRef: {name: old}}":            false,
		"forProvider: {}, providerConfigRef: {name: old}":          false,
		"forProvider: {}, writeConnectionSecretToRef: {name: old}": false,
	} {
		mr, got := &unstructured.Unstructured{}, false
		if err := yaml.Unmarshal([]byte("{kind: Bucket, metadata: {namespace: a}, spec: {"+spec+"}}"), &mr.Object); err != nil {
			t.Fatal(err)
		}
		for _, ref := range referencesOf(mr) {
			got = got || ref.mayName(mr, key)
		}
		if got != want {
			t.Errorf("%s: got %t, want %t", spec, got, want)
		}
	}
}
