// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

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

// Pending is the state of one undesired object.
type Pending struct {
	Trigger Trigger
	// New is true if the previous call of Update did not include the object.
	New bool

	since time.Time
}

// A Queue holds the pending deletions of one XR. Only that XR's reconcile may use it.
type Queue struct {
	counter *Counter
	clock   clock.PassiveClock
	// began precedes the reads of the current reconcile.
	began time.Time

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

	pending map[types.UID]*Pending
	// hold is that of the last Decision. It is more recent than the XR's status if a write has failed.
	hold *xr.Hold
	held int
	// stalled is true from Stall until Resume.
	stalled bool
	// interrupted is true from Interrupt until the next Update.
	interrupted bool
}

// NewQueue returns the queue of an XR, with the hold in its status. The caller keeps it between
// reconciles, and must call Release when the XR no longer exists.
func NewQueue(x xr.XR, counter *Counter, c clock.PassiveClock) *Queue {
	q := &Queue{counter: counter, clock: c, hold: x.OwnHold()}
	if q.hold != nil {
		q.setHeld(len(slices.DeleteFunc(slices.Clone(q.hold.Resources), func(r xr.HeldResource) bool { return r.Below != "" })))
	}
	return q
}

// Release removes the queue's held deletions from its Counter.
func (q *Queue) Release() { q.setHeld(0) }

// Hold returns the Decision.Hold that was last recorded, or nil.
func (q *Queue) Hold() *xr.Hold { return q.hold }

// Record stores the latest decision.
func (q *Queue) Record(d Decision) {
	q.hold = d.Hold
	q.setHeld(len(slices.DeleteFunc(slices.Clone(d.Verdicts), func(v Verdict) bool { return !v.IsHeld() })))
}

// Begin starts a reconcile of the XR. The trigger may be zero.
func (q *Queue) Begin(x xr.XR, trigger Trigger) {
	generation, spec, selection := q.generation, q.spec, q.selection
	q.SetBaseline(x)
	// Both must differ: resourceRefs changes only the generation, and a new default only the spec.
	if q.revision != "" && q.generation != generation && q.spec != spec {
		q.edited, q.reselected = true, q.reselected || q.selection != selection
	}
	q.began = q.clock.Now()
	if q.trigger.Log == "" || trigger.Log != "" && !trigger.OnXR {
		q.trigger = trigger
	}
	if x.IsDeleting() && !q.deleting {
		q.deleting, q.pending = true, nil
		q.Record(Decision{})
	}
}

// SetBaseline records a version of the XR that the operator wrote, which is therefore not an edit.
func (q *Queue) SetBaseline(x xr.XR) {
	q.generation, q.spec, q.selection = x.GetGeneration(), x.SpecHash(), x.SelectionHash()
}

// Update replaces the queue's content with the objects that a pipeline does not desire. Call it after
// each complete pipeline run, even if there are none. An object that was already undesired keeps its state.
func (q *Queue) Update(undesired []types.UID, revision string) {
	previous := q.pending
	q.pending = nil
	var added Pending
	if len(undesired) > 0 {
		q.pending, added = make(map[types.UID]*Pending, len(undesired)), q.newPending(revision)
	}
	for _, uid := range undesired {
		p, known := previous[uid]
		if !known {
			p = new(added)
		} else if q.interrupted {
			p.since = added.since
		}
		p.New = !known
		q.pending[uid] = p
	}
	q.edited, q.reselected, q.trigger, q.revision = false, false, Trigger{}, revision
	q.stalled, q.interrupted = q.stalled && len(undesired) > 0, false
}

// Restart gives an object of the last Update a new grace period.
func (q *Queue) Restart(uid types.UID) {
	if p := q.pending[uid]; p != nil {
		p.since, p.New = q.clock.Now(), true
	}
}

// Revision returns the revision of the last Update, or "".
func (q *Queue) Revision() string { return q.revision }

// Interrupt records that a reconcile did not learn what the pipeline desires. The next Update
// restarts all grace periods, because the objects may have been desired in between.
func (q *Queue) Interrupt() { q.interrupted = true }

func (q *Queue) newPending(revision string) Pending {
	p := Pending{since: q.clock.Now()}
	switch {
	case q.deleting:
		p.Trigger = XRDeleted
	case q.revision == "":
		p.Trigger = publicTrigger("a change before the XR's controller started")
	case q.revision != revision && !q.reselected:
		p.Trigger = publicTrigger("the switch to CompositionRevision " + revision)
	case q.edited:
		p.Trigger = publicTrigger("an edit of the XR")
	default:
		p.Trigger = cmp.Or(q.trigger, publicTrigger("a new function response"))
	}
	return p
}

// Deadline returns when the next grace period ends, or the zero time if none is running.
func (q *Queue) Deadline(grace time.Duration) time.Time {
	var first time.Time
	for _, p := range q.pending {
		if end := p.since.Add(grace); !q.hasWaited(p, grace) && (first.IsZero() || end.Before(first)) {
			first = end
		}
	}
	return first
}

func (q *Queue) hasWaited(p *Pending, grace time.Duration) bool {
	return grace == 0 || q.began.Sub(p.since) >= grace
}

// InGracePeriod reports whether the object's grace period had not ended when the reconcile began. It has
// yet to start for an object that the last Update did not include.
func (q *Queue) InGracePeriod(uid types.UID, grace time.Duration) bool {
	p := q.pending[uid]
	return p == nil || !q.hasWaited(p, grace)
}

// DueSince returns when the last grace period of the objects ended.
func (q *Queue) DueSince(due []types.UID, grace time.Duration) time.Time {
	var last time.Time
	for _, uid := range due {
		if end := q.pending[uid].since.Add(grace); end.After(last) {
			last = end
		}
	}
	return last
}

// Stall records that the pipeline's inputs are not current.
func (q *Queue) Stall() { q.stalled = true }

// Resume records that the inputs are current. After Stall, it restarts all grace periods and returns
// true: the objects may have been desired unnoticed, and parent XRs need time to catch up too.
func (q *Queue) Resume() (restarted bool) {
	if restarted, q.stalled = q.stalled, false; restarted {
		for _, p := range q.pending {
			p.since = q.clock.Now()
		}
	}
	return restarted
}

// Get returns the state of an object, or the zero value if the last Update did not include it.
func (q *Queue) Get(uid types.UID) Pending {
	if p := q.pending[uid]; p != nil {
		return *p
	}
	return Pending{}
}

func (q *Queue) setHeld(n int) {
	q.counter.held.Add(int64(n - q.held))
	q.held = n
}
