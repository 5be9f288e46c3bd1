// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Circle is a set of Managers that the cache of their kind finds by an Address. Each is so narrow that a search
// can usually end at its first member. Managers that name a parent in different fields are in no common one.
type Circle string

const (
	// Owners have the Same address, and do not only join a container.
	Owners Circle = "owners"
	// Joiners have the Same address, which is that of a container that they cannot delete.
	Joiners Circle = "joiners"
	// Namesakes have an address that is not Different.
	Namesakes Circle = "namesakes"
	// Importers are the Namesakes that have reported finding their external resource, and for which IsExposed is true.
	Importers Circle = "importers"
)

// Has checks a result of the cache, whose keys can also match others.
func (c Circle) Has(center *Address, other Manager) bool {
	relation := center.Compare(other.Address)
	if c == Owners || c == Joiners {
		return relation == Same && other.Joins == (c == Joiners)
	}
	return relation != Different && (c == Namesakes || other.Found)
}

// IndexKeys returns the keys by which the cache finds an object: the label of a kept Secret, or the circles of an MR.
func IndexKeys(obj *unstructured.Unstructured) []string {
	if IsSecret(obj) && IsKept(obj) {
		return []string{string(xr.KeptFor(obj))}
	}
	m := ManagerOf(obj)
	if m.Address == nil {
		return nil
	}
	circle := Owners
	if m.Joins {
		circle = Joiners
	}
	keys := slices.Concat(m.exactKeys(circle), m.looseKeys(Namesakes, anyUID, m.uid))
	if m.Found && IsReported(obj) && IsExposed(obj) {
		keys = append(keys, m.looseKeys(Importers, m.uid)...)
	}
	return keys
}

// anyUID is in the key by which an address without a UID finds its Namesakes.
const anyUID = "*"

// Keys returns the keys by which to search a circle around the address.
func (a *Address) Keys(circle Circle) []string {
	switch {
	case a == nil:
		return nil
	case circle == Owners, circle == Joiners:
		return a.exactKeys(circle)
	case circle == Namesakes && a.uid == "":
		return a.looseKeys(circle, anyUID)
	}
	return a.looseKeys(circle, a.uid, "")
}

// exactKeys have all fields, in each form in which the Same address can have them: with or without the provider's
// defaults, and by value or by reference.
func (a *Address) exactKeys(circle Circle) (keys []string) {
	all := func(addressField) bool { return true }
	chosen := func(f addressField) bool { return !f.isDefault || f.refers }
	for _, includes := range []func(addressField) bool{all, chosen} {
		for _, describe := range []func(addressField) string{byValue, byTarget} {
			keys = a.addKey(keys, circle, a.config.namespace, a.fields.words(includes, describe))
		}
	}
	return keys
}

// looseKeys have the parents and one of the UIDs, so that a search need not compare all servers and clusters.
func (a *Address) looseKeys(circle Circle, uids ...string) (keys []string) {
	parents := a.fields.words(func(f addressField) bool { return f.role == parent }, byValue)
	for _, uid := range uids {
		keys = a.addKey(keys, circle, uid, parents)
	}
	return keys
}

// addKey adds none if a field is not resolved.
func (a *Address) addKey(keys []string, circle Circle, qualifier string, words []string) []string {
	key := strings.Join(append([]string{string(circle), qualifier, a.name.config, a.name.External}, words...), "\x00")
	if slices.Contains(words, "") || slices.Contains(keys, key) {
		return keys
	}
	return append(keys, key)
}

func byValue(f addressField) string  { return f.value }
func byTarget(f addressField) string { return cmp.Or(f.target, f.value) }

// words returns the name and the description of some fields.
func (all fields) words(includes func(addressField) bool, describe func(addressField) string) (words []string) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if includes(all[name]) {
			words = append(words, name, describe(all[name]))
		}
	}
	return words
}
