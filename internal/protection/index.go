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
	circles := []Circle{Owners, Namesakes}
	if m.Joins {
		circles[0] = Joiners
	}
	if m.Found && IsReported(obj) && IsExposed(obj) {
		circles = append(circles, Importers)
	}
	return m.Keys(circles...)
}

// Keys returns the keys of the circles around the address. They have the values of the parents, so that a search need
// not compare the databases of all servers. Owners and Joiners have a second key, which prefers the references.
func (a *Address) Keys(circles ...Circle) (keys []string) {
	if a == nil {
		return nil
	}
	var byValue, byTarget []string
	for _, name := range slices.Sorted(maps.Keys(a.fields)) {
		if f := a.fields[name]; f.role == parent {
			byValue = append(byValue, name, f.value)
			byTarget = append(byTarget, name, cmp.Or(f.target, f.value))
		}
	}
	add := func(circle Circle, namespace string, parents []string) {
		if !slices.Contains(parents, "") {
			keys = append(keys, strings.Join(append([]string{string(circle), namespace, a.name.config, a.name.External}, parents...), "\x00"))
		}
	}
	for _, circle := range circles {
		if circle == Namesakes || circle == Importers {
			add(circle, "", byValue)
			continue
		}
		add(circle, a.config.namespace, byValue)
		add(circle, a.config.namespace, byTarget)
	}
	return slices.Compact(keys)
}
