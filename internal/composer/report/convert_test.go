// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package report

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

func TestConversionLosesNoValue(t *testing.T) {
	for schemaYAML, tc := range map[string]struct{ stored, want any }{
		`{items: {type: integer}}`:                {[]any{"80", "080", "http", "null", "", nil}, []any{int64(80), "080", "http", "null", "", nil}},
		`{items: {type: number}}`:                 {[]any{"1.5", "1.10", "12345678901234567890123"}, []any{1.5, "1.10", "12345678901234567890123"}},
		`{items: {type: string}}`:                 {[]any{int64(80), true, []any{"a"}}, []any{"80", "true", []any{"a"}}},
		`{properties: {a: {type: boolean}}}`:      {map[string]any{"a": "true", "b": "true"}, map[string]any{"a": true, "b": "true"}},
		`{additionalProperties: {type: integer}}`: {map[string]any{"a": "1"}, map[string]any{"a": int64(1)}},
		`{type: object}`:                          {"a", "a"},
	} {
		schema := &extv1.JSONSchemaProps{}
		if err := yaml.Unmarshal([]byte(schemaYAML), schema); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(tc.want, converted(tc.stored, schema)); diff != "" {
			t.Errorf("with the schema %s (-want +got):\n%s", schemaYAML, diff)
		}
	}
}
