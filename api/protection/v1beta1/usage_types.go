// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1beta1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// Usage protects a namespaced object from deletion.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,categories=crossplane
// +kubebuilder:printcolumn:name="DETAILS",type="string",JSONPath=".metadata.annotations.crossplane\\.io/usage-details"
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type Usage struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec UsageSpec `json:"spec"`
	// +optional
	Status commonv1.ConditionedStatus `json:"status,omitempty"`
}

// UsageList is a list of Usages.
// +kubebuilder:object:root=true
type UsageList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Usage `json:"items"`
}

// UsageSpec declares which object a Usage protects, and why.
// +kubebuilder:validation:XValidation:rule="has(self.by) || has(self.reason)",message="set spec.by, spec.reason or both"
// +kubebuilder:validation:XValidation:rule="has(self.by) || (!has(self.of.resourceRef) || !has(self.of.resourceRef.__namespace__)) && (!has(self.of.resourceSelector) || !has(self.of.resourceSelector.__namespace__))",message="a namespace in spec.of requires spec.by"
type UsageSpec struct {
	// Of is the used object, which is protected from deletion.
	Of NamespacedResource `json:"of"`

	// By is the using object. It becomes an owner of the Usage.
	// +optional
	By *Resource `json:"by,omitempty"`

	// Reason explains the protection. The admission webhook includes it when it denies a deletion.
	// +optional
	Reason *string `json:"reason,omitempty"`

	// ReplayDeletion deletes the used object when the Usage is deleted, if an earlier
	// deletion of that object was denied.
	// +optional
	ReplayDeletion *bool `json:"replayDeletion,omitempty"`
}

// ClusterUsage protects a cluster-scoped object from deletion.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane
// +kubebuilder:printcolumn:name="DETAILS",type="string",JSONPath=".metadata.annotations.crossplane\\.io/usage-details"
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type ClusterUsage struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ClusterUsageSpec `json:"spec"`
	// +optional
	Status commonv1.ConditionedStatus `json:"status,omitempty"`
}

// ClusterUsageList is a list of ClusterUsages.
// +kubebuilder:object:root=true
type ClusterUsageList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ClusterUsage `json:"items"`
}

// ClusterUsageSpec declares which object a ClusterUsage protects, and why.
// +kubebuilder:validation:XValidation:rule="has(self.by) || has(self.reason)",message="set spec.by, spec.reason or both"
type ClusterUsageSpec struct {
	// Of is the used object, which is protected from deletion.
	Of Resource `json:"of"`

	// By is the using object. It becomes an owner of the ClusterUsage.
	// +optional
	By *Resource `json:"by,omitempty"`

	// Reason explains the protection. The admission webhook includes it when it denies a deletion.
	// +optional
	Reason *string `json:"reason,omitempty"`

	// ReplayDeletion deletes the used object when the ClusterUsage is deleted, if an earlier
	// deletion of that object was denied.
	// +optional
	ReplayDeletion *bool `json:"replayDeletion,omitempty"`
}

// Resource identifies an object by name or by labels.
// +kubebuilder:validation:XValidation:rule="has(self.resourceRef) || has(self.resourceSelector)",message="set resourceRef or resourceSelector"
type Resource struct {
	// APIVersion of the object.
	// +optional
	APIVersion string `json:"apiVersion,omitempty"`

	// Kind of the object.
	// +optional
	Kind string `json:"kind,omitempty"`

	// ResourceRef names the object. It takes precedence over resourceSelector.
	// +optional
	ResourceRef *ResourceRef `json:"resourceRef,omitempty"`

	// ResourceSelector selects the object once. The result is written to resourceRef.
	// +optional
	ResourceSelector *ResourceSelector `json:"resourceSelector,omitempty"`
}

// NamespacedResource identifies an object that may be in another namespace.
// +kubebuilder:validation:XValidation:rule="has(self.resourceRef) || has(self.resourceSelector)",message="set resourceRef or resourceSelector"
type NamespacedResource struct {
	// APIVersion of the object.
	// +optional
	APIVersion string `json:"apiVersion,omitempty"`

	// Kind of the object.
	// +optional
	Kind string `json:"kind,omitempty"`

	// ResourceRef names the object. It takes precedence over resourceSelector.
	// +optional
	ResourceRef *NamespacedResourceRef `json:"resourceRef,omitempty"`

	// ResourceSelector selects the object once. The result is written to resourceRef.
	// +optional
	ResourceSelector *NamespacedResourceSelector `json:"resourceSelector,omitempty"`
}

// ResourceRef names an object.
type ResourceRef struct {
	// Name of the object.
	Name string `json:"name"`
}

// NamespacedResourceRef names an object in a namespace.
type NamespacedResourceRef struct {
	ResourceRef `json:",inline"`

	// Namespace of the object. Defaults to the namespace of the Usage.
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// ResourceSelector selects the first matching object in name order.
type ResourceSelector struct {
	// MatchLabels are the labels that the object must have.
	// +optional
	MatchLabels map[string]string `json:"matchLabels,omitempty"`

	// MatchControllerRef requires the object to have the same controller as the Usage.
	// +optional
	MatchControllerRef *bool `json:"matchControllerRef,omitempty"`
}

// NamespacedResourceSelector selects an object in a namespace.
type NamespacedResourceSelector struct {
	ResourceSelector `json:",inline"`

	// Namespace to select from. Defaults to the namespace of the Usage.
	// +optional
	Namespace string `json:"namespace,omitempty"`
}
