// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// RolloutPhase summarizes a rollout: Progressing, AwaitingApproval, Paused, RollingBack, Halted,
// RolledBack, Invalid or Complete.
type RolloutPhase string

// The phases of a rollout.
const (
	RolloutProgressing      RolloutPhase = "Progressing"
	RolloutAwaitingApproval RolloutPhase = "AwaitingApproval"
	RolloutPaused           RolloutPhase = "Paused"
	RolloutRollingBack      RolloutPhase = "RollingBack"
	RolloutHalted           RolloutPhase = "Halted"
	RolloutRolledBack       RolloutPhase = "RolledBack"
	RolloutInvalid          RolloutPhase = "Invalid"
	RolloutComplete         RolloutPhase = "Complete"
)

// IsStalled reports whether the rollout has failed, so that kstatus reports Failed.
func (p RolloutPhase) IsStalled() bool {
	return p == RolloutHalted || p == RolloutRolledBack || p == RolloutInvalid
}

// Reasons of a RolloutPolicy's Ready, Reconciling and Stalled conditions. ReasonAborted,
// ReasonRolledBack and ReasonReverted are also the values of status.returning.
const (
	ReasonRolloutComplete     = "RolloutComplete"
	ReasonWaitingForRevision  = "WaitingForRevision"
	ReasonPreviewing          = "Previewing"
	ReasonMoving              = "Moving"
	ReasonWaitingForHealth    = "WaitingForHealth"
	ReasonSoaking             = "Soaking"
	ReasonApprovalRequired    = "ApprovalRequired"
	ReasonNoCanary            = "NoCanary"
	ReasonRolloutPaused       = "RolloutPaused"
	ReasonTooManyFailures     = "TooManyFailures"
	ReasonWouldDelete         = "WouldDelete"
	ReasonRollbackWouldDelete = "RollbackWouldDelete"
	ReasonCannotReturn        = "CannotReturn"
	ReasonAborted             = "Aborted"
	ReasonRolledBack          = "RolledBack"
	ReasonReverted            = "Reverted"
	ReasonCompositionNotFound = "CompositionNotFound"
	ReasonConflictingPolicy   = "ConflictingPolicy"
)

// Reasons of a RolloutFailure, besides ReasonWouldDelete.
const (
	ReasonUnhealthy        = "Unhealthy"
	ReasonDeadlineExceeded = "DeadlineExceeded"
	ReasonPreviewFailed    = "PreviewFailed"
)

// Reasons of an XR's RevisionAssigned condition, and of a RolloutMove.
const (
	// ReasonNotMoved means that the XR got its revision by other means than a rollout.
	ReasonNotMoved = "NotMoved"
	// ReasonUnchanged means that the preview showed no change, so the XR proves nothing.
	ReasonUnchanged = "Unchanged"
	// ReasonCanary means that the XR was healthy and has changed.
	ReasonCanary = "Canary"
	// ReasonAlreadyFailing and ReasonAlreadyPending mean that the XR has changed, but was not healthy.
	// It can pass, but it cannot fail.
	ReasonAlreadyFailing = "AlreadyFailing"
	ReasonAlreadyPending = "AlreadyPending"
	// ReasonReturned means that the XR went back to the stable revision.
	ReasonReturned = "Returned"
)

// RolloutPolicyStatus is the persistent state of a rollout. Its size does not depend on the number
// of XRs.
type RolloutPolicyStatus struct {
	commonv1.ObservedStatus `json:",inline"`

	// Phase summarizes the conditions.
	Phase RolloutPhase `json:"phase,omitempty"`

	// Definition is the name of the XRD that defines the XRs.
	Definition string `json:"definition,omitempty"`

	// StableRevision is the revision that new XRs get, and to which a rollback returns.
	StableRevision string `json:"stableRevision,omitempty"`

	// TargetRevision is the Composition's newest revision, unless catchingUp is true.
	TargetRevision string `json:"targetRevision,omitempty"`

	// CatchingUp is true while the target is an earlier revision, which the revision selectors of some
	// XRs ask for. Its rollout follows that of the newest revision.
	CatchingUp bool `json:"catchingUp,omitempty"`

	// Returning is Aborted, RolledBack or Reverted while XRs must go back to the stable revision.
	Returning string `json:"returning,omitempty"`

	// Step is the current step. The final, implicit step follows the last one of the spec.
	Step int `json:"step,omitempty"`

	// ChangedInStep counts the XRs that the current step has changed.
	ChangedInStep int `json:"changedInStep,omitempty"`

	// Total counts the XRs that would use the target revision without the policy.
	// +optional
	Total int `json:"total"`

	// Updated counts the XRs that use the target revision.
	// +optional
	Updated int `json:"updated"`

	// InFlight counts the XRs to which maxInFlight applies.
	InFlight int `json:"inFlight,omitempty"`

	// Failed counts the XRs to which maxFailed applies.
	// +optional
	Failed int `json:"failed"`

	// Skipped counts the XRs that stay behind without failing: they are paused, their preview also
	// fails on the stable revision, or their revision selector asks for another revision.
	Skipped int `json:"skipped,omitempty"`

	// StartedAt is when the target revision last changed.
	StartedAt *metav1.MicroTime `json:"startedAt,omitempty"`

	// StepStartedAt is when the current step was reached.
	StepStartedAt *metav1.MicroTime `json:"stepStartedAt,omitempty"`

	// SoakStartedAt is set while the current step soaks.
	SoakStartedAt *metav1.MicroTime `json:"soakStartedAt,omitempty"`

	// CompletedAt is when the rollout of the target revision was last complete.
	CompletedAt *metav1.MicroTime `json:"completedAt,omitempty"`

	// LastHandledReconcileAt is the last value of the annotation crossplane.io/reconcile-requested-at,
	// which retries a halted or rolled back rollout.
	LastHandledReconcileAt string `json:"lastHandledReconcileAt,omitempty"`

	// Moves lists the XRs that may switch revision and have not passed yet. It is written before they
	// switch.
	// +listType=atomic
	Moves []RolloutMove `json:"moves,omitempty"`

	// Failures describes up to 10 of the XRs that failed or halted the rollout.
	// +listType=atomic
	Failures []RolloutFailure `json:"failures,omitempty"`

	// History describes the last 10 rollouts that completed or were superseded, oldest first. It also keeps
	// the last complete one, and those of revisions that XRs still select.
	// +listType=atomic
	History []RolloutRecord `json:"history,omitempty"`

	// DeletionApprovals records the revisions that spec.approval.allowDeletions has named, so that
	// restoring an old version of the policy does not approve other deletions.
	// +listType=atomic
	DeletionApprovals []RolloutDeletionApproval `json:"deletionApprovals,omitempty"`
}

// IsTargetStable reports whether the target is the stable revision.
func (s *RolloutPolicyStatus) IsTargetStable() bool { return s.TargetRevision == s.StableRevision }

// RolloutXR identifies an XR of the Composition's kind.
type RolloutXR struct {
	// Namespace is empty for a cluster-scoped XR.
	Namespace string `json:"namespace,omitempty"`

	// Name of the XR.
	Name string `json:"name"`
}

// Key returns "namespace/name", or the name of a cluster-scoped XR.
func (x RolloutXR) Key() string {
	if x.Namespace == "" {
		return x.Name
	}
	return x.Namespace + "/" + x.Name
}

// RolloutMove allows one XR to switch to a revision, and follows it until it has passed.
type RolloutMove struct {
	RolloutXR `json:",inline"`

	// UID of the XR.
	UID types.UID `json:"uid"`

	// Revision to which the XR switches.
	Revision string `json:"revision"`

	// Reason becomes the reason of the XR's RevisionAssigned condition.
	Reason string `json:"reason"`

	// StartedAt is when the move was allowed.
	StartedAt metav1.MicroTime `json:"startedAt"`

	// HealthySince is set while the XR is healthy on the revision.
	HealthySince *metav1.MicroTime `json:"healthySince,omitempty"`

	// Settles is true if the settling time applies.
	Settles bool `json:"settles,omitempty"`

	// DeletionDelay is how long the XR must stay healthy for its deletions to take effect.
	// +optional
	DeletionDelay metav1.Duration `json:"deletionDelay,omitzero"`

	// Released is true once the XR no longer counts toward maxInFlight.
	Released bool `json:"released,omitempty"`

	// Failure is Unhealthy or DeadlineExceeded from the time that the XR fails until it passes.
	Failure string `json:"failure,omitempty"`
}

// RolloutFailure describes an XR that failed or halted the rollout.
type RolloutFailure struct {
	RolloutXR `json:",inline"`

	// Reason is Unhealthy, DeadlineExceeded, PreviewFailed or WouldDelete.
	Reason string `json:"reason"`

	// Message is the cause.
	Message string `json:"message,omitempty"`
}

// RolloutRecord describes a past rollout.
type RolloutRecord struct {
	// Revision that was the target.
	Revision string `json:"revision"`

	// Phase is Complete, or the phase in which another revision superseded this one.
	Phase RolloutPhase `json:"phase"`

	// StartedAt is when the revision became the target.
	StartedAt metav1.MicroTime `json:"startedAt"`

	// EndedAt is when the rollout completed or was superseded.
	EndedAt metav1.MicroTime `json:"endedAt"`

	// Updated counts the XRs that used the revision at the end.
	Updated int `json:"updated,omitempty"`

	// Failed counts the XRs that had failed at the end.
	Failed int `json:"failed,omitempty"`
}

// RolloutDeletionApproval records that a user approved the deletions of a revision.
type RolloutDeletionApproval struct {
	// Revision that spec.approval named.
	Revision string `json:"revision"`

	// Number is the revision's spec.revision at the time, or 0 if it no longer existed. A revert raises spec.revision.
	Number int64 `json:"number,omitempty"`

	// Expired is true if the approval belongs to an earlier rollout of the revision, and has no effect.
	Expired bool `json:"expired,omitempty"`
}
