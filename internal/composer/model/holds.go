// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A HoldKind is a kind of hold. Its value is the name that diff prints.
type HoldKind string

// The kinds of holds, in the order in which a Verdict lists them.
const (
	HoldGracePeriod      HoldKind = "GracePeriod"
	HoldIncompleteInputs HoldKind = "IncompleteInputs"
	HoldShared           HoldKind = "Shared"
	HoldProtected        HoldKind = "Protected"
)

// A Hold is one reason for which one deletion waits. In contrast, an xr.Hold lists all objects that wait for a prune.
type Hold struct {
	Kind HoldKind
	// Cause follows "because" in a message. It is set for a hold that no prune ends, other than HoldGracePeriod.
	// No decision depends on its text.
	Cause string
}

// ObjectFacts describes an object that a deletion would remove.
type ObjectFacts struct {
	// HeldResource has the Effect of a plain deletion. Its Reason is the one for which a nested XR already
	// holds the object, if any.
	xr.HeldResource

	Class protection.Class
	// ChangesKind is true if the object's resource name desires another kind, or did during its hold.
	ChangesKind bool
	// Address is nil unless the object is a managed resource.
	Address *protection.Address
	// Prune has the entries of the object's prune annotation.
	Prune []string
	// PausedUnprotected is true for an unprotected sharer that a hold has paused. It does not keep its successor from being
	// deleted, which may be the removal of a user.
	PausedUnprotected bool
	// Using and Used are the objects of a Usage, as "Kind/name".
	Using, Used string
}

// MayBecomeShared reports whether a managed resource with the same external resource would hold the object.
func (o ObjectFacts) MayBecomeShared() bool {
	return o.Address != nil && o.Effect == xr.EffectDestroys && o.Class != protection.Exempt
}

// A Candidate is an undesired resource. Its strings are causes of holds, or empty.
type Candidate struct {
	// Objects has the resource itself, followed by the objects below it if it is an XR or claim.
	Objects []ObjectFacts
	// Unknown is set if Objects, or the facts about the other XRs, may be incomplete.
	Unknown string
	// HeldInBackup is true if the resource was restored without the status that listed it as held.
	HeldInBackup bool
	// StartedAt is the stored start of the omission, or zero if none is stored yet.
	StartedAt time.Time

	InGracePeriod bool
	// Incomplete is set if the pipeline might desire the resource, given all of its inputs.
	Incomplete string
	// Awaited is set while another object may yet change the decision. It usually does so within the grace
	// period, so it becomes a hold only afterwards.
	Awaited string
	// Readers lists the resources that still name a Secret among the Objects.
	Readers []Reader
	// FollowsReader is true while an undesired resource that names such a Secret still exists.
	FollowsReader bool
}

// A Reader is a managed or protected resource that names an undesired Secret.
type Reader struct {
	xr.ObjectID
	Secret types.NamespacedName
}

// DeletionFacts holds the facts about the undesired resources of one XR.
type DeletionFacts struct {
	Candidates []Candidate
	// Teardown is true if the XR is being deleted, which is consent to all deletions.
	Teardown bool

	// Remaining has the other managed resources under the same root XR.
	Remaining Sharers
	// Uncomposed lists the other XRs under that root whose resources may yet become sharers.
	Uncomposed []Uncomposed

	// Now is the start of the omissions that have none.
	Now time.Time
	// Root is the UID of the root XR, and Window the longest grace period under it.
	Root   types.UID
	Window time.Duration
	// Elsewhere has the starts of the omissions of protected resources, by the UID of the other XR under
	// that root.
	Elsewhere map[types.UID][]time.Time

	// Previous is the result of the last decision, or nil. Reverted is true if one of its resources is
	// desired again.
	Previous *xr.Hold
	Reverted bool
	// Confirmed has the entries of the prune annotations of the XR, its ancestors and their claims.
	Confirmed []string
	// Next has the fields, other than the resources, that a new xr.Hold gets.
	Next xr.Hold
}

// An Uncomposed XR has never composed its resources.
type Uncomposed struct {
	CreatedAt time.Time
	// Cause is that of the hold.
	Cause string
}

// A Verdict is the decision on one Candidate.
type Verdict struct {
	// Holds is empty if the resource may be deleted now.
	Holds []Hold
	// Resources corresponds to the Candidate's Objects, unless those are Unknown.
	Resources []xr.HeldResource
	// NeedsConsent is true if Decision.Hold lists the Resources, also once it is confirmed.
	NeedsConsent bool
	// Readers are those of the Candidate, if they are a reason for NeedsConsent.
	Readers []Reader
	// Released is true if the resource has just left the Hold. The caller must restart its grace period.
	Released bool
	// StartedAt is the start of the omission, which the caller must store.
	StartedAt time.Time
}

// IsDue reports whether the resource may be deleted now.
func (v Verdict) IsDue() bool { return len(v.Holds) == 0 }

// IsHeld reports whether the deletion waits for more than its grace period.
func (v Verdict) IsHeld() bool {
	return slices.ContainsFunc(v.Holds, func(h Hold) bool { return h.Kind != HoldGracePeriod })
}

// A Decision is the result of hold.Decide.
type Decision struct {
	// Verdicts corresponds to the Candidates.
	Verdicts []Verdict
	// Hold is nil if no deletion needs consent. The caller must store it, and pass it to the next call.
	Hold *xr.Hold
	// Confirmed is true if a user has confirmed the Hold.
	Confirmed bool
}
