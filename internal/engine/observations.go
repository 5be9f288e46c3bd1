// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// observations records the objects that each XR read in its last reconcile. Only the verifier uses
// it, because it retains old versions of objects.
type observations struct {
	mu   sync.Mutex
	byXR map[types.NamespacedName]*observation // guarded by mu
}

// observation is the verifier's state for one XR.
type observation struct {
	reconciles uint64 // number of reconciles started
	running    bool
	// queued is true if the XR was enqueued since its last reconcile started. due is the earliest
	// requested time.
	queued bool
	due    time.Time
	// late is true if the last check found the XR due, but neither queued nor being reconciled.
	late         bool
	reads        []resolvedReference
	lastMismatch mismatch
}

// mismatch records that cached objects differ from those an idle XR read. One mismatch proves
// nothing, because the cache is updated before the event is delivered.
type mismatch struct {
	kind       schema.GroupVersionKind
	reconciles uint64 // observation.reconciles at the time of the check
	// version is the informer's resource version. delivered is that of its last delivered event.
	version, delivered string
}

// confirms reports whether this mismatch repeats an earlier one whose event can no longer be in
// flight.
func (m mismatch) confirms(first mismatch) bool {
	return m.reconciles == first.reconciles && m.kind == first.kind && (m.delivered == first.delivered || !older(m.delivered, first.version))
}

// resolvedReference is a reference and the objects it matched when an XR read it.
type resolvedReference struct {
	reference dependency.Reference
	objects   []*store.Entry // shared with the informer
}

func (o *observations) getOrCreate(name types.NamespacedName) *observation {
	entry := o.byXR[name]
	if entry == nil {
		entry = &observation{}
		o.byXR[name] = entry
	}
	return entry
}

func (o *observations) enqueued(xrs []types.NamespacedName, at time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, xr := range xrs {
		entry := o.getOrCreate(xr)
		if !entry.queued || at.Before(entry.due) {
			entry.due = at
		}
		entry.queued = true
	}
}

func (o *observations) postponed(name types.NamespacedName, until time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	entry := o.getOrCreate(name)
	entry.due, entry.late = until, false
}

func (o *observations) started(name types.NamespacedName) {
	o.mu.Lock()
	defer o.mu.Unlock()
	entry := o.getOrCreate(name)
	entry.reconciles++
	entry.running, entry.queued, entry.late, entry.reads = true, false, false, nil
}

func (o *observations) finished(name types.NamespacedName) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if entry, ok := o.byXR[name]; ok { // absent if the reconcile called Forget
		entry.running = false
	}
}

func (o *observations) read(name types.NamespacedName, resolved resolvedReference) {
	o.mu.Lock()
	defer o.mu.Unlock()
	entry := o.getOrCreate(name)
	entry.reads = append(entry.reads, resolved)
}

// tracked drops the reads that are not among the XR's dependencies.
func (o *observations) tracked(name types.NamespacedName, composed []dependency.Reference, required []dependency.Requirement) {
	isRecorded := func(r dependency.Reference) bool {
		return slices.ContainsFunc(composed, func(c dependency.Reference) bool { return sameReference(c, r) }) ||
			slices.ContainsFunc(required, func(q dependency.Requirement) bool { return sameReference(q.Reference, r) })
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	entry := o.getOrCreate(name)
	entry.reads = slices.DeleteFunc(entry.reads, func(o resolvedReference) bool { return !isRecorded(o.reference) })
}

func sameReference(a, b dependency.Reference) bool {
	return a.GVK == b.GVK && a.Namespace == b.Namespace && a.Name == b.Name && maps.Equal(a.Labels, b.Labels)
}

// forgotten drops the XR's reads. It preserves a pending request, which belongs to a recreated XR.
func (o *observations) forgotten(name types.NamespacedName) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if entry, ok := o.byXR[name]; ok && entry.queued {
		entry.reads = nil
		return
	}
	delete(o.byXR, name)
}

// idle returns the reads of the XRs that are neither queued nor being reconciled, including XRs in
// present that were never enqueued.
func (o *observations) idle(present []*store.Entry) map[types.NamespacedName][]resolvedReference {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, xr := range present {
		o.getOrCreate(xr.Key())
	}
	out := make(map[types.NamespacedName][]resolvedReference, len(o.byXR))
	for name, entry := range o.byXR {
		if !entry.running && !entry.queued {
			out[name] = entry.reads
		}
	}
	return out
}

// overdue returns the XRs that were due but not started in two consecutive checks. One check could
// fall between dequeue and start. Call it only when the queue is empty.
func (o *observations) overdue(now time.Time) []types.NamespacedName {
	o.mu.Lock()
	defer o.mu.Unlock()
	var lost []types.NamespacedName
	for name, entry := range o.byXR {
		if entry.running || !entry.queued || entry.due.After(now) {
			continue
		}
		if entry.late {
			lost = append(lost, name)
		}
		entry.late = !entry.late
	}
	return lost
}

// recordCheck stores a check's result, nil for no mismatch, and reports whether it confirms the
// previous mismatch.
func (o *observations) recordCheck(name types.NamespacedName, found *mismatch) (missed bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	entry, ok := o.byXR[name]
	if !ok || entry.running || entry.queued {
		return false
	}
	if found == nil {
		entry.lastMismatch = mismatch{}
		return false
	}
	found.reconciles = entry.reconciles
	missed = found.confirms(entry.lastMismatch)
	entry.lastMismatch = *found
	return missed
}
