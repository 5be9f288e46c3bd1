// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	obj := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &obj.Object); err != nil {
		t.Fatal(err)
	}
	return obj
}

func TestRedaction(t *testing.T) {
	for name, tc := range map[string]struct{ before, after, wantBefore, wantAfter string }{
		"Secret": {
			`{kind: Secret, data: {same: YQ==, changed: YQ==}, metadata: {name: s, annotations: {copy: a}}}`,
			`{kind: Secret, data: {same: YQ==, changed: Yg==}}`,
			`{kind: Secret, data: {same: "[redacted]", changed: "[redacted: old value]"}, metadata: {name: s, annotations: {copy: "[redacted]"}}}`,
			`{kind: Secret, data: {same: "[redacted]", changed: "[redacted: new value]"}}`,
		},
		"embedded Secret": {
			`null`, `{items: [{apiVersion: v1, kind: Secret, stringData: {pin: 12}}]}`,
			`null`, `{items: [{apiVersion: v1, kind: Secret, stringData: {pin: "[redacted]"}}]}`,
		},
		"copied value": {
			`{url: "db://previous@host", size: small}`, `{url: "db://hunter2@host", size: large, encoded: aHVudGVyMg==}`,
			`{url: "[redacted: old value]", size: small}`, `{url: "[redacted: new value]", size: large, encoded: "[redacted]"}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := &Redactor{}
			r.Add(Values(parse(t, `{apiVersion: v1, kind: Secret, data: {password: aHVudGVyMg==}}`).Object)...)
			before, after := r.Diff(parse(t, tc.before).Object, parse(t, tc.after).Object)
			if diff := cmp.Diff(parse(t, tc.wantBefore).Object, before) + cmp.Diff(parse(t, tc.wantAfter).Object, after); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestRedactionOfEscapedValues(t *testing.T) {
	r := &Redactor{}
	r.Add(Values(parse(t, `{apiVersion: v1, kind: Secret, data: {password: YSZiImMKZA==}}`).Object)...)
	for _, escaped := range []string{`a&b\"c\nd`, `a\u0026b\"c\nd`, `a%26b%22c%0Ad`} {
		if got := r.Text(escaped); got != Marker {
			t.Errorf("got %s, want %s", got, Marker)
		}
	}
}
