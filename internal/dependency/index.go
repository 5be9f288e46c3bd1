// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

// An index maps kinds, names and labels to the records that reference them. Tracker.mu guards it.
type index struct {
	names   stringTable // object, namespace, step and requirement names
	labels  stringTable // keys, values and selectors; small, and searched on every event
	kinds   kinds
	entries entries
	pairs   pairs
	counts  counts
	scratch []kindID // buffer for kindsOf
}

func newIndex() index {
	return index{
		names:   newStringTable(),
		labels:  newStringTable(),
		kinds:   newKinds(),
		entries: newEntries(),
		pairs:   newPairs(),
	}
}

// intern returns the reference's entry, creating it if needed. The caller must link a new entry to
// a record before releasing the lock.
func (x *index) intern(ref *Reference) entryID {
	key := x.acquireKey(ref)
	if id := x.entries.find(key); id != 0 {
		x.releaseKey(key) // the entry already holds the key
		return id
	}
	id := x.entries.add(key)
	x.kinds.addEntry(key.kind, key.term)
	if !key.term.byName() {
		x.addSelector(id, key)
	}
	return id
}

// remove deletes an entry without holders and releases its key.
func (x *index) remove(id entryID) {
	key := x.entries.at(id).key
	if !key.term.byName() {
		x.removeSelector(id)
	}
	x.kinds.removeEntry(key.kind, key.term)
	x.entries.remove(id)
	x.releaseKey(key)
}

// acquireKey interns the reference's kind and strings and increments their reference counts.
func (x *index) acquireKey(ref *Reference) entryKey {
	key := entryKey{kind: x.kinds.acquire(ref.GVK), namespace: x.names.acquire(ref.Namespace)}
	if ref.Name != "" {
		key.term = term(x.names.acquire(ref.Name))
	} else {
		key.term = term(x.labels.acquire(string(selectorOf(ref.Labels)))) | bySelector
	}
	return key
}

func (x *index) releaseKey(key entryKey) {
	x.kinds.release(key.kind)
	x.names.release(key.namespace)
	if key.term.byName() {
		x.names.release(key.term.text())
	} else {
		x.labels.release(key.term.text())
	}
}

// find returns the entry of the reference, or zero.
func (x *index) find(ref *Reference) entryID {
	kind := x.kinds.find(ref.GVK)
	if kind == 0 {
		return 0
	}
	namespace, ok := x.names.find(ref.Namespace)
	if !ok {
		return 0
	}
	if ref.Name != "" {
		name, ok := x.names.find(ref.Name)
		if !ok {
			return 0
		}
		return x.entries.find(entryKey{kind, namespace, term(name)})
	}
	s, ok := x.labels.find(string(selectorOf(ref.Labels)))
	if !ok {
		return 0
	}
	return x.entries.find(entryKey{kind, namespace, term(s) | bySelector})
}

// addSelector indexes a selector entry under the label that has the fewest entries, breaking ties
// by key. This minimizes the selectors evaluated for each event.
func (x *index) addSelector(id entryID, key entryKey) {
	var best struct{ key, value string }
	fewest := -1
	for k, v := range x.selector(key).pairs {
		if n := x.selectorCount(key.kind, key.namespace, k, v); fewest < 0 || n < fewest {
			best.key = k
			best.value = v
			fewest = n
		}
	}
	if fewest < 0 {
		return // empty selectors are looked up directly
	}
	pair := pairKey{key.kind, key.namespace, x.labels.acquire(best.key), x.labels.acquire(best.value)}
	if !x.pairs.addSelector(id, pair) {
		x.releasePair(pair)
	}
}

func (x *index) selectorCount(kind kindID, namespace stringID, key, value string) int {
	if id := x.pair(kind, namespace, key, value); id != 0 {
		return x.pairs.count(id)
	}
	return 0
}

func (x *index) removeSelector(id entryID) {
	if pair, gone := x.pairs.removeSelector(id); gone {
		x.releasePair(pair)
	}
}

func (x *index) releasePair(p pairKey) {
	x.labels.release(p.key)
	x.labels.release(p.value)
}

// pair returns the label's ID, or zero if no selector is indexed under it.
func (x *index) pair(kind kindID, namespace stringID, key, value string) pairID {
	k, ok := x.labels.find(key)
	if !ok {
		return 0
	}
	v, ok := x.labels.find(value)
	if !ok {
		return 0
	}
	return x.pairs.find(pairKey{kind, namespace, k, v})
}

func (x *index) selector(key entryKey) selector {
	return selector(x.labels.get(key.term.text()))
}

// reference converts an entry back to a Reference.
func (x *index) reference(id entryID) Reference {
	key := x.entries.at(id).key
	ref := Reference{GVK: x.kinds.at(key.kind).gvk, Namespace: x.names.get(key.namespace)}
	if key.term.byName() {
		ref.Name = x.names.get(key.term.text())
	} else {
		ref.Labels = x.selector(key).labels()
	}
	return ref
}

// equals reports whether the entry represents the reference.
func (x *index) equals(id entryID, ref *Reference) bool {
	key := x.entries.at(id).key
	if key.term.byName() != (ref.Name != "") || x.names.get(key.namespace) != ref.Namespace || x.kinds.at(key.kind).gvk != ref.GVK {
		return false
	}
	if key.term.byName() {
		return x.names.get(key.term.text()) == ref.Name
	}
	return x.selector(key).equals(ref.Labels)
}

// acquireNamespace returns the interned copy of an XR's namespace.
func (x *index) acquireNamespace(namespace string) string {
	return x.names.get(x.names.acquire(namespace))
}

func (x *index) releaseNamespace(namespace string) {
	if id, ok := x.names.find(namespace); ok {
		x.names.release(id)
	}
}
