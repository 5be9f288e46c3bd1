// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"k8s.io/apimachinery/pkg/runtime"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
)

// PipelineStep is one call of a function.
// +kubebuilder:validation:XValidation:rule="has(self.functionRef) != has(self.__function__)",message="set exactly one of functionRef and function"
type PipelineStep struct {
	// Step is the name of this step, unique in the pipeline.
	// +kubebuilder:validation:MinLength=1
	Step string `json:"step"`

	// FunctionRef names the Function to call.
	// +optional
	FunctionRef FunctionReference `json:"functionRef,omitzero"`

	// Function is the image of the function to install and call, with a registry and a digest.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^(localhost|[a-zA-Z0-9-]+[.:][a-zA-Z0-9.:-]+)(/[a-z0-9]+([._-]+[a-z0-9]+)*)+(:[a-zA-Z0-9_.-]+)?@sha256:[a-f0-9]{64}$')",message="function must be an image with a registry and a digest, such as registry.example.org/team/function@sha256:<64 hex digits>"
	// +optional
	Function string `json:"function,omitempty"`

	// Input is passed to the function, which defines its kind and schema.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:EmbeddedResource
	// +optional
	Input *runtime.RawExtension `json:"input,omitempty"`

	// Credentials to pass to the function.
	// +listType=map
	// +listMapKey=name
	// +optional
	Credentials []FunctionCredentials `json:"credentials,omitempty"`

	// Requirements are resolved before the first call and included in every request.
	// +optional
	Requirements *FunctionRequirements `json:"requirements,omitempty"`
}

// FunctionID returns the name of the step's Function, or its image without a tag; see pkgv1.IsDigestID.
func (s *PipelineStep) FunctionID() string {
	if s.Function != "" {
		return pkgv1.DigestID(s.Function)
	}
	return s.FunctionRef.Name
}

// CredentialsSource is where a function's credentials come from.
// +kubebuilder:validation:Enum=None;Secret
type CredentialsSource string

// Sources of credentials.
const (
	CredentialsSourceNone   CredentialsSource = "None"
	CredentialsSourceSecret CredentialsSource = "Secret"
)

// FunctionCredentials are named credentials for a function.
// +kubebuilder:validation:XValidation:rule="self.source == 'Secret' && has(self.secretRef)",message="source Secret needs a secretRef"
type FunctionCredentials struct {
	// Name is the key of the credentials in the function request.
	Name string `json:"name"`

	// Source of the credentials.
	Source CredentialsSource `json:"source"`

	// SecretRef names the Secret whose data are the credentials.
	// +optional
	SecretRef *SecretReference `json:"secretRef,omitempty"`
}

// FunctionRequirements are read before a function is called for the first time.
type FunctionRequirements struct {
	// RequiredResources selects resources to pass to the function.
	// +listType=map
	// +listMapKey=requirementName
	// +optional
	RequiredResources []RequiredResourceSelector `json:"requiredResources,omitempty"`

	// RequiredSchemas selects schemas to pass to the function.
	// +listType=map
	// +listMapKey=requirementName
	// +optional
	RequiredSchemas []RequiredSchemaSelector `json:"requiredSchemas,omitempty"`
}

// RequiredResourceSelector selects objects by name or by labels. If neither is set, it selects all
// objects of the kind.
// +kubebuilder:validation:XValidation:rule="!(has(self.name) && has(self.matchLabels))",message="name and matchLabels exclude each other"
type RequiredResourceSelector struct {
	// RequirementName is the key of the objects in the function request.
	RequirementName string `json:"requirementName"`

	// APIVersion of the objects.
	// +kubebuilder:validation:Pattern=`^([^/]+/)?[^/]+$`
	APIVersion string `json:"apiVersion"`

	// Kind of the objects.
	// +kubebuilder:validation:MinLength=1
	Kind string `json:"kind"`

	// Namespace of the objects. If unset, name refers to a cluster-scoped object and matchLabels
	// matches in all namespaces.
	// +optional
	Namespace *string `json:"namespace,omitempty"`

	// Name selects a single object.
	// +optional
	Name *string `json:"name,omitempty"`

	// MatchLabels selects objects that have all of these labels.
	// +optional
	MatchLabels map[string]string `json:"matchLabels,omitempty"`
}

// RequiredSchemaSelector selects the schema of a kind.
type RequiredSchemaSelector struct {
	// RequirementName is the key of the schema in the function request.
	RequirementName string `json:"requirementName"`

	// APIVersion of the kind.
	// +kubebuilder:validation:Pattern=`^([^/]+/)?[^/]+$`
	APIVersion string `json:"apiVersion"`

	// Kind whose schema is required.
	// +kubebuilder:validation:MinLength=1
	Kind string `json:"kind"`
}
