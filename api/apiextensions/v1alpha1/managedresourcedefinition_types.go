// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// ManagedResourceDefinitionKind is the kind of a ManagedResourceDefinition.
const ManagedResourceDefinitionKind = "ManagedResourceDefinition"

// State determines whether a ManagedResourceDefinition has a CRD.
type State string

// States of a ManagedResourceDefinition.
const (
	StateActive   State = "Active"
	StateInactive State = "Inactive"
)

// ManagedResourceDefinition (MRD) defines a provider's CRD, which is created only after the MRD is
// activated.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane,shortName=mrd;mrds
// +kubebuilder:printcolumn:name="STATE",type="string",JSONPath=".spec.state"
// +kubebuilder:printcolumn:name="ESTABLISHED",type="string",JSONPath=".status.conditions[?(@.type=='Established')].status"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type ManagedResourceDefinition struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec describes the CRD and whether it should exist.
	Spec ManagedResourceDefinitionSpec `json:"spec,omitempty"`
	// Status reports whether the CRD is established.
	Status commonv1.ConditionedStatus `json:"status,omitempty"`

	// SpecDigest is not part of the API. The operator's cache sets it before it drops the schemas.
	SpecDigest string `json:"-"`
}

// IsActive reports whether the MRD has been activated.
func (d *ManagedResourceDefinition) IsActive() bool { return d.Spec.State == StateActive }

// ManagedResourceDefinitionSpec is a superset of a CRD's spec.
type ManagedResourceDefinitionSpec struct {
	// Group is the API group of the managed resource kind.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="group is immutable"
	Group string `json:"group"`

	// Names of the managed resource kind.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="names are immutable"
	// +kubebuilder:validation:XValidation:rule="self.plural == self.plural.lowerAscii()",message="plural must be lowercase"
	// +kubebuilder:validation:XValidation:rule="!has(self.singular) || self.singular == self.singular.lowerAscii()",message="singular must be lowercase"
	Names extv1.CustomResourceDefinitionNames `json:"names"`

	// Scope of the managed resource kind.
	// +kubebuilder:validation:Enum=Namespaced;Cluster
	// +kubebuilder:default=Namespaced
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="scope is immutable"
	Scope extv1.ResourceScope `json:"scope"`

	// Versions of the managed resource kind.
	// +listType=atomic
	Versions []ManagedResourceVersion `json:"versions"`

	// Conversion specifies how the API server converts between versions.
	// +optional
	Conversion *extv1.CustomResourceConversion `json:"conversion,omitempty"`

	// PreserveUnknownFields is copied to the deprecated CRD field of the same name.
	// +optional
	PreserveUnknownFields bool `json:"preserveUnknownFields,omitempty"`

	// ConnectionDetails documents the keys of the managed resource's connection Secret.
	// +optional
	ConnectionDetails []ConnectionDetail `json:"connectionDetails,omitempty"`

	// State determines whether the CRD is created. Activation is permanent.
	// +kubebuilder:validation:Enum=Active;Inactive
	// +kubebuilder:default=Inactive
	// +kubebuilder:validation:XValidation:rule="self == oldSelf || oldSelf != 'Active'",message="an active definition cannot be deactivated"
	// +optional
	State State `json:"state,omitempty"`
}

// ManagedResourceVersion is one version of a managed resource kind.
type ManagedResourceVersion struct {
	// Name of the version, such as v1beta1.
	Name string `json:"name"`

	// Served specifies whether the API server serves this version.
	Served bool `json:"served"`

	// Storage marks the one version in which objects are persisted.
	Storage bool `json:"storage"`

	// Deprecated makes the API server return a warning to clients that use this version.
	// +optional
	Deprecated bool `json:"deprecated,omitempty"`

	// DeprecationWarning replaces the API server's own warning.
	// +optional
	DeprecationWarning *string `json:"deprecationWarning,omitempty"`

	// Schema of this version.
	// +optional
	Schema *ManagedResourceValidation `json:"schema,omitempty"`

	// Subresources to enable.
	// +optional
	Subresources *extv1.CustomResourceSubresources `json:"subresources,omitempty"`

	// AdditionalPrinterColumns are shown by kubectl get.
	// +listType=atomic
	// +optional
	AdditionalPrinterColumns []extv1.CustomResourceColumnDefinition `json:"additionalPrinterColumns,omitempty"`

	// SelectableFields can be used in field selectors.
	// +listType=atomic
	// +optional
	SelectableFields []extv1.SelectableField `json:"selectableFields,omitempty"`
}

// ManagedResourceValidation is the schema of one version.
type ManagedResourceValidation struct {
	// OpenAPIV3Schema has the same format as a CRD schema. It is validated on activation.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	OpenAPIV3Schema runtime.RawExtension `json:"openAPIV3Schema,omitzero"`
}

// ConnectionDetail documents one key of a connection Secret.
type ConnectionDetail struct {
	// Name of the key.
	Name string `json:"name"`
	// Description of the value.
	Description string `json:"description"`
}

// ManagedResourceDefinitionList is a list of ManagedResourceDefinitions.
// +kubebuilder:object:root=true
type ManagedResourceDefinitionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ManagedResourceDefinition `json:"items"`
}
