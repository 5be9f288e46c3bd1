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
// can usually end at its first member. Managers that differ in which parents they name are in no common one.
type Circle string

const (
	// Owners may have the Same address, and do not only join a container. Joiners do.
	Owners  Circle = "owners"
	Joiners Circle = "joiners"
	// Namesakes have an address that may be Unknown.
	Namesakes Circle = "namesakes"
	// Importers are the Namesakes that have reported finding their external resource, and for which IsExposed is true.
	Importers Circle = "importers"
)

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
	parents := m.parents(byValue)
	keys := slices.Concat(m.Keys(circle), m.key(Namesakes, anyUID, parents), m.key(Namesakes, m.uid, parents))
	if m.Found && IsReported(obj) && IsExposed(obj) {
		keys = append(keys, m.key(Importers, m.uid, parents)...)
	}
	return keys
}

// anyUID is in the key by which an address without a UID finds its Namesakes.
const anyUID = "*"

// Keys returns the keys by which to search the circles around the address. They have the parents and the UID, so that
// a search need not compare the resources of all servers and clusters.
func (a *Address) Keys(circles ...Circle) (keys []string) {
	if a == nil {
		return nil
	}
	parents := a.parents(byValue)
	for _, circle := range circles {
		switch {
		case circle == Owners, circle == Joiners:
			keys = slices.Concat(keys, a.key(circle, a.config.namespace, parents), a.key(circle, a.config.namespace, a.parents(byTarget)))
		case circle == Namesakes && a.uid == "":
			keys = append(keys, a.key(circle, anyUID, parents)...)
		default:
			keys = slices.Concat(keys, a.key(circle, a.uid, parents), a.key(circle, "", parents))
		}
	}
	return slices.Compact(keys)
}

func byValue(f addressField) string  { return f.value }
func byTarget(f addressField) string { return cmp.Or(f.target, f.value) }

// parents returns the field and the description of each parent.
func (a *Address) parents(describe func(addressField) string) (words []string) {
	for _, name := range slices.Sorted(maps.Keys(a.fields)) {
		if f := a.fields[name]; f.role == parent {
			words = append(words, name, describe(f))
		}
	}
	return words
}

// key returns one key, or none if a parent is not resolved.
func (a *Address) key(circle Circle, qualifier string, parents []string) []string {
	if slices.Contains(parents, "") {
		return nil
	}
	return []string{strings.Join(append([]string{string(circle), qualifier, a.name.config, a.name.External}, parents...), "\x00")}
}
