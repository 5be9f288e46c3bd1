// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

func TestTrimFieldsTellsAnEmptyMapFromAnAtomicOne(t *testing.T) {
	type fields = map[string]any
	entry := func(manager string, set fields) any {
		return fields{"manager": manager, "operation": "Apply", "fieldsV1": fields{"f:spec": set}}
	}
	obj := &unstructured.Unstructured{Object: fields{"metadata": fields{"managedFields": []any{
		entry(v1.CompositeFieldManager, fields{"f:tags": fields{}, "f:selector": fields{}}),
		entry("other", fields{"f:tags": fields{"f:team": fields{}}, "f:selector": fields{}}),
	}}}}
	trimFields(obj)
	want := fields{"managedFields": []any{entry(v1.CompositeFieldManager, fields{"f:tags": fields{".": fields{}}, "f:selector": fields{}})}}
	if diff := cmp.Diff(want, obj.Object["metadata"]); diff != "" {
		t.Errorf("metadata (-want +got):\n%s", diff)
	}
}
