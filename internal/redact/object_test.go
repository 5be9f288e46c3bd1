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

func TestPublicTextStaysReadableAndPasswordsStayHidden(t *testing.T) {
	const template = "user: shop_admin\npassword: in-the-template\nsize: "
	r := &Redactor{}
	r.Add(Values(parse(t, `{kind: Secret, stringData: {username: shop_admin, host: orders-database.c9x.example.org, password: in-the-template,
  dsn: "db://shop_admin:Xk29fjw1@orders-database", pin: "83920174"}}`).Object)...)
	r.AddPublic("orders-database", template+"small", template+"large", parse(t, `{kind: Secret, stringData: {pin: "83920174"}}`).Object)
	for name, tc := range map[string]struct{ before, after, wantBefore, wantAfter string }{
		"a name":                 {"orders-database", "orders-database-2", "orders-database", "orders-database-2"},
		"a template's user name": {"shop_admin", "root", "shop_admin", "root"},
		"a template": {
			template + "small", template + "large",
			"user: shop_admin\npassword: [redacted]\nsize: small", "user: shop_admin\npassword: [redacted]\nsize: large",
		},
		"a template's password":         {"an-unknown-password", "in-the-template", markerOld, markerNew},
		"a value with public parts":     {"orders-database", "db://shop_admin:Xk29fjw1@orders-database", markerOld, markerNew},
		"a Secret in a public manifest": {"83920174", "83920174", Marker, Marker},
	} {
		before, after := r.Diff(map[string]any{"field": tc.before}, map[string]any{"field": tc.after})
		if before["field"] != tc.wantBefore || after["field"] != tc.wantAfter {
			t.Errorf("%s: got %q and %q, want %q and %q", name, before["field"], after["field"], tc.wantBefore, tc.wantAfter)
		}
	}
}
