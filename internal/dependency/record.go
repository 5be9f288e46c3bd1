// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"hash/maphash"
	"slices"
	"strings"
)

// A recordID identifies a record. Zero means none.
type recordID uint32

// A record holds the dependencies of one XR.
type record struct {
	xr        XR
	succeeded depList // from the last successful reconcile

	// pending holds dependencies recorded since then. It is nil for most XRs.
	pending *pending
}

type pending struct {
	failed  depList // from the last reconcile, if it failed
	current depList // from the reconcile in progress
}

// A depList holds the dependencies of one reconcile in recording order. It may contain duplicates.
type depList struct {
	composed []entryID
	required []requirement
}

// A requirement is an interned, comparable Requirement.
type requirement struct {
	origin
	entry entryID
}

// An origin holds the fields of a requirement other than its reference.
type origin struct {
	step, name stringID
	subject    kindID
	from       Source
}

// sameName reports whether both have the same step, source and name, in which case only the later
// one is seeded.
func (o origin) sameName(b origin) bool {
	return o.name == b.name && o.step == b.step && o.from == b.from
}

// Indexes into the result of record.lists.
const (
	succeeded = iota
	failed
	current
)

// lists returns the record's dependency lists from oldest to newest.
func (r *record) lists() [3]depList {
	lists := [3]depList{r.succeeded}
	if r.pending != nil {
		lists[failed] = r.pending.failed
		lists[current] = r.pending.current
	}
	return lists
}

// current returns the mutable list of the reconcile in progress.
func (r *record) current() *depList {
	if r.pending == nil {
		r.pending = &pending{}
	}
	return &r.pending.current
}

// appendUses appends the record's uses, sorted and deduplicated.
func (r *record) appendUses(dst []use) []use {
	for _, list := range r.lists() {
		for _, e := range list.composed {
			dst = append(dst, useOf(e, composed))
		}
		for _, q := range list.required {
			dst = append(dst, useOf(q.entry, required))
		}
	}
	slices.Sort(dst)
	return slices.Compact(dst)
}

// has reports whether any of the record's lists contains the use.
func (r *record) has(u use) bool {
	for _, list := range r.lists() {
		if list.has(u) {
			return true
		}
	}
	return false
}

func (l *depList) has(u use) bool {
	if u.role() == composed {
		return slices.Contains(l.composed, u.entry())
	}
	return slices.ContainsFunc(l.required, func(q requirement) bool { return q.entry == u.entry() })
}

func (l *depList) empty() bool {
	return len(l.composed) == 0 && len(l.required) == 0
}

// records holds the record of each XR.
type records struct {
	table table[record]
	seed  maphash.Seed
	bytes int // heap usage of XR names and dependency lists
}

func newRecords() records {
	seed := maphash.MakeSeed()
	return records{
		table: newTable(func(r *record) uint64 { return maphash.Comparable(seed, r.xr) }),
		seed:  seed,
	}
}

func (r *records) at(id recordID) *record {
	return r.table.at(uint32(id))
}

// find returns the XR's record, or zero.
func (r *records) find(xr XR) recordID {
	return recordID(r.table.find(maphash.Comparable(r.seed, xr), func(row *record) bool { return row.xr == xr }))
}

// add creates an empty record. The namespace must already be interned.
func (r *records) add(namespace, name string) recordID {
	r.bytes += allocated(len(name))
	return recordID(r.table.add(record{xr: XR{Namespace: namespace, Name: strings.Clone(name)}}))
}

func (r *records) remove(id recordID) {
	r.bytes -= allocated(len(r.at(id).xr.Name))
	r.table.remove(uint32(id))
}

// change mutates a record and updates the memory accounting.
func (r *records) change(id recordID, mutate func(*record)) {
	rec := r.at(id)
	r.bytes -= rec.bytes()
	mutate(rec)
	r.bytes += rec.bytes()
}
