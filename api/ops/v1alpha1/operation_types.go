// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// DefaultRetryLimit applies if spec.retryLimit is unset.
const DefaultRetryLimit = 5

// OperationSpec specifies the pipeline to run.
type OperationSpec struct {
	// Mode of the Operation. Only Pipeline is supported.
	// +kubebuilder:validation:Enum=Pipeline
	// +kubebuilder:default=Pipeline
	// +required
	Mode string `json:"mode,omitempty"`

	// Pipeline of functions, called in this order.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=99
	// +listType=map
	// +listMapKey=step
	Pipeline []PipelineStep `json:"pipeline"`

	// RetryLimit is the number of failed attempts at which the Operation fails. The default is 5.
	RetryLimit *int64 `json:"retryLimit,omitempty"`
}

// PipelineStep is one call of a function.
// +kubebuilder:validation:XValidation:rule="has(self.functionRef) != has(self.__function__)",message="set exactly one of functionRef and function"
type PipelineStep struct {
	// Step is the name of this step, unique in the pipeline.
	Step string `json:"step"`

	// FunctionRef names the Function to call, which must have the operation capability.
	// +optional
	FunctionRef v1.FunctionReference `json:"functionRef,omitzero"`

	// Function is the image of the function to install and call, with a registry and a digest.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^(localhost|[a-zA-Z0-9-]+[.:][a-zA-Z0-9.:-]+)(/[a-z0-9]+([._-]+[a-z0-9]+)*)+(:[a-zA-Z0-9_.-]+)?@sha256:[a-f0-9]{64}$')",message="function must be an image with a registry and a digest, such as registry.example.org/team/function@sha256:<64 hex digits>"
	// +optional
	Function string `json:"function,omitempty"`

	// Input is passed to the function, which defines its kind and schema.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:EmbeddedResource
	Input *runtime.RawExtension `json:"input,omitempty"`

	// Credentials to pass to the function.
	// +listType=map
	// +listMapKey=name
	Credentials []FunctionCredentials `json:"credentials,omitempty"`

	// Requirements are resolved before the first call and included in every request.
	Requirements *v1.FunctionRequirements `json:"requirements,omitempty"`
}

// FunctionCredentials are named credentials for a function. Unlike in a Composition, the source can
// be None.
type FunctionCredentials struct {
	// Name is the key of the credentials in the function request.
	Name string `json:"name"`

	// Source of the credentials.
	Source v1.CredentialsSource `json:"source"`

	// SecretRef names the Secret whose data are the credentials.
	SecretRef *v1.SecretReference `json:"secretRef,omitempty"`
}

// Steps returns the pipeline in the form that Compositions use. The result shares memory with s.
func (s *OperationSpec) Steps() []v1.PipelineStep {
	steps := make([]v1.PipelineStep, len(s.Pipeline))
	for i, step := range s.Pipeline {
		steps[i] = v1.PipelineStep{Step: step.Step, FunctionRef: step.FunctionRef, Function: step.Function, Input: step.Input, Requirements: step.Requirements}
		for _, c := range step.Credentials {
			steps[i].Credentials = append(steps[i].Credentials, v1.FunctionCredentials(c))
		}
	}
	return steps
}

// OperationStatus is the result of an Operation's attempts.
type OperationStatus struct {
	commonv1.ObservedStatus `json:",inline"`

	// Failures is the number of failed attempts.
	Failures int64 `json:"failures,omitempty"`

	// Pipeline contains the latest output of each step that returned one.
	Pipeline []PipelineStepStatus `json:"pipeline,omitempty"`

	// AppliedResourceRefs lists the objects that any attempt applied.
	AppliedResourceRefs []AppliedResourceRef `json:"appliedResourceRefs,omitempty"`
}

// PipelineStepStatus is the output of one step.
type PipelineStepStatus struct {
	// Step is the name of the step.
	Step string `json:"step"`

	// Output is defined by the function.
	// +kubebuilder:pruning:PreserveUnknownFields
	Output *runtime.RawExtension `json:"output,omitempty"`
}

// AppliedResourceRef identifies an object that an Operation applied.
type AppliedResourceRef struct {
	// APIVersion of the object.
	APIVersion string `json:"apiVersion"`

	// Kind of the object.
	Kind string `json:"kind"`

	// Namespace of the object, unless it is cluster-scoped.
	Namespace string `json:"namespace,omitempty"`

	// Name of the object.
	Name string `json:"name"`
}

// Operation runs a function pipeline once, to completion.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane,shortName=ops
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="SUCCEEDED",type="string",JSONPath=".status.conditions[?(@.type=='Succeeded')].status"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type Operation struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec OperationSpec `json:"spec,omitempty"`
	// +kubebuilder:default={observedGeneration:-1}
	Status OperationStatus `json:"status,omitempty"`
}

// OperationList is a list of Operations.
// +kubebuilder:object:root=true
type OperationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Operation `json:"items"`
}

// IsActive reports whether the Operation is running, or is waiting for its first or next attempt.
func (o *Operation) IsActive() bool {
	return o.DeletionTimestamp == nil && o.Status.GetCondition(commonv1.TypeSucceeded).Status == corev1.ConditionUnknown
}
