// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/openapi/openapitest"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/test/framework/fakefunction"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

var kindWidget = schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "Widget"}

// widgets is the definition of Widget under a name.
func widgets(name string) *unstructured.Unstructured {
	return widgetsAs(name, "Something.")
}

func widgetsAs(name, description string) *unstructured.Unstructured {
	obj := sample.Object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", name)
	obj.SetUID("uid")
	obj.SetGeneration(1)
	plural := name[:len(name)-len(".example.org")]
	obj.Object["spec"] = map[string]any{
		"group": "example.org",
		"scope": "Namespaced",
		"names": map[string]any{"kind": "Widget", "listKind": "WidgetList", "plural": plural, "singular": "widget"},
		"versions": []any{
			map[string]any{"name": "v1", "served": true, "storage": true, "schema": map[string]any{"openAPIV3Schema": map[string]any{
				"type":        "object",
				"description": description,
				"properties": map[string]any{"spec": map[string]any{
					"type":       "object",
					"properties": map[string]any{"size": map[string]any{"type": "integer", "description": "How large it is."}},
				}},
			}}},
			map[string]any{"name": "v2", "served": false, "storage": false, "schema": map[string]any{"openAPIV3Schema": map[string]any{"type": "object"}}},
		},
	}
	obj.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Established", "status": "True"}}}
	return obj
}

// requireSchema runs a step that requires the kind's schema.
func requireSchema(t *testing.T, in *cluster, kind schema.GroupVersionKind) (*fnv1.Schema, dependency.Reference) {
	t.Helper()
	apiVersion, k := kind.ToAPIVersionAndKind()
	fn := &fakeCaller{body: fakefunction.Requires(&fnv1.Requirements{Schemas: map[string]*fnv1.SchemaSelector{"s": {ApiVersion: apiVersion, Kind: k}}})}
	got, err := newRunner(t, fn).Run(t.Context(), step(in))
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Requirements) != 1 || got.Requirements[0].Subject != kind {
		t.Fatalf("got requirements %v, want one for %s", got.Requirements, kind)
	}
	return fn.requests[len(fn.requests)-1].GetRequiredSchemas()["s"], got.Requirements[0].Reference
}

// at returns the part of a schema under a path.
func at(t *testing.T, s *fnv1.Schema, path ...string) any {
	t.Helper()
	found, _, err := unstructured.NestedFieldNoCopy(s.GetOpenapiV3().AsMap(), path...)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestSchemaOfADefinedKind(t *testing.T) {
	unserved := kindWidget
	unserved.Version = "v2"
	pending := widgets("widgets.example.org")
	delete(pending.Object, "status")
	tombstone := schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "Gadget"}

	cases := map[string]struct {
		reason  string
		objects []*unstructured.Unstructured
		kind    schema.GroupVersionKind
		known   bool
		at      string // name of the definition that is required; every one if empty
	}{
		"UsualPlural": {
			reason:  "Only the kind's own definition matters.",
			objects: []*unstructured.Unstructured{widgets("widgets.example.org"), widgets("other.example.org")},
			kind:    kindWidget, known: true, at: "widgets.example.org",
		},
		"OtherPlural": {
			reason:  "A CRD is found by group and kind.",
			objects: []*unstructured.Unstructured{widgets("widgetry.example.org")},
			kind:    kindWidget, known: true, at: "widgetry.example.org",
		},
		"NotServed": {
			reason:  "The definition may serve the version one day.",
			objects: []*unstructured.Unstructured{widgets("widgets.example.org")},
			kind:    unserved, at: "widgets.example.org",
		},
		"NotEstablished": {
			reason:  "The API server doesn't serve the kind yet; its definition will change when it does.",
			objects: []*unstructured.Unstructured{pending},
			kind:    kindWidget, at: "widgets.example.org",
		},
		"Unknown": {
			reason:  "An unknown kind depends on all CRDs.",
			objects: []*unstructured.Unstructured{widgets("widgets.example.org")},
			kind:    tombstone,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			in := newCluster(tc.objects...)
			got, ref := requireSchema(t, in, tc.kind)
			if diff := cmp.Diff(definitionNamed(tc.at), ref); diff != "" {
				t.Errorf("%s\nreference: -want +got:\n%s", tc.reason, diff)
			}
			if got == nil || (got.GetOpenapiV3() != nil) != tc.known {
				t.Fatalf("%s\ngot schema %v, want it known: %t", tc.reason, got, tc.known)
			}
			if !tc.known {
				return
			}
			if diff := cmp.Diff("How large it is.", at(t, got, "properties", "spec", "properties", "size", "description")); diff != "" {
				t.Errorf("description: -want +got:\n%s", diff)
			}
			if diff := cmp.Diff("string", at(t, got, "properties", "metadata", "properties", "name", "type")); diff != "" {
				t.Errorf("type of metadata.name, which is a reference's: -want +got:\n%s", diff)
			}
		})
	}
}

func TestSchemaFollowsItsDefinition(t *testing.T) {
	schemas := newSchemas(t, openapitest.NewFakeClient())
	read := func(crd *unstructured.Unstructured) *fnv1.Schema {
		got, err := schemas.FromCRD(crd, kindWidget)
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	crd := widgets("widgets.example.org")
	first := read(crd)
	if second := read(crd.DeepCopy()); second != first {
		t.Error("the schema was built again although the definition is the same")
	}
	changed := widgetsAs("widgets.example.org", "changed")
	changed.SetGeneration(2)
	if diff := cmp.Diff("changed", at(t, read(changed), "description")); diff != "" {
		t.Errorf("description: -want +got:\n%s", diff)
	}
}

func TestSchemaOfABuiltInKind(t *testing.T) {
	in := newCluster(widgets("widgets.example.org"))
	got, ref := requireSchema(t, in, schema.GroupVersionKind{Group: "apps", Version: "v1", Kind: "Deployment"})
	if diff := cmp.Diff(definitionNamed("deployments.apps"), ref); diff != "" {
		t.Errorf("reference: -want +got:\n%s", diff)
	}
	containers := []string{"properties", "spec", "properties", "template", "properties", "spec", "properties", "containers", "items", "properties"}
	if diff := cmp.Diff("string", at(t, got, append(containers, "image", "type")...)); diff != "" {
		t.Errorf("type of a container's image: -want +got:\n%s", diff)
	}
	// A reference keeps its own description.
	if got := at(t, got, "properties", "metadata", "description"); got == nil {
		t.Error("metadata lost its description")
	}

	// The group is valid for a CRD, but none exists.
	_, ref = requireSchema(t, in, schema.GroupVersionKind{Group: "discovery.k8s.io", Version: "v1", Kind: "EndpointSlice"})
	if diff := cmp.Diff(definitionNamed("endpointslices.discovery.k8s.io"), ref); diff != "" {
		t.Errorf("reference: -want +got:\n%s", diff)
	}
}

func definitionNamed(name string) dependency.Reference {
	return dependency.Reference{GVK: apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"), Name: name}
}
