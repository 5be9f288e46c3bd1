// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package report

import (
	"context"
	"fmt"
	"slices"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// convertStoredFields gives the stored status values the types of the XRD's schema, and reports
// whether it changed any. Kubernetes 1.30 does not ratchet the validation of a status, so one value
// of a former type blocks every write. Removing the value is not safe, because pipelines keep state
// in the status, and other XRs read it.
func (w *writer) convertStoredFields(ctx context.Context) bool {
	xrd := &v1.CompositeResourceDefinition{}
	if err := w.client.Cache.Get(ctx, client.ObjectKey{Name: w.client.XR.Job().Definition}, xrd); err != nil {
		return false
	}
	crd, err := xcrd.ForComposite(xrd)
	if err != nil {
		return false
	}
	i := slices.IndexFunc(crd.Spec.Versions, func(v extv1.CustomResourceDefinitionVersion) bool { return v.Name == w.client.XR.Resource.Version })
	if i < 0 {
		return false
	}
	schema := crd.Spec.Versions[i].Schema.OpenAPIV3Schema.Properties["status"]
	stored := w.client.XR.Latest.Object["status"]
	fields, differs := retyped(stored, converted(stored, &schema))
	return differs && w.patchStatus(ctx, fields) == nil
}

// converted returns a copy of a value whose scalars have the types of the schema, which may be nil.
func converted(value any, schema *extv1.JSONSchemaProps) any {
	if schema == nil || value == nil {
		return value
	}
	switch value := value.(type) {
	case map[string]any:
		fields := make(map[string]any, len(value))
		for name, field := range value {
			fields[name] = converted(field, fieldSchema(schema, name))
		}
		return fields
	case []any:
		if schema.Items == nil {
			return value
		}
		items := make([]any, len(value))
		for i, item := range value {
			items[i] = converted(item, schema.Items.Schema)
		}
		return items
	}
	return convertedScalar(value, schema.Type)
}

func fieldSchema(object *extv1.JSONSchemaProps, name string) *extv1.JSONSchemaProps {
	if object.AdditionalProperties != nil {
		return object.AdditionalProperties.Schema
	}
	return new(object.Properties[name])
}

// convertedScalar converts only if that is reversible: "80" becomes 80, but "1.10" stays.
func convertedScalar(value any, schemaType string) any {
	text := fmt.Sprint(value)
	switch schemaType {
	case "string":
		return text
	case "integer", "number", "boolean":
		var parsed any
		if err := json.Unmarshal([]byte(text), &parsed); err == nil && fmt.Sprint(parsed) == text {
			return parsed
		}
	}
	return value
}
