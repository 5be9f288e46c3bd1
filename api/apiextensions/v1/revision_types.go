// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// CompositionRevisionSpec is a snapshot of a Composition's spec, with a revision number.
type CompositionRevisionSpec struct {
	// CompositeTypeRef names the XR kind, in its referenceable version.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="compositeTypeRef is immutable"
	CompositeTypeRef TypeReference `json:"compositeTypeRef"`

	// Mode of the Composition. Only Pipeline is supported.
	// +kubebuilder:default=Pipeline
	// +optional
	Mode CompositionMode `json:"mode,omitempty"`

	// Pipeline of functions, called in this order.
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

	// Revision number. The highest is the latest. Reverting a Composition gives the matching
	// earlier revision the highest number.
	Revision int64 `json:"revision"`
}

// CompositionRevisionStatus is the observed state of a CompositionRevision.
type CompositionRevisionStatus struct {
	commonv1.ConditionedStatus `json:",inline"`
}

// CompositionRevision is a snapshot of a Composition.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane,shortName=comprev
// +kubebuilder:printcolumn:name="REVISION",type="string",JSONPath=".spec.revision"
// +kubebuilder:printcolumn:name="XR-KIND",type="string",JSONPath=".spec.compositeTypeRef.kind"
// +kubebuilder:printcolumn:name="XR-APIVERSION",type="string",JSONPath=".spec.compositeTypeRef.apiVersion"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type CompositionRevision struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec CompositionRevisionSpec `json:"spec,omitempty"`
	// +optional
	Status CompositionRevisionStatus `json:"status,omitempty"`
}

// CompositionRevisionList is a list of CompositionRevisions.
// +kubebuilder:object:root=true
type CompositionRevisionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []CompositionRevision `json:"items"`
}

// SpecOf converts a Composition's spec to a revision spec. The result shares memory with spec.
func SpecOf(spec CompositionSpec, revision int64) CompositionRevisionSpec {
	return CompositionRevisionSpec{
		CompositeTypeRef:                  spec.CompositeTypeRef,
		Mode:                              spec.Mode,
		Pipeline:                          spec.Pipeline,
		DeletionPolicy:                    spec.DeletionPolicy,
		WriteConnectionSecretsToNamespace: spec.WriteConnectionSecretsToNamespace,
		Revision:                          revision,
	}
}
