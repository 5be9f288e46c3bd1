// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package bucket

import "slices"

const (
	actionAll            = "*"
	actionObserve        = "Observe"
	actionCreate         = "Create"
	actionUpdate         = "Update"
	actionDelete         = "Delete"
	actionLateInitialize = "LateInitialize"
)

// policies is a value of spec.managementPolicies.
type policies []string

func (p policies) allow(action string) bool {
	return slices.Contains(p, action) || slices.Contains(p, actionAll)
}

func (p policies) only(actions ...string) bool {
	return !slices.ContainsFunc(p, func(action string) bool { return !slices.Contains(actions, action) })
}

// supported reports whether crossplane-runtime accepts a non-empty combination by default.
func (p policies) supported() bool {
	switch {
	case slices.Contains(p, actionAll):
		return p.only(actionAll)
	case !p.allow(actionObserve):
		return false
	default:
		return p.allow(actionCreate) || !p.allow(actionDelete) || p.only(actionObserve, actionDelete)
	}
}

// destroy reports whether deleting a managed resource deletes its external resource. An explicit
// Delete overrides deletionPolicy, which is empty for namespaced kinds.
func (p policies) destroy(deletionPolicy string) bool {
	if slices.Contains(p, actionDelete) {
		return true
	}
	return slices.Contains(p, actionAll) && deletionPolicy != "Orphan"
}
