// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"fmt"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var crdResource = extv1.SchemeGroupVersion.WithResource("customresourcedefinitions")

// applySchema prunes, defaults and validates a custom resource whose namespace does not exist yet.
func (s *session) applySchema(ctx context.Context, p *proposal) error {
	name := p.kind.Resource.GroupResource().String()
	stored, err := s.config.Dynamic.Resource(crdResource).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return client.IgnoreNotFound(err) // A built-in kind has no CRD.
	}
	crd := &extv1.CustomResourceDefinition{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(stored.Object, crd); err != nil {
		return fmt.Errorf("cannot decode CRD %q: %w", name, err)
	}
	for _, version := range crd.Spec.Versions {
		if version.Name == p.kind.GVK.Version && version.Schema != nil {
			return p.conformTo(version)
		}
	}
	return nil
}

func (p *proposal) conformTo(version extv1.CustomResourceDefinitionVersion) error {
	props := &apiextensions.JSONSchemaProps{}
	if err := extv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(version.Schema.OpenAPIV3Schema, props, nil); err != nil {
		return fmt.Errorf("cannot convert the schema of %s: %w", p.kind.GVK.Kind, err)
	}
	structural, err := structuralschema.NewStructural(props)
	if err != nil {
		return fmt.Errorf("cannot use the schema of %s: %w", p.kind.GVK.Kind, err)
	}
	after := p.after.Object
	for _, path := range pruning.PruneWithOptions(after, structural, true, structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}) {
		p.warnf("unknown field %q", path)
	}
	defaulting.PruneNonNullableNullsWithoutDefaults(after, structural)
	defaulting.Default(after, structural)
	if version.Subresources != nil && version.Subresources.Status != nil {
		delete(after, "status")
	}
	return p.validate(props)
}

// validate checks the OpenAPI schema, without its CEL rules.
func (p *proposal) validate(props *apiextensions.JSONSchemaProps) error {
	validator, _, err := validation.NewSchemaValidator(props)
	if err != nil {
		return fmt.Errorf("cannot use the schema of %s: %w", p.kind.GVK.Kind, err)
	}
	if errs := validation.ValidateCustomResource(nil, p.after.Object, validator); len(errs) > 0 {
		return p.invalidf("%v", errs.ToAggregate())
	}
	return nil
}
