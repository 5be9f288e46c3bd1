// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	schemaRefPrefix = "#/components/schemas/"
	extensionKinds  = "x-kubernetes-group-version-kind"
)

// openAPI is the subset of an OpenAPI document that contains the schemas.
type openAPI struct {
	Components struct {
		Schemas map[string]map[string]any `json:"schemas"`
	} `json:"components"`
}

// resolveKind returns the schema of a kind from an OpenAPI v3 document, with
// references resolved; nil if the document doesn't have the kind.
//
// The API server's resolver.PopulateRefs is not used, because it drops the description and the
// default of every field that is a reference.
func resolveKind(document []byte, subject schema.GroupVersionKind) (map[string]any, error) {
	doc := &openAPI{}
	if err := json.Unmarshal(document, doc); err != nil {
		return nil, fmt.Errorf("cannot decode the OpenAPI document: %w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(doc.Components.Schemas)) {
		if describes(doc.Components.Schemas[name], subject) {
			return doc.target(name, map[string]bool{}), nil
		}
	}
	return nil, nil
}

func describes(s map[string]any, subject schema.GroupVersionKind) bool {
	kinds, _ := s[extensionKinds].([]any)
	for _, entry := range kinds {
		kind, _ := entry.(map[string]any)
		if kind["group"] == subject.Group && kind["version"] == subject.Version && kind["kind"] == subject.Kind {
			return true
		}
	}
	return false
}

// target resolves the named schema. visiting holds its ancestors; a recursive reference is reduced
// to its type and description.
func (d *openAPI) target(name string, visiting map[string]bool) map[string]any {
	s := d.Components.Schemas[name]
	if visiting[name] {
		cut := map[string]any{}
		for _, key := range []string{"description", "type"} {
			if value, ok := s[key]; ok {
				cut[key] = value
			}
		}
		return cut
	}
	visiting[name] = true
	defer delete(visiting, name)
	return d.resolveMap(s, visiting)
}

func (d *openAPI) resolve(value any, visiting map[string]bool) any {
	switch value := value.(type) {
	case map[string]any:
		return d.resolveMap(value, visiting)
	case []any:
		items := make([]any, len(value))
		for i, item := range value {
			items[i] = d.resolve(item, visiting)
		}
		return items
	default:
		return value
	}
}

func (d *openAPI) resolveMap(s map[string]any, visiting map[string]bool) map[string]any {
	out := make(map[string]any, len(s))
	name, wrapper, isRef := reference(s)
	if isRef {
		maps.Copy(out, d.target(name, visiting))
	}
	for key, value := range s {
		if key != wrapper {
			out[key] = d.resolve(value, visiting)
		}
	}
	return out
}

// reference returns the schema that s refers to, and the key that holds the reference. A $ref
// cannot have siblings, so one with a description or default is wrapped in allOf.
func reference(s map[string]any) (name, key string, ok bool) {
	if ref, isString := s["$ref"].(string); isString {
		return schemaName(ref), "$ref", true
	}
	if all, _ := s["allOf"].([]any); len(all) == 1 {
		only, _ := all[0].(map[string]any)
		if ref, isString := only["$ref"].(string); isString && len(only) == 1 {
			return schemaName(ref), "allOf", true
		}
	}
	return "", "", false
}

// schemaName undoes the escapes of a JSON pointer.
func schemaName(ref string) string {
	return strings.NewReplacer("~1", "/", "~0", "~").Replace(strings.TrimPrefix(ref, schemaRefPrefix))
}
