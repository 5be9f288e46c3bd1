// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"slices"

	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// A Twin is a managed resource that may have the same external resource as an undesired one.
type Twin struct {
	protect.External

	// Name is "Kind/name".
	Name string
	// Kept is true if no prune may destroy the external resource, because the twin is protected or
	// a user has asked to orphan it.
	Kept bool
}

// Twins indexes managed resources by External.Identity.
type Twins map[string][]Twin

// Add ignores a twin without an identity.
func (all Twins) Add(twins ...Twin) {
	for _, t := range twins {
		if t.Identity != "" && !slices.Contains(all[t.Identity], t) {
			all[t.Identity] = append(all[t.Identity], t)
		}
	}
}

// find returns the zero value if there is no twin. Otherwise it prefers one that is kept, and then
// the first name, so that the status is stable.
func (all Twins) find(external protect.External) (found Twin) {
	for _, t := range all[external.Identity] {
		isPreferred := found.Name == "" || t.Kept && !found.Kept || t.Kept == found.Kept && t.Name < found.Name
		if isPreferred && t.MayBe(external) {
			found = t
		}
	}
	return found
}

func (all Twins) has(external protect.External) bool { return all.find(external).Name != "" }
