// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestRecursiveSchemaIsTruncated(t *testing.T) {
	const document = `{"components":{"schemas":{
		"a/b": {"type":"object","description":"a tree","x-kubernetes-group-version-kind":[{"group":"","version":"v1","kind":"Tree"}],
			"properties":{
				"$ref": {"type":"string"},
				"child": {"allOf":[{"$ref":"#/components/schemas/a~1b"}],"description":"a branch","default":{}},
				"leaves": {"type":"array","items":{"$ref":"#/components/schemas/leaf"}},
				"lost": {"$ref":"#/components/schemas/lost"}
			}},
		"leaf": {"properties":{"tree":{"$ref":"#/components/schemas/a~1b"}}}
	}}}`
	got, err := resolveKind([]byte(document), schema.GroupVersionKind{Version: "v1", Kind: "Tree"})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]any{
		"type": "object", "description": "a tree",
		extensionKinds: []any{map[string]any{"group": "", "version": "v1", "kind": "Tree"}},
		"properties": map[string]any{
			"$ref":   map[string]any{"type": "string"},
			"child":  map[string]any{"type": "object", "description": "a branch", "default": map[string]any{}},
			"leaves": map[string]any{"type": "array", "items": map[string]any{"properties": map[string]any{"tree": map[string]any{"type": "object", "description": "a tree"}}}},
			"lost":   map[string]any{},
		},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
