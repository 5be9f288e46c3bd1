// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	"path"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// ManagedResourceActivationPolicy activates the ManagedResourceDefinitions that it matches.
// Changing or deleting a policy never deactivates a definition.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crossplane,shortName=mrap
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type ManagedResourceActivationPolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ManagedResourceActivationPolicySpec   `json:"spec,omitempty"`
	Status ManagedResourceActivationPolicyStatus `json:"status,omitempty"`
}

// Matches reports whether any pattern matches the MRD name. A malformed pattern matches nothing.
func (p *ManagedResourceActivationPolicy) Matches(name string) bool {
	return slices.ContainsFunc(p.Spec.Activate, func(pattern string) bool {
		matched, _ := path.Match(pattern, name)
		return matched
	})
}

// ManagedResourceActivationPolicySpec selects ManagedResourceDefinitions.
type ManagedResourceActivationPolicySpec struct {
	// Activate lists shell patterns for definition names, such as *.s3.example.org. An asterisk
	// also matches dots.
	// +kubebuilder:validation:MinItems=1
	Activate []string `json:"activate"`
}

// ManagedResourceActivationPolicyStatus is the observed state of a policy.
type ManagedResourceActivationPolicyStatus struct {
	commonv1.ConditionedStatus `json:",inline"`

	// Activated lists the active definitions that the policy matches, sorted by name.
	// +optional
	Activated []string `json:"activated,omitempty"`
}

// ManagedResourceActivationPolicyList is a list of ManagedResourceActivationPolicies.
// +kubebuilder:object:root=true
type ManagedResourceActivationPolicyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ManagedResourceActivationPolicy `json:"items"`
}
