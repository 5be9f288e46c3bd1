// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// An index has a kindIndex for each kind with a live reference.
type index map[schema.GroupVersionKind]*kindIndex

// A kindIndex holds the references to one kind.
type kindIndex struct {
	gvk     schema.GroupVersionKind
	entries map[entryKey]*entry
	// byLabel has each selector with labels under exactly one of them, and has no empty list.
	byLabel map[labelKey][]*entry

	// These fields count the links to the entries; see countLink.
	linksByRecord map[*record]int // has no zeros, so its keys are the kind's dependents
	linksByRole   [roles]int
	selectorLinks int
}

// An entry is one distinct reference, shared by all records that have it.
type entry struct {
	kind    *kindIndex
	key     entryKey
	labels  map[string]string // nil unless key.labels is set
	holders [roles][]*record  // unordered; see link
}

// An entryKey identifies a reference within its kind. A selector has no name, and a reference with a
// name has no labels.
type entryKey struct {
	namespace, name string
	labels          string // the result of canonical
}

// A labelKey is a label of the selectors with one namespace, which may be empty.
type labelKey struct {
	namespace, key, value string
}

func keyOf(ref Reference) entryKey {
	if ref.Name != "" {
		return entryKey{namespace: ref.Namespace, name: ref.Name}
	}
	return entryKey{namespace: ref.Namespace, labels: canonical(ref.Labels)}
}

// find returns the reference's entry, or nil.
func (x index) find(ref Reference) *entry {
	kind := x[ref.GVK]
	if kind == nil {
		return nil
	}
	return kind.entries[keyOf(ref)]
}

// findOrAdd returns the reference's entry. The caller must give a new entry a holder.
func (x index) findOrAdd(ref Reference) *entry {
	if e := x.find(ref); e != nil {
		return e
	}
	kind := x[ref.GVK]
	if kind == nil {
		kind = &kindIndex{gvk: ref.GVK, entries: map[entryKey]*entry{}, byLabel: map[labelKey][]*entry{}, linksByRecord: map[*record]int{}}
		x[ref.GVK] = kind
	}
	e := &entry{kind: kind, key: keyOf(ref)}
	kind.entries[e.key] = e
	if e.key.labels != "" {
		e.labels = maps.Clone(ref.Labels)
		kind.addSelector(e)
	}
	return e
}

// remove deletes an entry that has no holders.
func (x index) remove(e *entry) {
	kind := e.kind
	kind.removeSelector(e)
	delete(kind.entries, e.key)
	if len(kind.entries) == 0 {
		delete(x, kind.gvk)
	}
}

// addSelector indexes a selector under its label with the shortest list. Otherwise each object with
// a common label, such as fleet=main, would be checked against all selectors that have that label.
func (k *kindIndex) addSelector(e *entry) {
	rarest := slices.MinFunc(e.labelKeys(), func(a, b labelKey) int {
		return cmp.Compare(len(k.byLabel[a]), len(k.byLabel[b]))
	})
	k.byLabel[rarest] = append(k.byLabel[rarest], e)
}

// removeSelector tries each of the entry's labels, if it has any.
func (k *kindIndex) removeSelector(e *entry) {
	for _, label := range e.labelKeys() {
		k.byLabel[label] = slices.DeleteFunc(k.byLabel[label], func(other *entry) bool { return other == e })
		if len(k.byLabel[label]) == 0 {
			delete(k.byLabel, label)
		}
	}
}

// countLink counts a link that was added (+1) or removed (-1).
func (k *kindIndex) countLink(rec *record, u use, delta int) {
	k.linksByRole[u.role] += delta
	if u.entry.key.name == "" {
		k.selectorLinks += delta
	}
	k.linksByRecord[rec] += delta
	if k.linksByRecord[rec] == 0 {
		delete(k.linksByRecord, rec)
	}
}

// matching returns the entries that match the object.
func (k *kindIndex) matching(obj Object) []*entry {
	var matches []*entry
	namespace := obj.GetNamespace()
	if named := k.entries[entryKey{namespace: namespace, name: obj.GetName()}]; named != nil {
		matches = append(matches, named)
	}
	if k.selectorLinks == 0 {
		return matches // This skips GetLabels, which may copy the map.
	}
	labels := obj.GetLabels()
	matches = append(matches, k.matchingSelectors("", labels)...)
	if namespace != "" {
		matches = append(matches, k.matchingSelectors(namespace, labels)...)
	}
	return matches
}

// matchingSelectors returns the selectors with exactly this namespace that match an object's labels.
func (k *kindIndex) matchingSelectors(namespace string, labels map[string]string) []*entry {
	var matches []*entry
	if everything := k.entries[entryKey{namespace: namespace}]; everything != nil {
		matches = append(matches, everything)
	}
	for key, value := range labels {
		for _, candidate := range k.byLabel[labelKey{namespace, key, value}] {
			if hasAll(labels, candidate.labels) {
				matches = append(matches, candidate)
			}
		}
	}
	return matches
}

func hasAll(labels, wanted map[string]string) bool {
	for key, want := range wanted {
		if value, ok := labels[key]; !ok || value != want {
			return false
		}
	}
	return true
}

// labelKeys returns the keys under which the entry can be indexed, in order.
func (e *entry) labelKeys() []labelKey {
	keys := make([]labelKey, 0, len(e.labels))
	for _, key := range slices.Sorted(maps.Keys(e.labels)) {
		keys = append(keys, labelKey{e.key.namespace, key, e.labels[key]})
	}
	return keys
}

func (e *entry) reference() Reference {
	return Reference{GVK: e.kind.gvk, Namespace: e.key.namespace, Name: e.key.name, Labels: maps.Clone(e.labels)}
}
