// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import "slices"

// A role distinguishes composed from required references.
type role uint8

const (
	composed role = iota
	required
	roles
)

// A use packs an entry ID and a role. It is linked to a record once, even if the record lists it
// several times.
type use uint32

func useOf(e entryID, as role) use { return use(e)<<1 | use(as) }
func (u use) entry() entryID       { return entryID(u >> 1) }
func (u use) role() role           { return role(u & 1) }

// link indexes a use that is new to the record.
func (x *index) link(rec recordID, u use) {
	x.count(u, 1)
	kind := x.entries.at(u.entry()).key.kind
	x.kinds.addDependent(kind, rec)
	x.entries.acquire(u.entry(), rec)
}

func (x *index) count(u use, n int) {
	key := x.entries.at(u.entry()).key
	x.counts.add(key, u.role(), n)
	x.kinds.count(key.kind, n)
}

// relink updates the index after a record's uses changed. Uses in both lists stay linked
// throughout. Both lists must be sorted and deduplicated.
func (x *index) relink(rec recordID, before, after []use) {
	for _, u := range after {
		if !has(before, u) {
			x.link(rec, u)
		}
	}
	for _, u := range before {
		if !has(after, u) {
			x.count(u, -1)
		}
	}
	x.unlink(rec, before, after)
}

// unlink removes the record from the entries and kinds that it no longer uses, and deletes entries
// left without holders.
func (x *index) unlink(rec recordID, before, after []use) {
	kinds := x.kindsOf(after)
	last := entryID(0)
	for _, u := range before {
		e := u.entry()
		if e == last || has(after, useOf(e, composed)) || has(after, useOf(e, required)) {
			continue
		}
		last = e
		if kind := x.entries.at(e).key.kind; !has(kinds, kind) {
			x.kinds.removeDependent(kind, rec)
		}
		if !x.entries.release(e, rec) {
			x.remove(e)
		}
	}
}

// kindsOf returns the sorted kinds of the uses. The result is valid until the next call.
func (x *index) kindsOf(uses []use) []kindID {
	kinds := x.scratch[:0]
	for _, u := range uses {
		kinds = append(kinds, x.entries.at(u.entry()).key.kind)
	}
	slices.Sort(kinds)
	x.scratch = kinds
	return kinds
}

func has[T ~uint32](sorted []T, one T) bool {
	_, ok := slices.BinarySearch(sorted, one)
	return ok
}
