// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// KindRolloutPolicy is the kind of RolloutPolicy.
const KindRolloutPolicy = "RolloutPolicy"

// FinalizerRollout keeps a deleted RolloutPolicy in force while any XR has yet to move.
const FinalizerRollout = "crosswatch.io/rollout"

// Values of the enumerations in a RolloutPolicySpec.
const (
	ApprovalManual    = "Manual"
	OnFailureRollback = "Rollback"
	OnDeletionProceed = "Proceed"
)

// RolloutPolicySpec specifies how the XRs of a Composition move to a new revision.
type RolloutPolicySpec struct {
	// CompositionRef names the Composition. It can have only one policy.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="compositionRef is immutable, because changing it would release all XRs"
	CompositionRef RolloutComposition `json:"compositionRef"`

	// Steps run in order, and are numbered from 1. The remaining XRs follow in a final, implicit step.
	// Editing the steps starts a new rollout.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Steps []RolloutStep `json:"steps,omitempty"`

	// MaxInFlight limits the XRs that have changed, but have neither passed nor failed.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	MaxInFlight int `json:"maxInFlight,omitempty"`

	// MaxFailed is the number of failed XRs that the rollout tolerates. The default is 0.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	// +optional
	MaxFailed int `json:"maxFailed,omitempty"`

	// ProgressDeadline is how long a changed XR can take to become healthy before it fails.
	// +kubebuilder:default="30m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s')",message="must be a duration of at least 1s"
	// +optional
	ProgressDeadline metav1.Duration `json:"progressDeadline,omitzero"`

	// SettlingTime is how long a changed XR must stay healthy to pass its trial. It is also how long a
	// failing XR has to recover.
	// +kubebuilder:default="2m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="must be a duration that is not negative"
	// +optional
	SettlingTime *metav1.Duration `json:"settlingTime,omitempty"`

	// OnFailure specifies what happens when more than maxFailed XRs fail. Rollback counts only the XRs
	// that fail on trial, and no consumer. A rollback that would delete a resource halts instead.
	// +kubebuilder:default=Halt
	// +kubebuilder:validation:Enum=Halt;Rollback
	// +optional
	OnFailure string `json:"onFailure,omitempty"`

	// OnDeletion specifies what happens when a preview predicts a deletion that is not approved, or
	// a trial sees one. Neither value releases a protected or shared resource.
	// +kubebuilder:default=Halt
	// +kubebuilder:validation:Enum=Halt;Proceed
	// +optional
	OnDeletion string `json:"onDeletion,omitempty"`

	// ExcludedNamespaces names the namespaces whose XRs, and the XRs of whose claims, move last. Neither
	// they nor the consumers there halt a rollout or delay its completion.
	// +kubebuilder:validation:MaxItems=1000
	// +listType=set
	// +optional
	ExcludedNamespaces []string `json:"excludedNamespaces,omitempty"`

	// Paused keeps all XRs on their current revisions. Only an abort still moves them.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// Approval lets one rollout proceed. It has no effect on other rollouts.
	// +optional
	Approval *RolloutApproval `json:"approval,omitempty"`

	// Abort returns the XRs that the rollout has moved, which deletes the unprotected resources that only
	// the aborted revision desires. It also applies to revisions that differ from the named one only in labels.
	// +optional
	Abort *RolloutAbort `json:"abort,omitempty"`
}

// RolloutComposition refers to a Composition.
type RolloutComposition struct {
	// Name of the Composition.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// RolloutStep waits for its approval, moves its XRs, waits until they have passed, and then soaks. A
// step without a selector, a percentage or a count moves no XR.
// +kubebuilder:validation:XValidation:rule="!(has(self.percent) && has(self.count))",message="percent and count exclude each other"
// +kubebuilder:validation:MinProperties=1
type RolloutStep struct {
	// Selector matches the labels of XRs, which tenants can set.
	// +optional
	Selector *metav1.LabelSelector `json:"selector,omitempty"`

	// NamespaceSelector matches the labels of the namespace of an XR or its claim. It never matches an
	// XR that has no such namespace.
	// +optional
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`

	// Percent limits the changed XRs to this share of the matching ones, rounded up. XRs that earlier
	// steps changed count toward it.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +optional
	Percent int `json:"percent,omitempty"`

	// Count is like percent, as a number of XRs.
	// +kubebuilder:validation:Minimum=1
	// +optional
	Count int `json:"count,omitempty"`

	// Soak is how long to wait after the step's XRs have passed, such as "30m".
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="must be a duration that is not negative"
	// +optional
	Soak metav1.Duration `json:"soak,omitzero"`

	// Approval, if Manual, keeps the step from starting until spec.approval covers it.
	// +kubebuilder:validation:Enum=Automatic;Manual
	// +optional
	Approval string `json:"approval,omitempty"`
}

// MovesXRs reports whether the step selects XRs, as opposed to only waiting.
func (s *RolloutStep) MovesXRs() bool {
	return s.Selector != nil || s.NamespaceSelector != nil || s.Percent > 0 || s.Count > 0
}

// RolloutApproval approves steps, deletions or exceptions for one rollout.
// +kubebuilder:validation:MinProperties=2
type RolloutApproval struct {
	// Rollout is the ID of the rollout, as in status.id.
	// +kubebuilder:validation:MinLength=1
	Rollout string `json:"rollout"`

	// Step approves this step and all earlier ones, even if they have no canary. It shortens no soak.
	// +kubebuilder:validation:Minimum=1
	// +optional
	Step int `json:"step,omitempty"`

	// Deletions lists the resource names that may be deleted, as in status.deletions. A protected or
	// shared resource still awaits a prune.
	// +listType=atomic
	// +optional
	Deletions []string `json:"deletions,omitempty"`

	// WaivePreviews moves the XRs whose previews fail. They still have their trials.
	// +optional
	WaivePreviews bool `json:"waivePreviews,omitempty"`

	// AllowUnhealthy moves the XRs that were not healthy beforehand without waiting for them to recover,
	// and lets the rollout complete with them.
	// +optional
	AllowUnhealthy bool `json:"allowUnhealthy,omitempty"`

	// Full moves all remaining XRs without steps, soaks or trials, even if XRs have failed. Deletions and
	// failed previews still need their own approvals, and a protected resource still awaits a prune.
	// +optional
	Full bool `json:"full,omitempty"`
}

// RolloutAbort names the revision to abort.
type RolloutAbort struct {
	// Revision is the name of a CompositionRevision, as in status.targetRevision.
	// +kubebuilder:validation:MinLength=1
	Revision string `json:"revision"`
}

// RolloutPolicy moves the XRs of a Composition to each new revision in steps. It previews each XR
// first, and halts when XRs become unhealthy.
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories=crosswatch
// +kubebuilder:printcolumn:name="COMPOSITION",type="string",JSONPath=".spec.compositionRef.name"
// +kubebuilder:printcolumn:name="PHASE",type="string",JSONPath=".status.phase"
// +kubebuilder:printcolumn:name="STEP",type="integer",JSONPath=".status.step"
// +kubebuilder:printcolumn:name="UPDATED",type="integer",JSONPath=".status.updated"
// +kubebuilder:printcolumn:name="BEHIND",type="integer",JSONPath=".status.behind"
// +kubebuilder:printcolumn:name="UNHEALTHY",type="integer",JSONPath=".status.unhealthy"
// +kubebuilder:printcolumn:name="FAILED",type="integer",JSONPath=".status.failed"
// +kubebuilder:printcolumn:name="TOTAL",type="integer",JSONPath=".status.total"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:printcolumn:name="ID",type="string",priority=1,JSONPath=".status.id"
// +kubebuilder:printcolumn:name="STABLE",type="string",priority=1,JSONPath=".status.stableRevision"
// +kubebuilder:printcolumn:name="TARGET",type="string",priority=1,JSONPath=".status.targetRevision"
type RolloutPolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec RolloutPolicySpec `json:"spec"`

	// +optional
	// +kubebuilder:default={observedGeneration:-1}
	Status RolloutPolicyStatus `json:"status,omitzero"`
}

// IsAborted reports whether spec.abort applies to the target.
func (p *RolloutPolicy) IsAborted() bool { return p.Aborts(p.Status.TargetRevision) }

// Aborts reports whether the revision is unproven, and has the content of the one that spec.abort names.
func (p *RolloutPolicy) Aborts(revision string) bool {
	if p.Spec.Abort == nil {
		return false
	}
	named := p.Status.Unproven(p.Spec.Abort.Revision)
	r := p.Status.Unproven(revision)
	return named != nil && r != nil && named.Content == r.Content
}

// AllowsDeletion reports whether the current rollout may delete the resources with the resource name.
func (p *RolloutPolicy) AllowsDeletion(resourceName string) bool {
	return p.Spec.OnDeletion == OnDeletionProceed || slices.Contains(p.CurrentApproval().Deletions, resourceName)
}

// Excludes reports whether spec.excludedNamespaces has the namespace, which may be empty.
func (p *RolloutPolicy) Excludes(namespace string) bool {
	return namespace != "" && slices.Contains(p.Spec.ExcludedNamespaces, namespace)
}

// CurrentApproval returns spec.approval if it names the current rollout, or else the zero value.
func (p *RolloutPolicy) CurrentApproval() RolloutApproval {
	if a := p.Spec.Approval; a != nil && a.Rollout == p.Status.ID {
		return *a
	}
	return RolloutApproval{}
}

// RolloutPolicyList is a list of RolloutPolicies.
// +kubebuilder:object:root=true
type RolloutPolicyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []RolloutPolicy `json:"items"`
}
