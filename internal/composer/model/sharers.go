// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"slices"

	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// A Sharer is a managed resource that may have the same external resource as an undesired one.
type Sharer struct {
	protection.External

	// Name is "Kind/name".
	Name string
	// Kept is true if no prune may destroy the external resource, because the sharer is protected or
	// a user has asked to orphan it.
	Kept bool
}

// Sharers indexes managed resources by External.Identity.
type Sharers map[string][]Sharer

// Add ignores a sharer without an identity.
func (all Sharers) Add(sharers ...Sharer) {
	for _, t := range sharers {
		if t.Identity != "" && !slices.Contains(all[t.Identity], t) {
			all[t.Identity] = append(all[t.Identity], t)
		}
	}
}

// Find returns the zero value if there is no sharer. Otherwise it prefers one that is kept, and then
// the first name, so that the status is stable.
func (all Sharers) Find(external protection.External) (found Sharer) {
	for _, t := range all[external.Identity] {
		isOnlyKept := t.Kept && !found.Kept
		sortsFirst := t.Kept == found.Kept && t.Name < found.Name
		isPreferred := found.Name == "" || isOnlyKept || sortsFirst
		if isPreferred && t.MayBe(external) {
			found = t
		}
	}
	return found
}

// Has reports whether any of the managed resources may have the external resource.
func (all Sharers) Has(external protection.External) bool { return all.Find(external).Name != "" }
