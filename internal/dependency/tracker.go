// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A Tracker records the dependencies of one controller's XRs; see the package comment. Create one
// with NewTracker. Its methods are safe for concurrent use and block only on short critical
// sections. Arguments are copied, and callers may modify results.
type Tracker struct {
	searches sync.Pool // of *search
	batch    int       // records read per lock acquisition

	mu      sync.RWMutex // guards the fields below
	records records
	index   index
	before  []use // before and after are buffers for changeLocked
	after   []use
}

// NewTracker returns an empty Tracker.
func NewTracker() *Tracker {
	t := &Tracker{
		searches: sync.Pool{New: func() any { return &search{} }},
		batch:    defaultBatch,
	}
	t.resetLocked()
	return t
}

// Require records a requirement of the XR's current reconcile. Call it before reading the required
// objects, so that no change after the read is missed.
func (t *Tracker) Require(xr XR, r Requirement) {
	if t.requires(xr, &r) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	id := t.recordLocked(xr)
	q := t.index.internRequirement(&r)
	if u := useOf(q.entry, required); !t.records.at(id).has(u) {
		t.index.link(id, u)
	}
	t.records.change(id, func(rec *record) {
		current := rec.current()
		// A requirement moves to the end when it is recorded again: the latest one
		// of a name is what gets seeded.
		if i := slices.Index(current.required, q); i >= 0 {
			current.required = slices.Delete(current.required, i, i+1)
			t.index.releaseOrigin(q.origin)
		}
		current.required = append(current.required, q)
	})
}

// requires reports whether recording the requirement would be a no-op.
func (t *Tracker) requires(xr XR, r *Requirement) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()

	id := t.records.find(xr)
	return id != 0 && t.index.isRecorded(t.records.at(id), r)
}

// Depend records a resource composed by the XR's current reconcile. Call it before applying the
// resource, so that no change after the apply is missed.
func (t *Tracker) Depend(xr XR, ref Reference) {
	if t.depends(xr, ref) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	id := t.recordLocked(xr)
	e := t.index.intern(&ref)
	if u := useOf(e, composed); !t.records.at(id).has(u) {
		t.index.link(id, u)
	}
	t.records.change(id, func(rec *record) {
		current := rec.current()
		if !slices.Contains(current.composed, e) {
			current.composed = append(current.composed, e)
		}
	})
}

// depends reports whether the last successful or the current reconcile recorded ref as composed.
func (t *Tracker) depends(xr XR, ref Reference) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()

	id := t.records.find(xr)
	if id == 0 {
		return false
	}
	e := t.index.find(&ref)
	if e == 0 {
		return false
	}
	rec := t.records.at(id)
	if slices.Contains(rec.succeeded.composed, e) {
		return true
	}
	return rec.pending != nil && slices.Contains(rec.pending.current.composed, e)
}

// Track ends a successful reconcile and replaces the XR's record. The arguments may be empty,
// contain duplicates, or include references never passed to Require or Depend. Requirements with
// the same step, source and name are all live, but only the last is seeded.
//
// If the record is unchanged, including its order, Track takes only the read lock and does not
// allocate.
func (t *Tracker) Track(xr XR, composes []Reference, requires []Requirement) {
	if t.isUnchanged(xr, composes, requires) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	id := t.recordLocked(xr)
	last := t.records.at(id).lists()
	next := t.index.internList(&last[succeeded], composes, requires)
	t.changeLocked(id, func(rec *record) {
		rec.succeeded = next
		rec.pending = nil
	})
	t.index.releaseOrigins(last[:]...)
}

// isUnchanged reports whether Track would be a no-op.
func (t *Tracker) isUnchanged(xr XR, composes []Reference, requires []Requirement) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()

	id := t.records.find(xr)
	if id == 0 {
		return false
	}
	rec := t.records.at(id)
	return rec.pending == nil && t.index.equalsList(&rec.succeeded, composes, requires)
}

// Fail ends a failed reconcile. The XR's record retains the dependencies of this reconcile and of
// the last successful one. It does nothing if the XR has no record.
func (t *Tracker) Fail(xr XR) {
	t.mu.Lock()
	defer t.mu.Unlock()

	id := t.records.find(xr)
	if id == 0 || t.records.at(id).pending == nil {
		return
	}
	earlier := t.records.at(id).pending.failed
	t.changeLocked(id, func(rec *record) {
		if rec.pending.current.empty() {
			rec.pending = nil
			return
		}
		rec.pending = &pending{failed: rec.pending.current}
	})
	t.index.releaseOrigins(earlier)
}

// Forget removes the XR's record, if there is one.
func (t *Tracker) Forget(xr XR) {
	t.mu.Lock()
	defer t.mu.Unlock()

	id := t.records.find(xr)
	if id == 0 {
		return
	}
	last := t.records.at(id).lists()
	t.changeLocked(id, func(rec *record) {
		rec.succeeded = depList{}
		rec.pending = nil
	})
	t.index.releaseOrigins(last[:]...)
	t.index.releaseNamespace(xr.Namespace)
	t.records.remove(id)
	if t.records.table.size == 0 {
		// Release the tables, which otherwise stay at their peak size.
		t.resetLocked()
	}
}

// Requirements returns the requirements to seed into the step: the latest for each seeded source
// and name, sorted by source and name. It returns nil if the step has Intermediate requirements.
func (t *Tracker) Requirements(xr XR, step string) []Requirement {
	t.mu.RLock()
	defer t.mu.RUnlock()

	id := t.records.find(xr)
	if id == 0 {
		return nil
	}
	return t.index.seeds(t.records.at(id), step)
}

// References returns the XR's references, in an order that is stable while the record is unchanged.
// A reference that is both composed and required appears twice.
func (t *Tracker) References(xr XR) []Reference {
	t.mu.RLock()
	defer t.mu.RUnlock()

	id := t.records.find(xr)
	if id == 0 {
		return nil
	}
	uses := t.records.at(id).appendUses(nil)
	refs := make([]Reference, len(uses))
	for i, u := range uses {
		refs[i] = t.index.reference(u.entry())
	}
	return refs
}

// HasKind reports whether a live reference to the kind exists.
func (t *Tracker) HasKind(gvk schema.GroupVersionKind) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()

	return t.index.kinds.live(gvk)
}

// GVKs returns every kind with a live reference, sorted by group, version and
// kind.
func (t *Tracker) GVKs() []schema.GroupVersionKind {
	t.mu.RLock()
	gvks := make([]schema.GroupVersionKind, 0, len(t.index.kinds.stats))
	for _, kind := range t.index.kinds.stats {
		gvks = append(gvks, kind.GVK)
	}
	t.mu.RUnlock()

	slices.SortFunc(gvks, CompareGVKs)
	return gvks
}

func (t *Tracker) recordLocked(xr XR) recordID {
	if id := t.records.find(xr); id != 0 {
		return id
	}
	return t.records.add(t.index.acquireNamespace(xr.Namespace), xr.Name)
}

// changeLocked mutates a record and applies the difference to the index.
func (t *Tracker) changeLocked(id recordID, mutate func(*record)) {
	rec := t.records.at(id)
	t.before = rec.appendUses(t.before[:0])
	t.records.change(id, mutate)
	t.after = rec.appendUses(t.after[:0])
	t.index.relink(id, t.before, t.after)
	if cap(t.before)+cap(t.after) > maxBufferedUses {
		t.before = nil
		t.after = nil
		t.index.scratch = nil
	}
}

// maxBufferedUses is the capacity above which changeLocked releases its buffers.
const maxBufferedUses = 4096

func (t *Tracker) resetLocked() {
	t.records = newRecords()
	t.index = newIndex()
	t.before = nil
	t.after = nil
}
