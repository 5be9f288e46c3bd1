// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package api_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	extensionsv1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
)

// newerFields are the spec fields that the CRDs of Crossplane 2.3 or 2.4 lack. A path does not name
// the items of a list. The newer fields of Kubernetes' pod template are not listed.
var newerFields = []struct {
	file, version string
	object        any
	paths         []string
}{
	{
		compositionsFile, "v1", extensionsv1.Composition{},
		[]string{"spec.deletionPolicy", "spec.pipeline.function", "spec.unusedRevisionHistoryLimit"},
	},
	{
		revisionsFile, "v1", extensionsv1.CompositionRevision{},
		[]string{"spec.deletionPolicy", "spec.pipeline.function"},
	},
	{
		"ops.crossplane.io_operations.yaml", "v1alpha1", opsv1alpha1.Operation{},
		[]string{"spec.pipeline.function"},
	},
	{"ops.crossplane.io_cronoperations.yaml", "v1alpha1", opsv1alpha1.CronOperation{}, newerTemplateFields},
	{"ops.crossplane.io_watchoperations.yaml", "v1alpha1", opsv1alpha1.WatchOperation{}, newerTemplateFields},
}

var newerTemplateFields = []string{
	"spec.operationTemplate.metadata.annotations",
	"spec.operationTemplate.metadata.labels",
	"spec.operationTemplate.spec.pipeline.function",
}

// After a return to Crossplane, Argo CD cannot compare an object that has a field which Crossplane's
// CRD lacks, and stops syncing its Application. Only a user may therefore set such a field.
func TestNewerFieldsStayUnset(t *testing.T) {
	for _, kind := range newerFields {
		root := newValidator(t, kind.file, kind.version).structural
		for _, path := range kind.paths {
			t.Run(reflect.TypeOf(kind.object).Name()+"/"+path, func(t *testing.T) {
				props := root
				field := reflect.StructField{Type: reflect.TypeOf(kind.object)}
				for name := range strings.SplitSeq(path, ".") {
					if props.Items != nil {
						props = props.Items
					}
					child, ok := props.Properties[name]
					if !ok {
						t.Fatalf("the schema has no field %s", name)
					}
					props = &child
					field = jsonField(t, field.Type, name)
					if props.Default.Object != nil {
						t.Errorf("%s has the default %v: apply it in code instead", name, props.Default.Object)
					}
				}
				// omitempty has no effect on a struct.
				options := strings.Split(field.Tag.Get("json"), ",")[1:]
				omitsEmpty := slices.Contains(options, "omitempty") && field.Type.Kind() != reflect.Struct
				if !omitsEmpty && !slices.Contains(options, "omitzero") {
					t.Errorf("the Go type writes %s even if it is unset", field.Name)
				}
			})
		}
	}
}

// jsonField returns the field with a JSON name of a struct, or of the struct in a pointer or slice.
func jsonField(t *testing.T, parent reflect.Type, name string) reflect.StructField {
	t.Helper()
	for parent.Kind() != reflect.Struct {
		parent = parent.Elem()
	}
	for _, field := range reflect.VisibleFields(parent) {
		if jsonName, _, _ := strings.Cut(field.Tag.Get("json"), ","); jsonName == name {
			return field
		}
	}
	t.Fatalf("%s has no field %s", parent, name)
	return reflect.StructField{}
}
