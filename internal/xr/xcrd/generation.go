// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"bytes"
	"slices"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// DefinesObservedGeneration reports whether a version of the XRD has its own
// status.observedGeneration, which the operator then leaves to the pipeline.
func DefinesObservedGeneration(xrd *v1.CompositeResourceDefinition) bool {
	return slices.ContainsFunc(xrd.Spec.Versions, func(v v1.CompositeResourceDefinitionVersion) bool {
		// Each reconcile asks, and few schemas need to be parsed for the answer.
		if v.Schema == nil || !bytes.Contains(v.Schema.OpenAPIV3Schema.Raw, []byte(`"`+xr.FieldObservedGeneration+`"`)) {
			return false
		}
		author, err := parseSchema(v.Schema)
		if err != nil {
			return false
		}
		_, defined := author.Properties["status"].Properties[xr.FieldObservedGeneration]
		return defined
	})
}

// addObservedGeneration adds status.observedGeneration to a rendered schema. Its default makes
// kstatus report an object that the operator has not reconciled yet as InProgress.
func addObservedGeneration(root *extv1.JSONSchemaProps) {
	status := root.Properties["status"]
	status.Properties[xr.FieldObservedGeneration] = extv1.JSONSchemaProps{
		Type: "integer", Format: "int64", Default: &extv1.JSON{Raw: []byte("-1")},
		Description: "The generation that the conditions describe, or -1 before the first reconcile.",
	}
	// A default that violates the author's rules would make the API server reject the CRD, or every
	// update of a new object.
	readsStatus := func(r extv1.ValidationRule) bool { return strings.Contains(r.Rule, "status") }
	if len(status.Required)+len(status.OneOf)+len(status.XValidations) == 0 && !slices.ContainsFunc(root.XValidations, readsStatus) {
		status.Default = &extv1.JSON{Raw: []byte(`{"` + xr.FieldObservedGeneration + `":-1}`)}
	}
	root.Properties["status"] = status
}

// RemoveGenerationDefaults removes the defaults of status.observedGeneration from the result of
// k.CRD. Crossplane's CRDs lack them, so that its functions observe a new XR without a status.
func (k Kind) RemoveGenerationDefaults(crd *extv1.CustomResourceDefinition) {
	if DefinesObservedGeneration(k.XRD) {
		return
	}
	for _, v := range crd.Spec.Versions {
		root := v.Schema.OpenAPIV3Schema
		status := root.Properties["status"]
		status.Default = nil
		status.Properties[xr.FieldObservedGeneration] = extv1.JSONSchemaProps{Type: "integer", Format: "int64"}
		root.Properties["status"] = status
	}
}
