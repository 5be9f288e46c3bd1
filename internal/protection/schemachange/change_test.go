// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package schemachange

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

const (
	onlyA     = `{properties: {a: {}}}`
	both      = `{properties: {a: {}, b: {}}}`
	defaulted = `{properties: {a: {}, b: {default: 2}}}`
	open      = `{x-kubernetes-preserve-unknown-fields: true}`
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// definition has one version for each schema of spec, which are separated by "|". The last is stored.
func definition(t *testing.T, schemas string) *v1.CompositeResourceDefinition {
	t.Helper()
	xrd := sample.XRD(v1.ScopeNamespaced, "{}")
	xrd.Spec.Versions = nil
	for i, spec := range strings.Split(schemas, "|") {
		raw, err := yaml.YAMLToJSON([]byte("properties: {spec: " + spec + "}"))
		must(t, err)
		version := v1.CompositeResourceDefinitionVersion{
			Name: fmt.Sprint("v", i+1), Served: true, Referenceable: i == strings.Count(schemas, "|"), Schema: &v1.CompositeResourceValidation{},
		}
		version.Schema.OpenAPIV3Schema.Raw = raw
		xrd.Spec.Versions = append(xrd.Spec.Versions, version)
	}
	return xrd
}

func TestErased(t *testing.T) {
	under := func(keyword, schema string) string {
		return fmt.Sprintf(`{properties: {x: {%s: %s}}}`, keyword, schema)
	}
	for name, tc := range map[string]struct {
		from, to, spec, allow, want string
		converts, unread            bool
	}{
		"added field":               {from: onlyA, to: both, unread: true},
		"changed default":           {from: onlyA, to: `{properties: {a: {default: 1}}}`, unread: true},
		"unused field":              {from: both, to: onlyA, spec: `{a: 1, b: null}`},
		"used field":                {from: both, to: onlyA, spec: `{b: false}`, want: "spec.b"},
		"default":                   {from: defaulted, to: onlyA},
		"other than the default":    {from: defaulted, to: onlyA, spec: `{b: 3}`, want: "spec.b"},
		"defaults in a list":        {from: under("items", defaulted), to: under("items", onlyA), spec: `{x: [{b: 2}, {b: 2}]}`},
		"one default in a list":     {from: under("items", defaulted), to: under("items", onlyA), spec: `{x: [{b: 2}, {b: 3}]}`, want: "spec.x[*].b"},
		"default list":              {from: under("default", "[1, 2]"), to: onlyA, spec: `{x: [1, 2]}`},
		"part of a default list":    {from: under("default", "[1, 2]"), to: onlyA, spec: `{x: [1]}`, want: "spec.x"},
		"nested defaults":           {from: under("default: {}, properties", "{b: {default: 2}}"), to: onlyA, spec: `{x: {b: 2}}`},
		"parent without a default":  {from: under("properties", "{b: {default: 2}}"), to: onlyA, spec: `{x: {b: 2}}`, want: "spec.x"},
		"default of a map value":    {from: under("additionalProperties", "{default: 2}"), to: under("properties", "{a: {}}"), spec: `{x: {b: 2}}`, want: "spec.x[*]"},
		"in a list":                 {from: under("items", both), to: under("items", onlyA), spec: `{x: [{b: 1}, {b: 2}]}`, want: "spec.x[*].b"},
		"map key":                   {from: under("additionalProperties", "{}"), to: under("properties", "{a: {}}"), spec: `{x: {a: 1, b: 2}}`, want: "spec.x[*]"},
		"undeclared field":          {from: open, to: onlyA, want: "spec.b"},
		"undeclared with odd name":  {from: open, to: onlyA, spec: `{"b, c": 1}`, want: "spec[*]"},
		"all undeclared allowed":    {from: open, to: onlyA, allow: "spec[*]"},
		"declared in an open spec":  {from: open, to: `{x-kubernetes-preserve-unknown-fields: true, properties: {x: {}}}`, spec: `{x: {b: 1}}`, want: "spec.x.b"},
		"other paths allowed":       {from: both, to: `{}`, allow: "spec, spec[*], spec.a, spec.bb", want: "spec.b"},
		"new storage version":       {from: both, to: both + "|" + onlyA, want: "spec.b"},
		"converted storage version": {from: both, to: both + "|" + onlyA, converts: true, unread: true},
		"other served version":      {from: both + "|" + both, to: onlyA + "|" + both, want: "spec.b"},
		"version that lacked it":    {from: onlyA + "|" + both, to: onlyA + "|" + both, unread: true},
	} {
		t.Run(name, func(t *testing.T) {
			xrd, obj := definition(t, tc.to), &unstructured.Unstructured{}
			xrd.Annotations = map[string]string{v1.AnnotationAllowErasure: tc.allow}
			if tc.converts {
				xrd.Spec.Conversion = &extv1.CustomResourceConversion{Strategy: extv1.WebhookConverter}
			}
			present, err := xcrd.ForComposite(definition(t, tc.from))
			must(t, err)
			present.OwnerReferences = []metav1.OwnerReference{{UID: xrd.UID, Controller: new(true)}}
			change, err := Compare(xcrd.CompositeKind(xrd), present)
			must(t, err)
			must(t, yaml.Unmarshal([]byte("spec: "+cmp.Or(tc.spec, `{a: 1, b: 2}`)), &obj.Object))
			unread := true
			erased, err := Erased(t.Context(), func(_ context.Context, _ xcrd.Kind, _ string, visit func(*unstructured.Unstructured)) error {
				unread = false
				visit(obj)
				return nil
			}, []Change{change})
			must(t, err)
			if got := strings.TrimSuffix(describe(erased.Refused, "from"), " from 1 XR"); got != tc.want || unread != tc.unread {
				t.Errorf("got %q and unread=%t, want %q and %t", got, unread, tc.want, tc.unread)
			}
		})
	}
}

func TestUnreadableObjectsNeedTheAnnotation(t *testing.T) {
	const nested = `{properties: {a: {items: ` + both + `}, b: {}}}`
	for name, tc := range map[string]struct {
		served      bool
		allow, want string
	}{
		"unserved version":          {want: "may erase spec.a[*].b, spec.b in a version that is not served"},
		"unserved version, allowed": {allow: "spec.a[*].b,spec.b"},
		"dead webhook":              {served: true, allow: "spec.b", want: "add spec.a[*].b to the XRD's annotation"},
		"dead webhook, allowed":     {served: true, allow: "spec.a[*].b,spec.b"},
	} {
		t.Run(name, func(t *testing.T) {
			xrd := definition(t, nested+`|{properties: {a: {items: `+onlyA+`}}}`)
			xrd.Annotations, xrd.Spec.Versions[0].Served = map[string]string{v1.AnnotationAllowErasure: tc.allow}, tc.served
			present, err := xcrd.ForComposite(xrd)
			must(t, err)
			present.OwnerReferences = []metav1.OwnerReference{{UID: xrd.UID, Controller: new(true)}}
			present.Spec.Conversion = &extv1.CustomResourceConversion{Strategy: extv1.WebhookConverter}
			present.Status.StoredVersions = []string{"v1", "v2"}
			change, err := Compare(xcrd.CompositeKind(xrd), present)
			must(t, err)
			erased, err := Erased(t.Context(), func(context.Context, xcrd.Kind, string, func(*unstructured.Unstructured)) error {
				return errors.New("conversion failed")
			}, []Change{change})
			if got := fmt.Sprint(erased.Refusal(), err); change.NeedsCheck() != (tc.want != "") || !strings.Contains(got, tc.want) {
				t.Errorf("got %q and NeedsCheck=%t, want %q", got, change.NeedsCheck(), tc.want)
			}
		})
	}
}
