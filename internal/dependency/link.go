// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

// A role tells whether an XR composes or requires a reference.
type role int

const (
	composed role = iota
	required
	roles // the number of roles
)

// A use is an entry in one role.
type use struct {
	entry *entry
	role  role
}

// A link ties a record to one list of holders. For each use u in rec.links,
//
//	u.entry.holders[u.role][rec.links[u].position] == rec
//
// The position lets a record leave a long list without searching it. A map of holders would do the
// same, but most entries have one holder, and even the smallest map takes about 200 bytes.
type link struct {
	count    int // the elements of the record's generations that have the use; at least 1
	position int
}

// acquire counts one more occurrence of the reference in the record's generations, and returns its
// entry. The first occurrence makes the record a holder.
func (x index) acquire(rec *record, ref Reference, as role) *entry {
	u := use{x.findOrAdd(ref), as}
	if rec.links[u] == nil {
		addHolder(rec, u)
	}
	rec.links[u].count++
	return u.entry
}

// release undoes one acquire. The last occurrence removes the record from the holders, and the last
// holder removes the entry from the index.
func (x index) release(rec *record, u use) {
	rec.links[u].count--
	if rec.links[u].count > 0 {
		return
	}
	removeHolder(rec, u)
	if len(u.entry.holders[composed]) == 0 && len(u.entry.holders[required]) == 0 {
		x.remove(u.entry)
	}
}

func addHolder(rec *record, u use) {
	holders := u.entry.holders[u.role]
	rec.links[u] = &link{position: len(holders)}
	u.entry.holders[u.role] = append(holders, rec)
	u.entry.kind.countLink(rec, u, +1)
}

// removeHolder fills the record's position with the last holder, which may be the record itself.
func removeHolder(rec *record, u use) {
	holders := u.entry.holders[u.role]
	position := rec.links[u].position
	last := len(holders) - 1

	moved := holders[last]
	holders[position] = moved
	moved.links[u].position = position

	holders[last] = nil // lets the garbage collector free the record
	u.entry.holders[u.role] = holders[:last]
	delete(rec.links, u)
	u.entry.kind.countLink(rec, u, -1)
}
