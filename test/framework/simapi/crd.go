// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package simapi

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structural "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apiextensions-apiserver/pkg/controller/openapi/builder"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"k8s.io/kube-openapi/pkg/spec3"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/utils/lru"
)

// definitions caches a *definition by the JSON of a CRD's spec. Compiling one costs more than most scenarios.
var definitions = lru.New(256)

// Install adds established CRDs without a request. Call it before the first client connects.
func (s *Server) Install(all ...*CRD) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, crd := range all {
		s.resources[crds].objects[crd.object.key()] = crd.object
		s.define(crd.definition)
	}
}

// A CRD is a CustomResourceDefinition that any number of servers can Install.
type CRD struct {
	object     *object
	definition *definition
}

// NewCRD returns an error if a schema is not structural.
func NewCRD(crd *extv1.CustomResourceDefinition) (*CRD, error) {
	crd = crd.DeepCopy()
	crd.SetGroupVersionKind(extv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"))
	extv1.SetDefaults_CustomResourceDefinitionSpec(&crd.Spec)
	crd.UID, crd.ResourceVersion, crd.Generation, crd.Status = types.UID(crd.Name), "1", 1, establishedStatus(crd, metav1.Unix(1, 0))
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(crd)
	if err != nil {
		return nil, err
	}
	d, err := definitionOf(content)
	return &CRD{object: newObject(&crd.ObjectMeta, content, content), definition: d}, err
}

func establishedStatus(crd *extv1.CustomResourceDefinition, now metav1.Time) extv1.CustomResourceDefinitionStatus {
	status := *crd.Status.DeepCopy()
	status.AcceptedNames = crd.Spec.Names
	if stored, _ := apihelpers.GetCRDStorageVersion(crd); !slices.Contains(status.StoredVersions, stored) {
		status.StoredVersions = append(status.StoredVersions, stored)
	}
	if len(status.Conditions) == 0 {
		status.Conditions = []extv1.CustomResourceDefinitionCondition{
			{Type: extv1.NamesAccepted, Status: extv1.ConditionTrue, Reason: "NoConflicts", LastTransitionTime: now},
			{Type: extv1.Established, Status: extv1.ConditionTrue, Reason: "InitialNamesAccepted", LastTransitionTime: now},
		}
	}
	return status
}

// followCRD serves, changes or removes the kind of a CRD.
func (s *Server) followCRD(c change) {
	if c.after == nil {
		key := schema.ParseGroupResource(c.before.meta.Name)
		s.resources[key].endWatches()
		delete(s.resources, key)
		return
	}
	if c.before != nil && reflect.DeepEqual(c.before.content["spec"], c.after.content["spec"]) {
		s.resources[schema.ParseGroupResource(c.after.meta.Name)].terminating = c.after.meta.DeletionTimestamp != nil
		return
	}
	d, err := definitionOf(c.after.content)
	utilruntime.Must(err) // validateCRD has accepted it.
	s.define(d)
	s.serve(controlRequest(s.resources[crds], c.after, verbPatch, "status", map[string]any{"status": establishedStatus(asCRD(c.after.content), metav1.Now())}))
}

func asCRD(content map[string]any) *extv1.CustomResourceDefinition {
	crd := &extv1.CustomResourceDefinition{}
	utilruntime.Must(runtime.DefaultUnstructuredConverter.FromUnstructured(content, crd)) // normalize has done the same.
	return crd
}

func validateCRD(content, old map[string]any) (errs field.ErrorList) {
	at := field.NewPath("spec")
	d, err := definitionOf(content)
	if err != nil {
		return field.ErrorList{field.Invalid(at, field.OmitValueType{}, err.Error())}
	}
	if name := metadataOf(content)["name"]; name != d.String() {
		errs = append(errs, field.Invalid(field.NewPath("metadata", "name"), name, "must be "+d.String()))
	}
	if old == nil {
		return errs
	}
	crd, previous := asCRD(content), asCRD(old)
	for _, stored := range crd.Status.StoredVersions {
		if !slices.ContainsFunc(crd.Spec.Versions, func(v extv1.CustomResourceDefinitionVersion) bool { return v.Name == stored }) {
			errs = append(errs, field.Invalid(field.NewPath("status", "storedVersions"), stored, "must appear in spec.versions"))
		}
	}
	return slices.Concat(errs, apivalidation.ValidateImmutableField(crd.Spec.Scope, previous.Spec.Scope, at.Child("scope")),
		apivalidation.ValidateImmutableField(crd.Spec.Names.Kind, previous.Spec.Names.Kind, at.Child("names", "kind")))
}

func definitionOf(content map[string]any) (*definition, error) {
	key := string(encode(content["spec"]))
	if d, ok := definitions.Get(key); ok {
		return d.(*definition), nil
	}
	crd := asCRD(content)
	d := &definition{
		Group: crd.Spec.Group, Resource: crd.Spec.Names.Plural,
		names: crd.Spec.Names, namespaced: crd.Spec.Scope == extv1.NamespaceScoped, isCustom: true,
	}
	for _, declared := range crd.Spec.Versions {
		v, err := compileVersion(crd, declared)
		if err != nil {
			return nil, fmt.Errorf("version %s: %w", declared.Name, err)
		}
		if declared.Served {
			d.served = append(d.served, v)
		}
		if declared.Storage {
			d.storage = v
		}
	}
	if d.storage == nil {
		return nil, errors.New("no version is marked for storage")
	}
	d.types = sync.OnceValue(d.compileTypes)
	definitions.Add(key, d)
	return d, nil
}

func (d *definition) compileTypes() managedfields.TypeConverter {
	schemas := map[string]*spec.Schema{}
	for _, v := range d.served {
		document, err := v.openAPI()
		utilruntime.Must(err)
		maps.Copy(schemas, document.Components.Schemas)
	}
	types, err := managedfields.NewTypeConverter(schemas, false)
	utilruntime.Must(err)
	return types
}

func compileVersion(crd *extv1.CustomResourceDefinition, declared extv1.CustomResourceDefinitionVersion) (*version, error) {
	if declared.Schema == nil || declared.Schema.OpenAPIV3Schema == nil {
		return nil, errors.New("it has no schema")
	}
	props := &apiextensions.JSONSchemaProps{}
	if err := extv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(declared.Schema.OpenAPIV3Schema, props, nil); err != nil {
		return nil, err
	}
	s, err := structural.NewStructural(props)
	if err != nil {
		return nil, err
	}
	if err := structural.ValidateStructural(nil, s).ToAggregate(); err != nil {
		return nil, err
	}
	v := validator{structural: s, rules: sync.OnceValue(func() *cel.Validator { return cel.NewValidator(s, true, celconfig.PerCallLimit) })}
	if v.schema, _, err = validation.NewSchemaValidator(props); err != nil {
		return nil, err
	}
	return &version{
		Group: crd.Spec.Group, Version: declared.Name, Kind: crd.Spec.Names.Kind,
		hasStatus: declared.Subresources != nil && declared.Subresources.Status != nil,
		prune: func(content map[string]any) ([]string, error) {
			unknown := pruning.PruneWithOptions(content, s, true, structural.UnknownFieldPathOptions{TrackUnknownFieldPaths: true})
			defaulting.PruneNonNullableNullsWithoutDefaults(content, s)
			return unknown, nil
		},
		setDefaults: func(content map[string]any) { defaulting.Default(content, s) },
		validate:    v.validate,
		openAPI:     sync.OnceValues(func() (*spec3.OpenAPI, error) { return builder.BuildOpenAPIV3(crd, declared.Name, builder.Options{}) }),
	}, nil
}

// A validator checks custom resources. An update may keep a value that has become invalid.
type validator struct {
	structural *structural.Structural
	schema     validation.SchemaValidator
	rules      func() *cel.Validator
}

func (v validator) validate(content, old map[string]any) (errs field.ErrorList) {
	var previous any // A nil map would count as an old object.
	var options []cel.Option
	if old == nil {
		errs = validation.ValidateCustomResource(nil, content, v.schema)
	} else {
		unchanged := common.NewCorrelatedObject(content, old, &model.Structural{Structural: v.structural})
		previous, options = old, []cel.Option{cel.WithRatcheting(unchanged)}
		errs = validation.ValidateCustomResourceUpdate(nil, content, old, v.schema, validation.WithRatcheting(unchanged))
	}
	if errs = append(errs, listtype.ValidateListSetsAndMaps(nil, v.structural, content)...); len(errs) == 0 {
		errs, _ = v.rules().Validate(context.Background(), nil, v.structural, content, previous, celconfig.RuntimeCELCostBudget, options...)
	}
	return errs
}
