// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

// An empty reference moves a Manual XR to a revision that drops its resource.
func TestReselectionDeletesNothingAcrossARestart(t *testing.T) {
	f := newFixture(t)
	edit := func(fields object) {
		f.Edit(apps, emptyXR(), "user", func(o object) {
			for name, value := range fields {
				if err := unstructured.SetNestedField(o, value, "spec", "crossplane", name); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
	edit(object{"compositionUpdatePolicy": "Manual"})
	f.respond = func(*fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		return &fnv1.RunFunctionResponse{Desired: &fnv1.State{Resources: map[string]*fnv1.Resource{
			"data": {Resource: toStruct(object{"apiVersion": "example.org/v1", "kind": "Thing", "metadata": named("data")})},
		}}}
	}
	f.mustReconcile(t)
	edit(object{"compositionRevisionRef": named("")})
	f.mustReconcile(t)
	if f.app().IsReselected() {
		t.Error("the XR is marked although it selected the same revision")
	}

	f.reader.revisions = append(f.reader.revisions, sample.Revision("apps-small", 2))
	f.respond = withStatus(object{})
	edit(object{"compositionRevisionRef": named("")})
	exists := func() bool {
		data := f.Get(schema.GroupVersionResource{Group: "example.org", Version: "v1", Resource: "things"}, key.Namespace, "data")
		return data != nil && data.GetDeletionTimestamp() == nil
	}
	for range 2 {
		f.mustReconcile(t)
		if c := f.condition(t, commonv1.TypeDeletionsHeld); !exists() || c.Reason != commonv1.ReasonInputsIncomplete {
			t.Fatalf("the resource exists: %t, with condition %+v", exists(), c)
		}
		f.restart()
	}
	f.Edit(apps, emptyXR(), "user", func(o object) {
		unstructured.RemoveNestedField(o, "metadata", "annotations", v1.AnnotationReselected)
	})
	f.mustReconcile(t)
	if exists() {
		t.Error("the resource still exists after the annotation was cleared")
	}
}
