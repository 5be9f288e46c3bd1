// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// KindDeletionBudget is the kind of DeletionBudget.
const KindDeletionBudget = "DeletionBudget"

// DeletionBudgetSpec limits the deletions of composed resources.
type DeletionBudgetSpec struct {
	// MaxDeletions is the number of deletions allowed in any window. The next one starts a hold.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	MaxDeletions int32 `json:"maxDeletions"`

	// Window is how long a deletion counts against the budget, such as "30m".
	// +kubebuilder:default="1h"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s')",message="must be a duration of at least 1s"
	// +optional
	Window metav1.Duration `json:"window,omitzero"`

	// Approval allows deletions during one hold. It has no effect on later holds.
	// +optional
	Approval *DeletionApproval `json:"approval,omitempty"`
}

// DeletionApproval allows held deletions to proceed.
type DeletionApproval struct {
	// Hold is the value of status.hold.id.
	// +kubebuilder:validation:MinLength=1
	Hold string `json:"hold"`

	// Deletions is the total number of deletions allowed during the hold.
	// +kubebuilder:validation:Minimum=1
	Deletions int32 `json:"deletions"`
}

// DeletionHold records that the budget was exceeded. It ends when no XR has a held deletion.
type DeletionHold struct {
	// ID is a random identifier for use in spec.approval.hold.
	ID string `json:"id"`

	// Since is when the hold started.
	Since metav1.Time `json:"since"`

	// ApprovalsUsed is the number of deletions that spec.approval has allowed so far.
	// +optional
	ApprovalsUsed int32 `json:"approvalsUsed,omitempty"`
}

// DeletionBudgetStatus is the persistent state of a budget. It is written before each deletion.
type DeletionBudgetStatus struct {
	commonv1.ConditionedStatus `json:",inline"`

	// RecentDeletions has the time of each counted deletion. Entries older than the window are
	// removed at the next deletion.
	// +listType=atomic
	// +optional
	RecentDeletions []metav1.Time `json:"recentDeletions,omitempty"`

	// Hold is set while deletions need approval.
	// +optional
	Hold *DeletionHold `json:"hold,omitempty"`
}

// DeletionBudget limits how many composed resources the XRs of one XRD may delete without approval.
// It has that XRD's name. Deletions caused only by a user's edit or deletion of an XR are exempt.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crosswatch
// +kubebuilder:validation:XValidation:rule="self.metadata.name.contains('.')",message="metadata.name must be the name of an XRD, such as databases.example.org"
// +kubebuilder:printcolumn:name="MAX",type="integer",JSONPath=".spec.maxDeletions"
// +kubebuilder:printcolumn:name="WINDOW",type="string",JSONPath=".spec.window"
// +kubebuilder:printcolumn:name="HOLD",type="string",JSONPath=".status.hold.id"
// +kubebuilder:printcolumn:name="ACCEPTED",type="string",JSONPath=".status.conditions[?(@.type=='Accepted')].status"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type DeletionBudget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec DeletionBudgetSpec `json:"spec"`

	// +optional
	Status DeletionBudgetStatus `json:"status,omitempty"`
}

// DeletionBudgetList is a list of DeletionBudgets.
// +kubebuilder:object:root=true
type DeletionBudgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []DeletionBudget `json:"items"`
}
