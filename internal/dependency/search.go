// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"math"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A search holds the state of one Dependants or DependentsOfKind call. Searches are pooled.
type search struct {
	gvk             schema.GroupVersionKind
	namespace, name string
	labels          map[string]string
	labeled         bool // true once labels is set

	start   recordID // first record of the next batch
	entries []entryID
	records []recordID
}

// defaultBatch is the approximate number of records read per lock acquisition.
const defaultBatch = 1024

// An Object has the fields by which references match a Kubernetes object.
type Object interface {
	GetNamespace() string
	GetName() string
	GetLabels() map[string]string
}

// Dependants appends to dst each XR with a reference that matches obj, whose kind is gvk. Results
// are unordered and are not deduplicated against dst. It reads the object's labels only if the kind
// has selectors.
//
// The lock is released between batches. Each XR is examined atomically, so it is found even if it
// switches between matching references during the call. An XR appears once, unless it is forgotten
// and recorded again during the call.
func (t *Tracker) Dependants(dst []XR, gvk schema.GroupVersionKind, obj Object) []XR {
	s := t.searches.Get().(*search)
	defer t.recycle(s)
	s.gvk = gvk
	s.namespace = obj.GetNamespace()
	s.name = obj.GetName()

	for more := true; more; {
		// GetLabels may copy the map, so call it only if needed and outside the lock.
		if !s.labeled && t.hasSelectors(gvk) {
			s.labels = obj.GetLabels()
			s.labeled = true
		}
		dst, more = t.dependents(dst, s)
		if s.start > 0 && more {
			dst = slices.Grow(dst, t.batch) // allocate outside the lock
		}
	}
	return dst
}

// hasSelectors reports whether any reference to the kind is by labels.
func (t *Tracker) hasSelectors(gvk schema.GroupVersionKind) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()

	return t.index.kinds.hasSelectors(gvk)
}

func (t *Tracker) dependents(dst []XR, s *search) (_ []XR, more bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()

	if !s.labeled && t.index.kinds.hasSelectors(s.gvk) {
		return dst, true
	}
	t.index.match(s)
	more = s.read(&t.index.entries, t.batch)
	return t.records.appendXRs(dst, s.records), more
}

// read collects the next batch of distinct records that hold any of s.entries, and reports whether
// more remain. The batch ends where the first entry exhausts its share.
func (s *search) read(entries *entries, batch int) bool {
	s.records = s.records[:0]
	end := recordID(math.MaxUint32)
	each := max(1, batch/max(1, len(s.entries))+batch/32)
	for _, e := range s.entries {
		room := each
		entries.eachHolder(e, s.start, func(rec recordID) bool {
			if room == 0 {
				end = min(end, rec)
			}
			if rec >= end {
				return false
			}
			room--
			s.records = append(s.records, rec)
			return true
		})
	}
	if len(s.entries) > 1 {
		slices.Sort(s.records)
		s.records = slices.Compact(s.records)
		before, _ := slices.BinarySearch(s.records, end)
		s.records = s.records[:before]
	}
	s.start = end
	return end < math.MaxUint32
}

// DependentsOfKind appends to dst each XR that references the kind, for use when the kind becomes
// available or unavailable. Ordering and batching are as for Dependants.
func (t *Tracker) DependentsOfKind(dst []XR, gvk schema.GroupVersionKind) []XR {
	s := t.searches.Get().(*search)
	defer t.recycle(s)
	s.gvk = gvk

	for more := true; more; {
		dst, more = t.dependentsOfKind(dst, s)
		if more {
			dst = slices.Grow(dst, t.batch)
		}
	}
	return dst
}

func (t *Tracker) dependentsOfKind(dst []XR, s *search) (_ []XR, more bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()

	s.records = s.records[:0]
	t.index.kinds.eachDependent(s.gvk, s.start, func(rec recordID) bool {
		s.start = rec
		more = len(s.records) == t.batch
		if !more {
			s.records = append(s.records, rec)
		}
		return !more
	})
	return t.records.appendXRs(dst, s.records), more
}

// Composing appends to dst the XRs that compose exactly this reference. Ordering and batching are
// as for Dependants.
func (t *Tracker) Composing(dst []XR, ref Reference) []XR { return t.holding(dst, &ref, composed) }

// Requiring is like Composing for XRs that require the reference.
func (t *Tracker) Requiring(dst []XR, ref Reference) []XR { return t.holding(dst, &ref, required) }

func (t *Tracker) holding(dst []XR, ref *Reference, as role) []XR {
	var start recordID
	for more := true; more; {
		dst, start, more = t.holdingFrom(dst, ref, as, start)
	}
	return dst
}

// holdingFrom scans one batch of records and returns the start of the next.
func (t *Tracker) holdingFrom(dst []XR, ref *Reference, as role, start recordID) (_ []XR, next recordID, more bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()

	e := t.index.find(ref)
	if e == 0 {
		return dst, 0, false
	}
	scanned := 0
	t.index.entries.eachHolder(e, start, func(id recordID) bool {
		next = id
		more = scanned == t.batch
		if rec := t.records.at(id); !more && rec.has(useOf(e, as)) {
			dst = append(dst, rec.xr)
		}
		scanned++
		return !more
	})
	return dst, next, more
}

// ReferencesIn returns the distinct references into the namespace, in no particular order. It scans
// all references in batches, so avoid it on hot paths.
func (t *Tracker) ReferencesIn(namespace string) []Reference {
	const batch = 16 * defaultBatch // rows are a few bytes each
	var refs []Reference
	var start entryID
	for more := true; more; {
		refs, more = t.referencesIn(refs, namespace, start, start+batch)
		start += batch
	}
	return refs
}

// referencesIn scans the entries in [start, end) and reports whether more remain.
func (t *Tracker) referencesIn(dst []Reference, namespace string, start, end entryID) (_ []Reference, more bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()

	text, known := t.index.names.find(namespace)
	if !known {
		return dst, false
	}
	rows := entryID(t.index.entries.table.rows.len)
	for id := start; id < min(end, rows); id++ {
		if key := t.index.entries.at(id).key; key.kind != 0 && key.namespace == text {
			dst = append(dst, t.index.reference(id))
		}
	}
	return dst, end < rows
}

// recycle returns the search to the pool, retaining only its buffers.
func (t *Tracker) recycle(s *search) {
	const many = 4 * defaultBatch
	if cap(s.entries)+cap(s.records) > many {
		return
	}
	*s = search{entries: s.entries, records: s.records}
	t.searches.Put(s)
}

func (r *records) appendXRs(dst []XR, ids []recordID) []XR {
	for _, id := range ids {
		dst = append(dst, r.at(id).xr)
	}
	return dst
}

// match finds the entries that match the object.
func (x *index) match(s *search) {
	s.entries = s.entries[:0]
	kind := x.kinds.find(s.gvk)
	if kind == 0 {
		return
	}
	namespace, known := x.names.find(s.namespace)
	if known {
		s.entries = x.appendNamed(s.entries, kind, namespace, s.name)
	}
	if x.kinds.at(kind).selectors == 0 {
		return
	}
	s.entries = x.appendSelecting(s.entries, kind, 0, s.labels)
	if known && namespace != 0 {
		s.entries = x.appendSelecting(s.entries, kind, namespace, s.labels)
	}
}

func (x *index) appendNamed(dst []entryID, kind kindID, namespace stringID, name string) []entryID {
	text, ok := x.names.find(name)
	if !ok {
		return dst
	}
	if id := x.entries.find(entryKey{kind, namespace, term(text)}); id != 0 {
		dst = append(dst, id)
	}
	return dst
}

// appendSelecting appends the namespace's selector entries that match the labels.
func (x *index) appendSelecting(dst []entryID, kind kindID, namespace stringID, labels map[string]string) []entryID {
	if everything := x.entries.find(entryKey{kind, namespace, bySelector}); everything != 0 {
		dst = append(dst, everything)
	}
	for key, value := range labels {
		pair := x.pair(kind, namespace, key, value)
		if pair == 0 {
			continue
		}
		x.pairs.each(pair, func(id entryID) {
			if x.selector(x.entries.at(id).key).matches(labels) {
				dst = append(dst, id)
			}
		})
	}
	return dst
}
