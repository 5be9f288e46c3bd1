// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"hash/maphash"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A kindID identifies a kind. Zero means none.
type kindID uint32

type kind struct {
	gvk  schema.GroupVersionKind
	uses int // reference count: entries and schema requirements

	entries    int
	selectors  int // entries that are not by name
	statsIndex int // index into kinds.stats, valid if entries > 0

	dependents group // records
}

// kinds interns GVKs and maintains their statistics.
type kinds struct {
	table      table[kind]
	seed       maphash.Seed
	bytes      int         // heap usage of the GVK strings
	stats      []KindStats // contiguous, so that Stats can copy it quickly
	dependents groups[recordID]
}

func newKinds() kinds {
	seed := maphash.MakeSeed()
	return kinds{
		table: newTable(func(k *kind) uint64 { return maphash.Comparable(seed, k.gvk) }),
		seed:  seed,
	}
}

func (k *kinds) at(id kindID) *kind {
	return k.table.at(uint32(id))
}

// find returns the kind's ID, or zero.
func (k *kinds) find(gvk schema.GroupVersionKind) kindID {
	return kindID(k.table.find(maphash.Comparable(k.seed, gvk), func(row *kind) bool { return row.gvk == gvk }))
}

// live reports whether there are entries of the kind.
func (k *kinds) live(gvk schema.GroupVersionKind) bool {
	id := k.find(gvk)
	return id != 0 && k.at(id).entries > 0
}

// hasSelectors reports whether the kind has any selector entries.
func (k *kinds) hasSelectors(gvk schema.GroupVersionKind) bool {
	id := k.find(gvk)
	return id != 0 && k.at(id).selectors > 0
}

// acquire interns the kind and increments its reference count.
func (k *kinds) acquire(gvk schema.GroupVersionKind) kindID {
	id := k.find(gvk)
	if id == 0 {
		// Clone the strings, which may be slices of a large buffer.
		own := schema.GroupVersionKind{
			Group: strings.Clone(gvk.Group), Version: strings.Clone(gvk.Version), Kind: strings.Clone(gvk.Kind),
		}
		id = kindID(k.table.add(kind{gvk: own}))
		k.bytes += gvkBytes(gvk)
	}
	k.retain(id)
	return id
}

// retain increments the reference count of an interned kind.
func (k *kinds) retain(id kindID) {
	k.at(id).uses++
}

// release decrements the reference count and removes the kind at zero.
func (k *kinds) release(id kindID) {
	row := k.at(id)
	if row.uses == 0 {
		panic("dependency: released an unreferenced kind")
	}
	row.uses--
	if row.uses == 0 {
		k.bytes -= gvkBytes(row.gvk)
		k.table.remove(uint32(id))
	}
}

// addEntry counts a new entry of the kind.
func (k *kinds) addEntry(id kindID, of term) {
	row := k.at(id)
	if row.entries == 0 {
		row.statsIndex = len(k.stats)
		k.stats = append(k.stats, KindStats{GVK: row.gvk})
	}
	row.entries++
	if !of.byName() {
		row.selectors++
	}
}

// removeEntry undoes addEntry.
func (k *kinds) removeEntry(id kindID, of term) {
	row := k.at(id)
	if !of.byName() {
		row.selectors--
	}
	row.entries--
	if row.entries == 0 {
		k.dropStats(row.statsIndex)
	}
}

// dropStats removes a kind's statistics by moving the last element into its place.
func (k *kinds) dropStats(at int) {
	last := len(k.stats) - 1
	k.stats[at] = k.stats[last]
	k.at(k.find(k.stats[at].GVK)).statsIndex = at
	k.stats = slices.Delete(k.stats, last, last+1)
}

// count adjusts KindStats.References.
func (k *kinds) count(id kindID, references int) {
	k.stats[k.at(id).statsIndex].References += references
}

// addDependent records that rec references the kind. It is idempotent.
func (k *kinds) addDependent(id kindID, rec recordID) {
	row := k.at(id)
	var added bool
	row.dependents, added = k.dependents.add(row.dependents, rec)
	if added {
		k.stats[row.statsIndex].Dependents++
	}
}

// removeDependent undoes addDependent.
func (k *kinds) removeDependent(id kindID, rec recordID) {
	row := k.at(id)
	var removed bool
	row.dependents, removed = k.dependents.remove(row.dependents, rec)
	if removed {
		k.stats[row.statsIndex].Dependents--
	}
}

// eachDependent visits the kind's records with IDs >= start in order, until visit returns false.
func (k *kinds) eachDependent(gvk schema.GroupVersionKind, start recordID, visit func(recordID) bool) {
	k.dependents.each(k.at(k.find(gvk)).dependents, start, visit)
}
