// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"cmp"
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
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
	// Held is true while the deletion needs approval.
	Held bool
	// Inherited is true if the object was undesired when the controller started, until Disinherit.
	Inherited bool

	since time.Time
	// paid is true if the budget has counted the deletion or does not apply to it. Retries of a failed
	// deletion are therefore counted once.
	paid bool
}

// A Queue holds the pending deletions of one XR. Only that XR's reconcile may use it.
type Queue struct {
	guard *Guard
	// began precedes the reads of the current reconcile.
	began time.Time

	// generation, spec and selection are the baseline for detecting edits.
	generation      int64
	spec, selection uint64
	// nested is true if another XR writes the spec, so that an edit is not a user's.
	nested bool
	// deleting is true if the XR is being deleted, which waives the budget.
	deleting bool

	// These describe the changes since the last call of Update. reselected is true if the edit
	// changed how the XR selects its revision.
	edited, reselected bool
	trigger            Trigger

	// revision and inputs are those of the last complete pipeline. revision is empty before the first.
	revision string
	inputs   []dependency.Input

	pending map[types.UID]*Pending
	held    int
	// stalled is true from Stall until Resume.
	stalled bool
	// interrupted is true from Interrupt until the next Update.
	interrupted bool
}

// Begin starts a reconcile of the XR. The trigger may be zero.
func (q *Queue) Begin(x xr.XR, trigger Trigger) {
	generation, spec, selection := q.generation, q.spec, q.selection
	q.SetBaseline(x)
	// Both must differ: resourceRefs changes only the generation, and a new default only the spec.
	if q.revision != "" && q.generation != generation && q.spec != spec {
		q.edited, q.reselected = true, q.reselected || q.selection != selection
	}
	q.began, q.nested = q.guard.clock.Now(), x.IsComposed()
	if q.trigger.Log == "" || trigger.Log != "" && !trigger.OnXR {
		q.trigger = trigger
	}
	if x.IsDeleting() && !q.deleting {
		q.deleting, q.pending = true, nil
		q.setHeld(0)
	}
}

// SetBaseline records a version of the XR that the operator wrote, which is therefore not an edit.
func (q *Queue) SetBaseline(x xr.XR) {
	q.generation, q.spec, q.selection = x.GetGeneration(), x.SpecHash(), x.SelectionHash()
}

// Update replaces the queue's content with the objects that a pipeline does not desire. Call it after
// each complete pipeline run, even if there are none. The queue keeps the inputs.
//
// An object that was already undesired keeps its state. An edit therefore exempts only the
// deletions that it may have caused, and a tenant cannot use one to release a hold.
func (q *Queue) Update(undesired []types.UID, revision string, inputs []dependency.Input) {
	previous := q.pending
	q.pending = nil
	var added Pending
	if len(undesired) > 0 {
		q.pending, added = make(map[types.UID]*Pending, len(undesired)), q.newPending(revision, inputs)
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
	q.edited, q.reselected, q.trigger, q.revision, q.inputs = false, false, Trigger{}, revision, inputs
	q.stalled, q.interrupted = q.stalled && len(undesired) > 0, false
	q.countHeld()
}

// Revision returns the revision of the last Update, or "".
func (q *Queue) Revision() string { return q.revision }

// Interrupt records that a reconcile did not learn what the pipeline desires. The next Update
// restarts all grace periods, because the objects may have been desired in between.
func (q *Queue) Interrupt() { q.interrupted = true }

func (q *Queue) newPending(revision string, inputs []dependency.Input) Pending {
	p := Pending{since: q.guard.clock.Now(), Inherited: q.revision == ""}
	switch {
	case q.deleting:
		p.Trigger, p.paid = XRDeleted, true
	case q.revision == "":
		p.Trigger, p.Held = publicTrigger("a change before the XR's controller started"), q.held > 0
	case q.revision != revision && !q.reselected:
		p.Trigger = publicTrigger("the switch to CompositionRevision " + revision)
	case q.edited:
		p.Trigger, p.paid = publicTrigger("an edit of the XR"), !q.nested && !dependency.InputsChanged(q.inputs, inputs)
	default:
		p.Trigger = cmp.Or(q.trigger, publicTrigger("a new function response"))
	}
	return p
}

// ForgetInput drops an input that the XR has just written, so that its new version is not a change.
func (q *Queue) ForgetInput(written dependency.Input) {
	q.inputs = slices.DeleteFunc(q.inputs, written.SameName)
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

// IsDue reports whether the object's grace period ended before the current reconcile, and the budget
// may allow its deletion. It makes no request.
func (q *Queue) IsDue(ctx context.Context, uid types.UID, grace time.Duration) bool {
	p := q.pending[uid]
	return p != nil && q.hasWaited(p, grace) && (!p.Held || q.guard.mayGrant(ctx))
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
			p.since = q.guard.clock.Now()
		}
	}
	return restarted
}

// Charge counts due deletions against the budget, and returns those that may proceed. The result is
// also valid if the budget could not be updated.
func (q *Queue) Charge(ctx context.Context, due []types.UID) (allowed []types.UID, err error) {
	var unpaid []*Pending
	for _, uid := range due {
		if p := q.pending[uid]; !p.paid {
			unpaid = append(unpaid, p)
		}
	}
	if len(unpaid) > 0 {
		q.guard.spending.Add(1)
		defer q.guard.spending.Add(-1)
		err = q.guard.charge(ctx, unpaid)
		q.countHeld()
	}
	return slices.DeleteFunc(slices.Clone(due), func(uid types.UID) bool { return !q.pending[uid].paid }), err
}

// Get returns the state of an object, or the zero value if the last Update did not include it.
func (q *Queue) Get(uid types.UID) Pending {
	if p := q.pending[uid]; p != nil {
		return *p
	}
	return Pending{}
}

// Disinherit records that this controller knows why an object of the last Update is held.
func (q *Queue) Disinherit(uid types.UID) { q.pending[uid].Inherited = false }

func (q *Queue) countHeld() {
	held := 0
	for _, p := range q.pending {
		if p.Held {
			held++
		}
	}
	q.setHeld(held)
}

func (q *Queue) setHeld(n int) {
	q.guard.held.Add(int64(n - q.held))
	q.held = n
}
