// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// HistoryQueries takes a HistorySpec and returns a HistoryStatus.
var HistoryQueries = Resource{Name: "historyqueries", Kind: "HistoryQuery"}

// CauseKindNotReconciled is the cause in the BadRequest error for an object that is neither an XR
// nor a claim.
const CauseKindNotReconciled metav1.CauseType = "KindNotReconciled"

// HistorySpec asks for the recent reconciles of an XR.
type HistorySpec struct {
	// Object is the XR or its claim. The caller needs permission to get the object and the XR.
	Object ObjectReference `json:"object"`
	// Limit, if positive, is the maximum number of reconciles.
	Limit int `json:"limit,omitempty"`
}

// HistoryStatus lists the recent reconciles of an XR. They always fit in one page.
type HistoryStatus struct {
	// XR identifies the composite resource.
	XR ObjectReference `json:"xr"`
	// Reconciles are sorted newest first.
	Reconciles []Reconcile `json:"reconciles"`
}

// A Reconcile describes one finished reconcile of an XR.
type Reconcile struct {
	// Number counts the reconciles since the XR's history began. A gap means that some were dropped.
	// It is zero if the caller cannot list the XRs of all namespaces, or cannot see every reconcile.
	Number    int64            `json:"number,omitempty"`
	StartTime metav1.MicroTime `json:"startTime"`
	Duration  metav1.Duration  `json:"duration"`
	Trigger   Trigger          `json:"trigger"`
	// Priority is the one with which the reconcile left the queue. It is empty if the caller cannot
	// list the XRs of all namespaces, or cannot read the trigger's object.
	Priority Priority `json:"priority,omitempty"`
	// Revision is the name of the CompositionRevision, if one was selected.
	Revision string `json:"revision,omitempty"`
	// Steps are in pipeline order, and end at the first failure.
	Steps []ReconcileStep `json:"steps,omitempty"`
	// Writes are in order of completion, except that concurrent applies are sorted by resource
	// name. An apply that needed no request is not a write.
	Writes []Write `json:"writes,omitempty"`
	// OmittedWrites counts the writes that exceeded the length limit of Writes.
	OmittedWrites int `json:"omittedWrites,omitempty"`
	// Result is the result label of the crosswatch_reconciles_total metric, such as "synced".
	Result string `json:"result"`
	// Error reveals no more than the message of the XR's Synced condition.
	Error string `json:"error,omitempty"`
	// TraceID is set if an OpenTelemetry trace was sampled.
	TraceID string `json:"traceID,omitempty"`
}

// A Priority orders the reconciles that are due.
type Priority string

// Values of Priority.
const (
	// PriorityUrgent is for a user's change, and for events that concern few XRs.
	PriorityUrgent Priority = "Urgent"
	// PriorityBulk is for other events, such as a fan-out, and for retries and deadlines.
	PriorityBulk Priority = "Bulk"
	// PriorityPeriodic is for an expired response, a poll interval, a repeated apply or the resync.
	PriorityPeriodic Priority = "Periodic"
)

// A TriggerReason says why a reconcile started.
type TriggerReason string

// Reasons that describe an event on Trigger.Object.
const (
	TriggerCreated TriggerReason = "Created"
	TriggerChanged TriggerReason = "Changed"
	TriggerDeleted TriggerReason = "Deleted"
)

// Reasons for reconciles without an event.
const (
	// TriggerStartup is the XR's first reconcile since its controller started.
	TriggerStartup TriggerReason = "Startup"
	// TriggerRetry follows a reconcile that failed, had a conflict or waited for a watch.
	TriggerRetry TriggerReason = "Retry"
	// TriggerPoll means that the XR's poll interval elapsed.
	TriggerPoll TriggerReason = "Poll"
	// TriggerResponseExpired means that the TTL of a function response ended.
	TriggerResponseExpired TriggerReason = "ResponseExpired"
	// TriggerResync means that the sync interval elapsed.
	TriggerResync TriggerReason = "Resync"
	// TriggerRequeue covers the rest, such as a restarted watch or the end of a grace period.
	TriggerRequeue TriggerReason = "Requeue"
)

// A Trigger is the cause of a reconcile. It describes only one of several coalesced events.
type Trigger struct {
	Reason TriggerReason `json:"reason"`
	// Object is zero if there was no event. It has no namespace and name if the caller cannot
	// read the object, and is zero if such an object is in another namespace than the XR.
	Object ObjectReference `json:"object,omitzero"`
	// Delay is the time from the event to the start of the reconcile.
	Delay metav1.Duration `json:"delay,omitzero"`
}

// A ReconcileStep describes one pipeline step.
type ReconcileStep struct {
	Name     string `json:"name"`
	Function string `json:"function"`
	// Duration includes the time to read required resources, but not the wait for a busy function.
	Duration metav1.Duration `json:"duration"`
	// Calls counts the attempts to call the function, and CacheHits the responses that were reused.
	Calls     int `json:"calls"`
	CacheHits int `json:"cacheHits"`
	// Failed is true after an error or a fatal result.
	Failed bool `json:"failed,omitempty"`
}

// A WriteAction says what a write did, or would have done if it had not failed.
type WriteAction string

// Values of WriteAction.
const (
	WriteCreate WriteAction = "Create"
	WriteUpdate WriteAction = "Update"
	WriteDelete WriteAction = "Delete"
	// WriteCorrectDrift reverted another client's change.
	WriteCorrectDrift WriteAction = "CorrectDrift"
	// WriteNoOp is an apply that the API server accepted without changing the object.
	WriteNoOp WriteAction = "NoOp"
)

// A Write describes a request to change the XR, a composed resource or a connection Secret.
type Write struct {
	Action WriteAction `json:"action"`
	// Object has no namespace and name if the caller cannot read the object.
	Object      ObjectReference `json:"object"`
	Subresource string          `json:"subresource,omitempty"`
	Duration    metav1.Duration `json:"duration"`
	// Failure is the HTTP status text, or "Error" if there was no response. It is empty on success.
	Failure string `json:"failure,omitempty"`
}
