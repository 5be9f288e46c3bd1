// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"hash/maphash"
	"strings"
)

// A stringID identifies an interned string. Zero is the empty string.
type stringID uint32

// stringTable interns strings with reference counting.
type stringTable struct {
	table table[string]
	uses  pages[uint32] // reference counts by ID
	bytes int           // heap usage of the strings
	seed  maphash.Seed
}

func newStringTable() stringTable {
	seed := maphash.MakeSeed()
	t := stringTable{
		table: newTable(func(s *string) uint64 { return maphash.String(seed, *s) }),
		seed:  seed,
	}
	t.uses.grow() // the empty string is not reference counted
	return t
}

func (t *stringTable) get(id stringID) string {
	return *t.table.at(uint32(id))
}

// find returns the string's ID and whether it is interned.
func (t *stringTable) find(s string) (stringID, bool) {
	if s == "" {
		return 0, true
	}
	id := t.table.find(maphash.String(t.seed, s), func(row *string) bool { return *row == s })
	return stringID(id), id != 0
}

// acquire interns the string and increments its reference count.
func (t *stringTable) acquire(s string) stringID {
	id, ok := t.find(s)
	if !ok {
		// Clone the string, which may be a slice of a large buffer.
		id = stringID(t.table.add(strings.Clone(s)))
		t.bytes += allocated(len(s))
		if uint32(id) == t.uses.len {
			t.uses.grow()
		}
	}
	t.retain(id)
	return id
}

// retain increments the reference count of an interned string.
func (t *stringTable) retain(id stringID) {
	if id != 0 {
		*t.uses.at(uint32(id))++
	}
}

// release decrements the reference count and removes the string at zero.
func (t *stringTable) release(id stringID) {
	if id == 0 {
		return
	}
	uses := t.uses.at(uint32(id))
	if *uses == 0 {
		panic("dependency: released an unreferenced string")
	}
	*uses--
	if *uses == 0 {
		t.bytes -= allocated(len(t.get(id)))
		t.table.remove(uint32(id))
	}
}
