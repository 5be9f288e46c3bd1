// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Manager is an MR that can change its external resource, for a comparison with the MRs under other root XRs.
// The zero value is none.
type Manager struct {
	*Address

	// Presumed is true if the MR has no external name yet. Its provider will use the object's name, or assign an ID.
	Presumed bool
	// Found is true if the MR has found its external resource, instead of creating it.
	Found bool
	// Joins is true if the MR only makes sure that a container exists, which it cannot delete.
	Joins bool
}

// ManagerOf returns none unless the stored object is an MR that manages an external resource whose name it shows. One
// that has only failed may still lack a part of its address, such as a parent that a later patch sets.
func ManagerOf(stored *unstructured.Unstructured) Manager {
	if stored == nil || !IsManaged(stored) || wasNeverCreated(stored) {
		return Manager{}
	}
	return ManagerAfter(stored, stored)
}

// ManagerAfter returns the Manager that an MR is after an apply. stored is nil for a creation.
func ManagerAfter(stored, desired *unstructured.Unstructured) Manager {
	isLeaving := desired.GetDeletionTimestamp() != nil && Orphans(desired)
	if !IsManaged(desired) || observesAfter(stored, desired) || isLeaving {
		return Manager{}
	}
	m := Manager{Found: stored != nil && hasFound(stored), Joins: isContainer(desired) && Orphans(desired)}
	name := cmp.Or(ExternalName.In(desired), ExternalName.In(cmp.Or(stored, desired)))
	if name == "" && manifest(desired) == nil && (stored == nil || isUntouched(stored)) { // A provider sets its default name first.
		name = desired.GetName()
		m.Presumed = true
	}
	m.Address = newAddress(desired, name)
	return m
}

func isContainer(mr *unstructured.Unstructured) bool {
	return entryOf(withoutScope(cmp.Or(manifest(mr), mr).GroupVersionKind().GroupKind())).Container
}

// observesAfter allows for the policies that a user has set by hand, which an apply that omits them leaves in place.
func observesAfter(stored, desired *unstructured.Unstructured) bool {
	if stored == nil || hasAny(desired, managementPolicies, objectPolicy) {
		return onlyObserves(desired)
	}
	return onlyObserves(stored) && !slices.ContainsFunc(pipelineFields(stored), func(e xr.ManagedFieldsEntry) bool {
		return e.Owns("spec", managementPolicies) || e.Owns("spec", objectPolicy)
	})
}

// MayStartManaging reports whether an apply can make a protected MR manage another external resource than it does now.
// The address check refuses the other updates. stored is nil for a creation.
func MayStartManaging(stored *unstructured.Unstructured) bool {
	return stored == nil || IsObserver(stored) || ExternalName.In(stored) == "" || isUntouched(stored) || wasNeverCreated(stored)
}

// IsExposed reports whether the deletion of its XR would destroy the external resource of an MR.
func IsExposed(mr *unstructured.Unstructured) bool {
	return xr.Of(mr).IsComposed() && xr.KeptFor(mr) == "" && !Orphans(mr) && mr.GetDeletionTimestamp() == nil
}
