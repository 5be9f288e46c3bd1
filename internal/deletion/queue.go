// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"cmp"
	"context"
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

// Pending is the state of one undesired object. If it is neither allowed nor held, it is waiting.
type Pending struct {
	Trigger Trigger
	// New is true if the previous call of Admit did not include the object.
	New bool
	// Allowed stays true, so that retries of a failed deletion are counted once.
	Allowed bool
	// Held is true while the deletion needs approval.
	Held bool

	since time.Time
	// confirmed is true once the grace period has passed or does not apply.
	confirmed bool
}

// A Queue holds the pending deletions of one XR. Only that XR's reconcile may use it.
type Queue struct {
	guard *Guard
	// began precedes the reads of the current reconcile.
	began time.Time

	// generation and spec are the baseline for detecting edits.
	generation int64
	spec       uint64

	// edited and trigger describe the changes since the last call of Admit.
	edited  bool
	trigger Trigger

	// revision is empty before the first call of Admit.
	revision string
	pending  map[types.UID]*Pending
	held     int
}

// SetBaseline records a version of the XR that the operator wrote, which is therefore not an edit.
func (q *Queue) SetBaseline(x xr.XR) {
	q.generation, q.spec = x.GetGeneration(), x.SpecHash()
}

// Deadline returns when the next grace period ends, or the zero time if no deletion is waiting.
func (q *Queue) Deadline(grace time.Duration) time.Time {
	var first time.Time
	for _, p := range q.pending {
		if end := p.since.Add(grace); !p.confirmed && (first.IsZero() || end.Before(first)) {
			first = end
		}
	}
	return first
}

// IsDue reports whether a grace period ends with the current reconcile.
func (q *Queue) IsDue(grace time.Duration) bool {
	deadline := q.Deadline(grace)
	return !deadline.IsZero() && !q.began.Before(deadline)
}

// Admit replaces the queue's content with the objects that the revision's pipeline does not desire.
// Call it after each completed pipeline, even if there are none. Get returns the decisions, which
// are also valid if the budget could not be updated.
func (q *Queue) Admit(ctx context.Context, undesired []types.UID, revision string, grace time.Duration) error {
	q.replace(undesired, revision)
	var due []*Pending
	for _, uid := range undesired {
		p := q.pending[uid]
		p.confirmed = p.confirmed || grace == 0 || q.began.Sub(p.since) >= grace
		if p.confirmed && !p.Allowed {
			due = append(due, p)
		}
	}
	var err error
	if len(due) > 0 {
		q.guard.spending.Add(1)
		defer q.guard.spending.Add(-1)
		err = q.guard.charge(ctx, due)
	}
	held := 0
	for _, p := range q.pending {
		if p.Held {
			held++
		}
	}
	q.setHeld(held)
	return err
}

// Get returns the state of an object, or the zero value if the last Admit did not include it.
func (q *Queue) Get(uid types.UID) Pending {
	if p := q.pending[uid]; p != nil {
		return *p
	}
	return Pending{}
}

// replace keeps the state of objects that were already undesired. An edit therefore exempts only
// the deletions that it may have caused, and a tenant cannot use one to release a hold.
func (q *Queue) replace(undesired []types.UID, revision string) {
	previous := q.pending
	q.pending = nil
	if len(undesired) > 0 {
		q.pending = make(map[types.UID]*Pending, len(undesired))
	}
	for _, uid := range undesired {
		p, known := previous[uid]
		if !known {
			p = q.newPending(revision)
		}
		p.New = !known
		q.pending[uid] = p
	}
	q.edited, q.trigger, q.revision = false, Trigger{}, revision
}

func (q *Queue) newPending(revision string) *Pending {
	p := &Pending{since: q.guard.clock.Now()}
	switch {
	case q.revision == "":
		p.Trigger, p.Held = publicTrigger("a change before the XR's controller started"), q.held > 0
	case q.edited:
		p.Trigger, p.confirmed, p.Allowed = publicTrigger("an edit of the XR"), true, true
	case q.revision != revision:
		p.Trigger, p.confirmed = publicTrigger("the switch to CompositionRevision "+revision), true
	default:
		p.Trigger = cmp.Or(q.trigger, publicTrigger("a new function response"))
	}
	return p
}

func (q *Queue) setHeld(n int) {
	q.guard.held.Add(int64(n - q.held))
	q.held = n
}
