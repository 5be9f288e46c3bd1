// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// A Sharer is a managed resource that may have the same external resource as an undesired one.
type Sharer struct {
	Address *protection.Address
	// Name is "Kind/name".
	Name string
	// Kept is true if no prune may destroy the external resource, because the sharer is protected or
	// a user has asked to orphan it.
	Kept bool
}

// Sharers indexes managed resources by the name of their address.
type Sharers map[protection.Name][]Sharer

// Add ignores a sharer without an address.
func (all Sharers) Add(sharers ...Sharer) {
	for _, t := range sharers {
		if t.Address != nil {
			all[t.Address.Name()] = append(all[t.Address.Name()], t)
		}
	}
}

// Find returns the zero value if there is no sharer. Otherwise it prefers one that is kept, and then
// the first name, so that the status is stable.
func (all Sharers) Find(address *protection.Address) (found Sharer) {
	for _, t := range all[address.Name()] {
		isOnlyKept := t.Kept && !found.Kept
		sortsFirst := t.Kept == found.Kept && t.Name < found.Name
		isPreferred := found.Name == "" || isOnlyKept || sortsFirst
		if isPreferred && t.Address.Compare(address) != protection.Different {
			found = t
		}
	}
	return found
}

// Has reports whether any of the managed resources may have the external resource.
func (all Sharers) Has(address *protection.Address) bool { return all.Find(address).Name != "" }
