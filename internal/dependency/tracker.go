// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"slices"
	"sync"
)

// A Tracker records the dependencies of one controller's XRs; see the package comment. Create one
// with NewTracker. Its methods are safe for concurrent use. Arguments are copied, and callers may
// modify results.
type Tracker struct {
	mu      sync.RWMutex // guards the fields below, and everything that they point to
	records map[XR]*record
	serial  uint64 // of the newest record
	index   index
}

// NewTracker returns an empty Tracker.
func NewTracker() *Tracker {
	return &Tracker{records: map[XR]*record{}, index: index{}}
}

// Require records a requirement of the XR's current reconcile. Call it before reading the required
// objects, so that no change after the read is missed.
func (t *Tracker) Require(xr XR, r Requirement) {
	t.mu.Lock()
	defer t.mu.Unlock()

	rec := t.recordLocked(xr)
	stored := storeRequirement(r, t.index.acquire(rec, r.Reference, required))
	// A repeated requirement moves to the end, because Requirements returns the latest of each name.
	if i := slices.Index(rec.current.required, stored); i >= 0 {
		rec.current.required = slices.Delete(rec.current.required, i, i+1)
		t.index.release(rec, use{stored.entry, required})
	}
	rec.current.required = append(rec.current.required, stored)
}

// Depend records a resource composed by the XR's current reconcile. Call it before applying the
// resource, so that no change after the apply is missed.
func (t *Tracker) Depend(xr XR, ref Reference) {
	t.mu.Lock()
	defer t.mu.Unlock()

	rec := t.recordLocked(xr)
	if !slices.Contains(rec.current.composed, t.index.find(ref)) {
		rec.current.composed = append(rec.current.composed, t.index.acquire(rec, ref, composed))
	}
}

// Track ends a successful reconcile and replaces the XR's record. The arguments may be empty,
// contain duplicates, or include references never passed to Require or Depend. Requirements with
// the same step, source and name are all live, but Requirements returns only the last.
func (t *Tracker) Track(xr XR, composes []Reference, requires []Requirement) {
	t.mu.Lock()
	defer t.mu.Unlock()

	rec := t.recordLocked(xr)
	next := generation{composed: make([]*entry, len(composes)), required: make([]storedRequirement, len(requires))}
	for i, ref := range composes {
		next.composed[i] = t.index.acquire(rec, ref, composed)
	}
	for i, r := range requires {
		next.required[i] = storeRequirement(r, t.index.acquire(rec, r.Reference, required))
	}
	// Releasing last leaves the unchanged references in the index, instead of adding them again.
	t.releaseLocked(rec, rec.generations()...)
	rec.succeeded = next
	rec.failed = generation{}
	rec.current = generation{}
}

// Fail ends a failed reconcile. The XR's record keeps the dependencies of this reconcile and of the
// last successful one. It does nothing if the XR has no record.
func (t *Tracker) Fail(xr XR) {
	t.mu.Lock()
	defer t.mu.Unlock()

	rec := t.records[xr]
	if rec == nil {
		return
	}
	t.releaseLocked(rec, rec.failed)
	rec.failed = rec.current
	rec.current = generation{}
}

// Forget removes the XR's record, if there is one.
func (t *Tracker) Forget(xr XR) {
	t.mu.Lock()
	defer t.mu.Unlock()

	rec := t.records[xr]
	if rec == nil {
		return
	}
	t.releaseLocked(rec, rec.generations()...)
	delete(t.records, xr)
}

// recordLocked finds or creates the XR's record.
func (t *Tracker) recordLocked(xr XR) *record {
	rec := t.records[xr]
	if rec == nil {
		t.serial++
		rec = &record{xr: xr, serial: t.serial, links: map[use]*link{}}
		t.records[xr] = rec
	}
	return rec
}

// releaseLocked releases every dependency of generations that the record is about to drop.
func (t *Tracker) releaseLocked(rec *record, dropped ...generation) {
	for _, g := range dropped {
		for _, u := range g.uses() {
			t.index.release(rec, u)
		}
	}
}
