// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"errors"
	"fmt"
	"slices"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Refusal says why an XR may not have an object as its pipeline desires it. It also affects the XR's other resources, because
// they would use that object: a login, for example, would apply to another team's database.
type Refusal struct {
	Object dependency.Reference
	// Err names the object, the cause and a remedy.
	Err error
	// NeedsEdit is true if waiting does not help. The XR then counts as stalled.
	NeedsEdit bool
}

// Refusals are those that do not stop a cluster-scoped XR, because each is confined to the namespace of its object; see guard.Confine.
type Refusals []Refusal

// ErrBlocked is the result of a resource for which Refusals.Block is true. It is never reported, because the refusal is.
var ErrBlocked = errors.New("the XR is refused an object that the resource may use")

// Block reports whether the XR must apply nothing in the namespace, which is empty for the cluster scope.
func (all Refusals) Block(namespace string) bool {
	return slices.ContainsFunc(all, func(r Refusal) bool { return namespace == "" || namespace == r.Object.Namespace })
}

// Has reports whether the object itself is refused.
func (all Refusals) Has(ref dependency.Reference) bool {
	return slices.ContainsFunc(all, func(r Refusal) bool { return IdentityOf(r.Object) == IdentityOf(ref) })
}

// NeedEdit reports whether any refusal does.
func (all Refusals) NeedEdit() bool {
	return slices.ContainsFunc(all, func(r Refusal) bool { return r.NeedsEdit })
}

// Err returns the error of the reconcile, or nil if there is no refusal.
func (all Refusals) Err() error {
	errs := make([]error, len(all))
	for i, r := range all {
		errs[i] = fmt.Errorf("%w; %s %q or at cluster scope", r.Err, xr.ConfinedRefusal, r.Object.Namespace)
	}
	return errors.Join(errs...)
}
