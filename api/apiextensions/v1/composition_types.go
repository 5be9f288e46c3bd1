// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// CompositionMode specifies how a Composition composes resources.
// +kubebuilder:validation:Enum=Pipeline
type CompositionMode string

// CompositionModePipeline runs a pipeline of functions. It is the only mode.
const CompositionModePipeline CompositionMode = "Pipeline"

// DeletionPolicy specifies how the resources of a deleted XR are deleted.
// +kubebuilder:validation:Enum=Background;Foreground;Pipeline
type DeletionPolicy string

// The deletion policies of Crossplane 2.5.
const (
	// DeletionBackground releases the XR at once. The garbage collector deletes its resources.
	DeletionBackground DeletionPolicy = "Background"
	// DeletionForeground deletes the XR's resources, and keeps the XR until they are gone.
	DeletionForeground DeletionPolicy = "Foreground"
	// DeletionPipeline keeps running the pipeline, and keeps the XR until no resource is desired or
	// exists.
	DeletionPipeline DeletionPolicy = "Pipeline"
)

// CompositionSpec specifies how XRs of one kind are composed.
// +kubebuilder:validation:XValidation:rule="self.mode == 'Pipeline' && has(self.pipeline)",message="a Composition needs a pipeline"
type CompositionSpec struct {
	// CompositeTypeRef names the XR kind, in its referenceable version.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="compositeTypeRef is immutable"
	CompositeTypeRef TypeReference `json:"compositeTypeRef"`

	// Mode of the Composition. Only Pipeline is supported.
	// +kubebuilder:default=Pipeline
	// +optional
	Mode CompositionMode `json:"mode,omitempty"`

	// Pipeline of functions, called in this order.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=99
	// +listType=map
	// +listMapKey=step
	// +optional
	Pipeline []PipelineStep `json:"pipeline,omitempty"`

	// DeletionPolicy specifies what happens to the composed resources when an XR is deleted. If
	// unset, it is Background. It does not apply to LegacyCluster XRs.
	// +optional
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`

	// WriteConnectionSecretsToNamespace is the namespace for the connection secrets of
	// LegacyCluster XRs.
	// +optional
	WriteConnectionSecretsToNamespace *string `json:"writeConnectionSecretsToNamespace,omitempty"`

	// UnusedRevisionHistoryLimit is the number of unused revisions to retain if the operator runs
	// with --enable-composition-revision-gc. 0 retains all. If unset, the operator retains 1. It is
	// not part of any revision.
	// +kubebuilder:validation:Minimum=0
	// +optional
	UnusedRevisionHistoryLimit *int64 `json:"unusedRevisionHistoryLimit,omitempty"`
}

// Composition specifies how composite resources (XRs) of one kind are composed. XRs use its
// snapshots, called CompositionRevisions.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:resource:scope=Cluster,categories=crossplane,shortName=comp
// +kubebuilder:printcolumn:name="XR-KIND",type="string",JSONPath=".spec.compositeTypeRef.kind"
// +kubebuilder:printcolumn:name="XR-APIVERSION",type="string",JSONPath=".spec.compositeTypeRef.apiVersion"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type Composition struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec CompositionSpec `json:"spec,omitempty"`
}

// CompositionList is a list of Compositions.
// +kubebuilder:object:root=true
type CompositionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Composition `json:"items"`
}
