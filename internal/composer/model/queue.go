// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Trigger describes what made a resource undesired, as a phrase that can follow "because of".
type Trigger struct {
	// Log is for administrators. Event omits names that the XR's readers may not be allowed to see.
	Log, Event string
	// OnXR is true for an event on the XR itself, such as the status update of a failed reconcile.
	// It does not replace an earlier trigger.
	OnXR bool
}

func publicTrigger(text string) Trigger { return Trigger{Log: text, Event: text} }

// XRDeleted is the trigger of every deletion in a teardown.
var XRDeleted = publicTrigger("the deletion of the XR")

// PendingDeletion describes one undesired object.
type PendingDeletion struct {
	Trigger Trigger
	// New is true if the object's grace period first started in this reconcile.
	New bool
}

// A DeletionQueue holds the pending deletions of one XR: their grace periods, what caused them, and the last hold.
type DeletionQueue struct {
	GracePeriods

	// generation, spec and selection are the baseline for detecting edits, which only events describe.
	generation      int64
	spec, selection uint64
	// deleting is true if the XR is being deleted.
	deleting bool

	// These describe the changes since the last call of Update. reselected is true if the edit
	// changed how the XR selects its revision.
	edited, reselected bool
	trigger            Trigger

	// revision is that of the last complete pipeline, and empty before the first.
	revision string

	pending map[types.UID]PendingDeletion
	// hold is that of the last Decision. It is more recent than the XR's status if a write has failed.
	hold *xr.Hold
	held int
}

// NewDeletionQueue returns the queue of an XR, with the hold in its status.
func NewDeletionQueue(x xr.XR) DeletionQueue {
	q := DeletionQueue{hold: x.OwnHold()}
	if q.hold == nil {
		return q
	}
	for _, r := range q.hold.Resources {
		if r.Below == "" {
			q.held++
		}
	}
	return q
}

// Hold returns the Decision.Hold that was last recorded, or nil.
func (q *DeletionQueue) Hold() *xr.Hold { return q.hold }

// Held returns the number of undesired resources that wait for more than their grace period.
func (q *DeletionQueue) Held() int { return q.held }

// Record stores the latest decision.
func (q *DeletionQueue) Record(d Decision) {
	q.hold = d.Hold
	q.held = 0
	for _, v := range d.Verdicts {
		if v.IsHeld() {
			q.held++
		}
	}
}

// Begin starts a reconcile of the XR. The trigger may be zero.
func (q *DeletionQueue) Begin(x xr.XR, trigger Trigger, now time.Time) {
	generation := q.generation
	spec := q.spec
	selection := q.selection
	q.SetBaseline(x)
	// Both must differ: resourceRefs changes only the generation, and a new default only the spec.
	if q.revision != "" && q.generation != generation && q.spec != spec {
		q.edited = true
		q.reselected = q.reselected || q.selection != selection
	}
	onOtherObject := trigger.Log != "" && !trigger.OnXR
	if q.trigger.Log == "" || onOtherObject {
		q.trigger = trigger
	}
	if x.IsDeleting() && !q.deleting {
		q.deleting = true
		q.since = nil
		q.pending = nil
		q.hold = nil
		q.held = 0
	}
	for uid, p := range q.pending {
		q.pending[uid] = PendingDeletion{Trigger: p.Trigger}
	}
	q.GracePeriods.Begin(now)
}

// SetBaseline records a version of the XR that the operator wrote, which is therefore not an edit.
func (q *DeletionQueue) SetBaseline(x xr.XR) {
	q.generation = x.GetGeneration()
	q.spec = x.SpecHash()
	q.selection = x.SelectionHash()
}

// Update replaces the queue's content with the objects that a pipeline does not desire. Call it after
// each complete pipeline run, even if there are none. An object that was already undesired keeps its state.
func (q *DeletionQueue) Update(undesired []types.UID, revision string, now time.Time) {
	q.GracePeriods.Update(undesired, now)
	previous := q.pending
	q.pending = nil
	if len(undesired) > 0 {
		q.pending = make(map[types.UID]PendingDeletion, len(undesired))
	}
	for _, uid := range undesired {
		q.pending[uid] = cmp.Or(previous[uid], PendingDeletion{Trigger: q.triggerOf(revision), New: true})
	}
	q.edited = false
	q.reselected = false
	q.trigger = Trigger{}
	q.revision = revision
}

func (q *DeletionQueue) triggerOf(revision string) Trigger {
	switch {
	case q.deleting:
		return XRDeleted
	case q.revision == "":
		return publicTrigger("a change before the XR's controller started")
	case q.revision != revision && !q.reselected:
		return publicTrigger("the switch to CompositionRevision " + revision)
	case q.edited:
		return publicTrigger("an edit of the XR")
	}
	return cmp.Or(q.trigger, publicTrigger("a new function response"))
}

// Restart gives an object of the last Update a new grace period.
func (q *DeletionQueue) Restart(uid types.UID, now time.Time) {
	if p, ok := q.pending[uid]; ok {
		q.since[uid] = now
		q.pending[uid] = PendingDeletion{Trigger: p.Trigger, New: true}
	}
}

// Revision returns the revision of the last Update, or "".
func (q *DeletionQueue) Revision() string { return q.revision }

// Get returns the state of an object, or the zero value if the last Update did not include it.
func (q *DeletionQueue) Get(uid types.UID) PendingDeletion { return q.pending[uid] }
