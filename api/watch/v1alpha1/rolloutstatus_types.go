// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// RolloutPhase summarizes a rollout: Waiting, Progressing, AwaitingApproval, Paused, RollingBack, Halted,
// RolledBack, Invalid or Complete.
type RolloutPhase string

// The phases of a rollout.
const (
	RolloutWaiting          RolloutPhase = "Waiting"
	RolloutProgressing      RolloutPhase = "Progressing"
	RolloutAwaitingApproval RolloutPhase = "AwaitingApproval"
	RolloutPaused           RolloutPhase = "Paused"
	RolloutRollingBack      RolloutPhase = "RollingBack"
	RolloutHalted           RolloutPhase = "Halted"
	RolloutRolledBack       RolloutPhase = "RolledBack"
	RolloutInvalid          RolloutPhase = "Invalid"
	RolloutComplete         RolloutPhase = "Complete"
)

// IsStalled reports whether the rollout has failed, and needs an administrator.
func (p RolloutPhase) IsStalled() bool {
	return p == RolloutHalted || p == RolloutRolledBack || p == RolloutInvalid
}

// TypeRolledOut is the condition that describes the rollout. It is True in the phase Complete. kstatus
// does not interpret it, so that a rollout never blocks the sync that would repair it.
const TypeRolledOut = "RolledOut"

// Reasons of the RolledOut condition. ReasonAborted, ReasonRolledBack and ReasonReverted are also the
// states of a withdrawn revision, and the reasons of the moves that return its XRs.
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
	ReasonUnhealthyXRs        = "UnhealthyXRs"
	ReasonMixedFleet          = "MixedFleet"
	ReasonCannotReturn        = "CannotReturn"
	ReasonAborted             = "Aborted"
	ReasonRolledBack          = "RolledBack"
	ReasonReverted            = "Reverted"
	ReasonCompositionNotFound = "CompositionNotFound"
	ReasonConflictingPolicy   = "ConflictingPolicy"
)

// Reasons of a RolloutFailure, besides ReasonWouldDelete, ReasonRolloutPaused and the states of revisions.
const (
	ReasonUnhealthy        = "Unhealthy"
	ReasonDeadlineExceeded = "DeadlineExceeded"
	ReasonNotRecovered     = "NotRecovered"
	ReasonPreviewFailed    = "PreviewFailed"
)

// Reasons of a RolloutMove, and of the revision record in an XR's status.
const (
	// ReasonNotMoved means that the XR got its revision by other means than a rollout.
	ReasonNotMoved = "NotMoved"
	// ReasonUnchanged means that the preview showed no change, so the XR proves nothing.
	ReasonUnchanged = "Unchanged"
	// ReasonCanary means that the XR has changed, and was healthy or broken by an earlier target.
	ReasonCanary = "Canary"
	// ReasonAlreadyFailing and ReasonAlreadyPending mean that the XR has changed, but was not healthy.
	ReasonAlreadyFailing = "AlreadyFailing"
	ReasonAlreadyPending = "AlreadyPending"
)

// States of a RolloutRevision that is not withdrawn.
const (
	// RevisionUnfinished is newer than the stable revision, so a revert withdraws it.
	RevisionUnfinished = "Unfinished"
	// RevisionQueued is older. It is rolled out if the revision selector of an XR asks for it.
	RevisionQueued = "Queued"
)

// RolloutPolicyStatus is the persistent state of a rollout. Its size does not depend on the number
// of XRs.
type RolloutPolicyStatus struct {
	commonv1.ObservedStatus `json:",inline"`

	// Phase summarizes the conditions.
	Phase RolloutPhase `json:"phase,omitempty"`

	// ID identifies the current rollout. It is random.
	ID string `json:"id,omitempty"`

	// Origin is the UID of the policy that derived this status. A successor inherits it.
	Origin types.UID `json:"origin,omitempty"`

	// Definition is the name of the XRD that defines the XRs.
	Definition string `json:"definition,omitempty"`

	// StableRevision is the revision that new XRs get, and to which a rollback returns.
	StableRevision string `json:"stableRevision,omitempty"`

	// StableContent is the stable revision's content, as in revisions.
	StableContent string `json:"stableContent,omitempty"`

	// TargetRevision is the Composition's newest revision. Once that is stable, it can be a queued one.
	TargetRevision string `json:"targetRevision,omitempty"`

	// ObservedRevision is the spec.revision of the newest revision that this status accounts for.
	ObservedRevision int64 `json:"observedRevision,omitempty"`

	// Revisions lists the revisions whose rollouts are unfinished or withdrawn.
	// +listType=atomic
	Revisions []RolloutRevision `json:"revisions,omitempty"`

	// MixedFleet is true from the time that a policy without a status found XRs on different revisions
	// until it is resumed.
	MixedFleet bool `json:"mixedFleet,omitempty"`

	// StepsHash identifies the steps of the current rollout.
	StepsHash string `json:"stepsHash,omitempty"`

	// Step is the current step. The final, implicit step follows the last one of the spec.
	Step int `json:"step,omitempty"`

	// ChangedInStep counts the XRs that the current step has changed.
	ChangedInStep int `json:"changedInStep,omitempty"`

	// Total counts the XRs that would use the target revision without the policy.
	// +optional
	Total int `json:"total"`

	// Updated counts the XRs that use the content of the target revision.
	// +optional
	Updated int `json:"updated"`

	// InFlight counts the XRs to which maxInFlight applies.
	InFlight int `json:"inFlight,omitempty"`

	// Failed counts the XRs to which maxFailed applies.
	// +optional
	Failed int `json:"failed"`

	// Behind counts the XRs that the policy keeps off the revision that they would otherwise use.
	// +optional
	Behind int `json:"behind"`

	// Unhealthy counts the XRs that are failing, or that have not been healthy since before they moved.
	// +optional
	Unhealthy int `json:"unhealthy"`

	// Consumers counts the XRs of the same shard that the current trials include as consumers.
	Consumers int `json:"consumers,omitempty"`

	// ConsumersPassed is true once an XR that has consumers has passed in the current step. The later
	// trials of the step include no consumers.
	ConsumersPassed bool `json:"consumersPassed,omitempty"`

	// Skipping counts the XRs that would delete resources, and that skip a revision on their way to the
	// target. Nothing that such a revision sets, such as an Orphan policy, applies to them.
	Skipping int `json:"skipping,omitempty"`

	// Awaited is set while the rollout waits for an XR.
	Awaited *RolloutWait `json:"awaited,omitempty"`

	// StartedAt is when the current rollout started.
	StartedAt *metav1.MicroTime `json:"startedAt,omitempty"`

	// StepStartedAt is when the current step was reached.
	StepStartedAt *metav1.MicroTime `json:"stepStartedAt,omitempty"`

	// SoakStartedAt is set while the current step soaks.
	SoakStartedAt *metav1.MicroTime `json:"soakStartedAt,omitempty"`

	// CompletedAt is when the rollout of the target revision was complete.
	CompletedAt *metav1.MicroTime `json:"completedAt,omitempty"`

	// LastHandledReconcileAt is the last value of the annotation crossplane.io/reconcile-requested-at,
	// which resumes a halted or rolled back rollout.
	LastHandledReconcileAt string `json:"lastHandledReconcileAt,omitempty"`

	// ResumedAt is when that value was handled. Trials disregard the earlier deletions that are done.
	ResumedAt *metav1.MicroTime `json:"resumedAt,omitempty"`

	// Moves lists the XRs that may switch revision and have not passed yet. It is written before they
	// switch.
	// +listType=atomic
	Moves []RolloutMove `json:"moves,omitempty"`

	// Failures describes up to maxFailed + 10 failed XRs. They stay listed during a halt, even if they
	// recover or are deleted.
	// +listType=atomic
	Failures []RolloutFailure `json:"failures,omitempty"`

	// Skipped describes up to 10 XRs that stay behind, or stay unhealthy, without halting the rollout.
	// +listType=atomic
	Skipped []RolloutFailure `json:"skipped,omitempty"`

	// Deletions has the totals of the predicted deletions, of those in trials and of those that await a prune.
	// Of more than 200 entries, it lists
	// those that halt the rollout first.
	// +listType=atomic
	Deletions []RolloutDeletion `json:"deletions,omitempty"`

	// History describes the last 10 rollouts that completed or were superseded, oldest first. No decision
	// depends on it.
	// +listType=atomic
	History []RolloutRecord `json:"history,omitempty"`
}

// IsTargetStable reports whether the target is the stable revision.
func (s *RolloutPolicyStatus) IsTargetStable() bool { return s.TargetRevision == s.StableRevision }

// Unproven returns a pointer to the revision's entry in Revisions, or nil.
func (s *RolloutPolicyStatus) Unproven(revision string) *RolloutRevision {
	if i := slices.IndexFunc(s.Revisions, func(r RolloutRevision) bool { return r.Name == revision }); i >= 0 {
		return &s.Revisions[i]
	}
	return nil
}

// RolloutWait describes one thing that a rollout waits for.
type RolloutWait struct {
	// For names an XR and what has to happen, as a phrase that follows "waits for".
	For string `json:"for"`

	// Until is when the wait ends, with a success or a failure. It is unset if that is unknown.
	Until *metav1.Time `json:"until,omitempty"`
}

// RolloutRevision is a revision that has not completed a rollout.
type RolloutRevision struct {
	// Name of the CompositionRevision.
	Name string `json:"name"`

	// Content is a hash of the revision's spec and its crosswatch.io annotations.
	Content string `json:"content"`

	// State is Unfinished or Queued or, for a withdrawn revision, Aborted, RolledBack or Reverted.
	State string `json:"state"`

	// Since is when the revision was listed.
	Since metav1.MicroTime `json:"since"`

	// Failed is true if an earlier rollout of the revision ended in a halt. Its content then reaches no
	// further XR until the policy is resumed.
	Failed bool `json:"failed,omitempty"`
}

// IsWithdrawn reports whether the XRs that were moved to the revision, which may be nil, must return.
func (r *RolloutRevision) IsWithdrawn() bool {
	return r != nil && r.State != RevisionUnfinished && r.State != RevisionQueued
}

// RolloutXR identifies an XR.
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

// RolloutMove allows one XR to switch to a revision, and follows its trial until it has passed.
type RolloutMove struct {
	RolloutXR `json:",inline"`

	// UID of the XR.
	UID types.UID `json:"uid"`

	// Tenant is the namespace of the XR or its claim.
	Tenant string `json:"tenant,omitempty"`

	// Revision to which the XR switches.
	Revision string `json:"revision"`

	// Content of that revision.
	Content string `json:"content"`

	// From is the last proven revision that the XR used.
	From string `json:"from,omitempty"`

	// LeftAt is when the XR was allowed to leave that revision.
	LeftAt metav1.MicroTime `json:"leftAt"`

	// Reason is Unchanged, Canary, AlreadyFailing or AlreadyPending or, for a return, Aborted, RolledBack or Reverted.
	Reason string `json:"reason"`

	// StartedAt is when the move was allowed.
	StartedAt metav1.MicroTime `json:"startedAt"`

	// TrialStartedAt is StartedAt, or that of an earlier move whose trial has not passed. A fix has to repair
	// what went wrong since.
	TrialStartedAt metav1.MicroTime `json:"trialStartedAt"`

	// ArrivedAt is set once the XR has switched.
	ArrivedAt *metav1.MicroTime `json:"arrivedAt,omitempty"`

	// WaitingSince is the start of the progress deadline, which does not run while a deletion is pending.
	WaitingSince *metav1.MicroTime `json:"waitingSince,omitempty"`

	// FailingSince is set from a failure of the XR or a consumer until they are healthy again.
	FailingSince *metav1.MicroTime `json:"failingSince,omitempty"`

	// HealthySince is set while the XR is healthy on the revision.
	HealthySince *metav1.MicroTime `json:"healthySince,omitempty"`

	// SettledAt is set once the XR has stayed healthy for the settling time.
	SettledAt *metav1.MicroTime `json:"settledAt,omitempty"`

	// WithConsumers is true if the trial includes the XRs that compose or require this one, at any distance.
	WithConsumers bool `json:"withConsumers,omitempty"`

	// Consumer is the one that the trial waits for, until it is healthy again.
	Consumer *RolloutObject `json:"consumer,omitempty"`

	// AfterTrial is true if the XR had passed, and has failed since. Only its own health counts.
	AfterTrial bool `json:"afterTrial,omitempty"`

	// Recovering is true while the XR still reports the failure that it had before the move.
	Recovering bool `json:"recovering,omitempty"`

	// Suspect is true if no other XR may move until this one has passed or failed.
	Suspect bool `json:"suspect,omitempty"`

	// Failure is Unhealthy, DeadlineExceeded or NotRecovered from the time that the XR fails until it passes.
	Failure string `json:"failure,omitempty"`

	// OwnFailure is true if the XR itself failed on trial. Only such failures can cause a rollback.
	OwnFailure bool `json:"ownFailure,omitempty"`
}

// RolloutFailure describes an XR that failed or stays behind.
type RolloutFailure struct {
	RolloutXR `json:",inline"`

	// Tenant is the namespace of the failing XR or its claim.
	Tenant string `json:"tenant,omitempty"`

	// Consumer is set if the failing XR is a consumer of this one.
	Consumer *RolloutObject `json:"consumer,omitempty"`

	// OwnFailure is as in moves.
	OwnFailure bool `json:"ownFailure,omitempty"`

	// Reason is Unhealthy, DeadlineExceeded or PreviewFailed. For a skipped XR, it can also be NotRecovered,
	// WouldDelete, RolloutPaused or the state of the revision that the XR selects.
	Reason string `json:"reason"`

	// Message is the cause.
	Message string `json:"message,omitempty"`
}

// RolloutRecord describes a past rollout.
type RolloutRecord struct {
	// ID of the rollout.
	ID string `json:"id"`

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

// RolloutObject identifies an XR of any kind.
type RolloutObject struct {
	RolloutXR `json:",inline"`

	// APIVersion of the XR.
	APIVersion string `json:"apiVersion,omitempty"`

	// Kind of the XR.
	Kind string `json:"kind,omitempty"`
}

// States of a RolloutDeletion, in the order in which the status lists them.
const (
	// DeletionHalts needs an approval, and halts the rollout.
	DeletionHalts = "Halts"
	// DeletionUnapproved needs an approval, but does not halt the rollout.
	DeletionUnapproved = "Unapproved"
	// DeletionAwaitsPrune is held for a reason that no approval ends.
	DeletionAwaitsPrune = "AwaitsPrune"
	// DeletionAwaitsMove is held by an XR that has yet to move. The target may desire the resource again.
	DeletionAwaitsMove = "AwaitsMove"
	// DeletionApproved has yet to happen.
	DeletionApproved = "Approved"
)

// EffectLosesKeys is the effect of an update that removes keys from the values of a protected Helm
// Release, or from the variables of a protected Workspace. It needs the same approval as a deletion.
const EffectLosesKeys = "LosesKeys"

// RolloutDeletion counts the similar resources that a rollout would delete.
type RolloutDeletion struct {
	// ResourceName is the resources' key in the desired state.
	ResourceName string `json:"resourceName"`

	// Kind of the resources.
	Kind string `json:"kind,omitempty"`

	// Effect is Destroys or Orphans, or Deletes for an object without data of its own. It is LosesKeys
	// for a Release or Workspace that stays, but loses keys of its values or variables.
	Effect string `json:"effect,omitempty"`

	// LostKeys names the keys that the resource of the example XR would lose.
	LostKeys string `json:"lostKeys,omitempty"`

	// Protected is true for resources that store data.
	Protected bool `json:"protected,omitempty"`

	// NeedsPrune is true if the resources await a prune after an approval.
	NeedsPrune bool `json:"needsPrune,omitempty"`

	// State is Halts, Unapproved, AwaitsPrune, AwaitsMove or Approved.
	State string `json:"state"`

	// Total counts the resources.
	Total int `json:"total"`

	// Started counts those that are already undesired or deleted. Previews predict the others.
	Started int `json:"started,omitempty"`

	// Example is one of the XRs that have such a resource.
	Example RolloutObject `json:"example"`

	// Tenant is the namespace of that XR or its claim.
	Tenant string `json:"tenant,omitempty"`
}
