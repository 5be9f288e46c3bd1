// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package offline

import (
	"fmt"
	"slices"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// applyDefaults sets the defaults of the XR's schema, and reports whether the XR is LegacyCluster.
func applyDefaults(object *unstructured.Unstructured, definitions []v1.CompositeResourceDefinition) (legacy bool, err error) {
	if len(definitions) == 0 {
		return false, nil
	}
	gvk := object.GroupVersionKind()
	i := slices.IndexFunc(definitions, func(d v1.CompositeResourceDefinition) bool {
		return d.Spec.Group == gvk.Group && d.Spec.Names.Kind == gvk.Kind
	})
	if i < 0 {
		return false, fmt.Errorf("XRD %q does not define the XR's kind, %s", definitions[0].Name, gvk.GroupKind())
	}
	xrd := definitions[i]
	if xrd.Spec.Scope == nil && xrd.GroupVersionKind().Version != "v1" {
		xrd.Spec.Scope = new(v1.ScopeNamespaced)
	}
	structural, err := schemaOf(&xrd, gvk.Version)
	if err != nil {
		return false, fmt.Errorf("XRD %q: %w", xrd.Name, err)
	}
	defaulting.PruneNonNullableNullsWithoutDefaults(object.Object, structural)
	defaulting.Default(object.Object, structural)
	return xrd.GetScope() == v1.ScopeLegacyCluster, nil
}

func schemaOf(xrd *v1.CompositeResourceDefinition, version string) (*structuralschema.Structural, error) {
	crd, err := xcrd.ForComposite(xrd)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(crd.Spec.Versions, func(v extv1.CustomResourceDefinitionVersion) bool { return v.Name == version })
	if i < 0 {
		return nil, fmt.Errorf("it does not define the XR's version, %s", version)
	}
	props := &apiextensions.JSONSchemaProps{}
	if err := extv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(crd.Spec.Versions[i].Schema.OpenAPIV3Schema, props, nil); err != nil {
		return nil, err
	}
	return structuralschema.NewStructural(props)
}
