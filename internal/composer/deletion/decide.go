// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// A Kind is a kind of hold. Its value is the name that diff prints.
type Kind string

// The kinds of holds, in the order in which a Verdict lists them.
const (
	GracePeriod      Kind = "GracePeriod"
	IncompleteInputs Kind = "IncompleteInputs"
	Shared           Kind = "Shared"
	Protected        Kind = "Protected"
)

// A Hold is one reason for which one deletion waits. In contrast, an xr.Hold lists all objects that wait for a prune.
type Hold struct {
	Kind Kind
	// Cause follows "because" in a message. It is set for a hold that no prune ends, other than GracePeriod.
	// No decision depends on its text.
	Cause string
}

// An Object is an object that a deletion would remove.
type Object struct {
	// HeldResource has the Effect of a plain deletion. Its Reason is the one for which a nested XR already
	// holds the object, if any.
	xr.HeldResource

	Class protect.Class
	// ChangesKind is true if the object's resource name desires another kind, or did during its hold.
	ChangesKind bool
	// External is zero unless the object is a managed resource.
	External protect.External
	// Prune has the entries of the object's prune annotation.
	Prune []string
	// Retired is true for an unprotected twin that a hold has paused. It does not keep its successor from being
	// deleted, which may be the removal of a user.
	Retired bool
	// Using and Used are the objects of a Usage, as "Kind/name".
	Using, Used string
}

// guarded returns the external resource that no other object may destroy while this one is held.
func (o Object) guarded() protect.External {
	if o.Retired {
		return protect.External{}
	}
	return o.External
}

// A Candidate is an undesired resource. Its strings are causes of holds, or empty.
type Candidate struct {
	// Objects has the resource itself, followed by the objects below it if it is an XR or claim.
	Objects []Object
	// Unknown is set if Objects, or the Input's facts about the other XRs, may be incomplete.
	Unknown string
	// HeldInBackup is true if the resource was restored without the status that listed it as held.
	HeldInBackup bool
	// StartedAt is the stored start of the omission, or zero if none is stored yet.
	StartedAt time.Time

	InGracePeriod bool
	// Incomplete is set if the pipeline might desire the resource, given all of its inputs.
	Incomplete string
}

// Input holds the facts about the undesired resources of one XR.
type Input struct {
	Candidates []Candidate
	// Teardown is true if the XR is being deleted, which is consent to all deletions.
	Teardown bool

	// Remaining has the other managed resources under the same root XR.
	Remaining Twins
	// Uncomposed lists the other XRs under that root whose resources may yet become twins.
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
	// Released is true if the resource has just left the Hold. The caller must restart its grace period.
	Released bool
	// StartedAt is the start of the omission, which the caller must store.
	StartedAt time.Time
}

// IsDue reports whether the resource may be deleted now.
func (v Verdict) IsDue() bool { return len(v.Holds) == 0 }

// IsHeld reports whether the deletion waits for more than its grace period.
func (v Verdict) IsHeld() bool {
	return slices.ContainsFunc(v.Holds, func(h Hold) bool { return h.Kind != GracePeriod })
}

// A Decision is the result of Decide.
type Decision struct {
	// Verdicts corresponds to the Candidates.
	Verdicts []Verdict
	// Hold is nil if no deletion needs consent. The caller must store it, and pass it to the next call.
	Hold *xr.Hold
	// Confirmed is true if a user has confirmed the Hold.
	Confirmed bool
}

// MaxListed limits the resources of an xr.Hold, so that the status of an XR stays writable.
const MaxListed = 1000

// Decide returns the holds of each candidate. It does not modify its input.
func Decide(in Input) Decision {
	d := assess(in)
	var unlisted string
	if d.Hold != nil && len(d.Hold.Resources) > MaxListed {
		d.Hold, unlisted = in.unchangedHold(), fmt.Sprintf("one confirmation cannot name more than %d objects: revert the change, and remove them in parts", MaxListed)
	}
	d.Confirmed = d.Hold != nil && slices.Contains(in.Confirmed, d.Hold.ID)
	for i, c := range in.Candidates {
		v := &d.Verdicts[i]
		v.StartedAt, v.Released = in.startOf(c), !v.NeedsConsent && !in.Teardown && in.Previous.Lists(c.Objects[0].UID)
		c.InGracePeriod = c.InGracePeriod || v.Released
		if v.NeedsConsent {
			c.Unknown = cmp.Or(c.Unknown, unlisted)
		} else if !c.InGracePeriod && slices.ContainsFunc(c.Objects, mayBecomeShared) {
			// Other XRs usually catch up within the grace period, which is not worth a condition.
			c.Unknown = cmp.Or(c.Unknown, in.awaited(c))
		}
		c.Unknown = cmp.Or(c.Unknown, in.unknownBeside(c))
		v.Holds = holdsOf(c, *v, d.Confirmed)
	}
	spreadHolds(in.Candidates, d.Verdicts)
	return d
}

// unknownBeside returns a cause if the candidate was omitted together with a nested XR that may have protected
// resources which cannot be read.
func (in Input) unknownBeside(c Candidate) string {
	for _, other := range in.Candidates {
		if other.Unknown != "" && other.Objects[0].Effect == xr.EffectDeletes && !c.isExempt() && in.isTogether(c, in.startOf(other)) {
			return other.Unknown
		}
	}
	return ""
}

// minCreationWindow allows for the request that creates an XR, if there is no grace period.
const minCreationWindow = 2 * time.Second

// awaited returns a cause if the change that omitted the candidate may also have created an XR that
// will import it. A creation timestamp has whole seconds.
func (in Input) awaited(c Candidate) string {
	for _, x := range in.Uncomposed {
		if in.startOf(c).Truncate(time.Second).Sub(x.CreatedAt).Abs() <= max(in.Window, minCreationWindow) {
			return x.Cause
		}
	}
	return ""
}

func mayBecomeShared(o Object) bool {
	return o.External.Identity != "" && o.Effect == xr.EffectDestroys && o.Class != protect.Exempt
}

// unchangedHold returns the previous hold, under a new ID after a revert.
func (in Input) unchangedHold() *xr.Hold {
	if in.Reverted {
		in.Next.Resources = slices.DeleteFunc(slices.Clone(in.Previous.Resources), func(r xr.HeldResource) bool {
			return !slices.ContainsFunc(in.Candidates, func(c Candidate) bool { return c.Objects[0].UID == cmp.Or(r.Below, r.UID) })
		})
		return &in.Next
	}
	return in.Previous
}

// holdsOf is the ordered list of holds.
func holdsOf(c Candidate, v Verdict, confirmed bool) (holds []Hold) {
	unconfirmed, incomplete := v.NeedsConsent && !confirmed, cmp.Or(c.Incomplete, c.Unknown)
	shared := v.isShared()
	for _, rule := range []struct {
		hold    Hold
		applies bool
	}{
		{Hold{Kind: GracePeriod}, c.InGracePeriod},
		{Hold{IncompleteInputs, incomplete}, incomplete != ""},
		{Hold{Kind: Shared}, unconfirmed && shared},
		{Hold{Kind: Protected}, unconfirmed && (!shared || v.has(xr.HoldProtected))},
	} {
		if rule.applies {
			holds = append(holds, rule.hold)
		}
	}
	return holds
}

func (v Verdict) isShared() bool {
	return slices.ContainsFunc(v.Resources, func(r xr.HeldResource) bool { return r.SharedWith != "" })
}

func (v Verdict) has(reason xr.HoldReason) bool {
	return slices.ContainsFunc(v.Resources, func(r xr.HeldResource) bool { return r.Reason == reason })
}

// spreadHolds gives a candidate the holds of another one that its deletion would harm, or would have
// to wait for.
func spreadHolds(candidates []Candidate, verdicts []Verdict) {
	type keeper struct {
		link  link
		holds []Hold
	}
	for changed := true; changed; {
		kept := map[link][]keeper{}
		for i, c := range candidates {
			for _, l := range keeps(c, verdicts[i]) {
				kept[l.key()] = append(kept[l.key()], keeper{l, verdicts[i].Holds})
			}
		}
		changed = false
		for i, c := range candidates {
			for _, l := range waitsFor(c) {
				keepers := kept[l.key()]
				j := slices.IndexFunc(keepers, func(k keeper) bool { return l == k.link || l.external.MayBe(k.link.external) })
				if l != (link{}) && j >= 0 && verdicts[i].IsDue() {
					verdicts[i].Holds = keepers[j].holds
					changed = true
				}
			}
		}
	}
}

// A link connects a held candidate to others. One field is set.
type link struct {
	external    protect.External
	using, used string
}

// key is equal for links that may match.
func (l link) key() link {
	l.external = protect.External{Identity: l.external.Identity}
	return l
}

func keeps(c Candidate, v Verdict) []link {
	if v.IsDue() {
		return nil
	}
	links := make([]link, 0, 3*len(c.Objects))
	for _, o := range c.Objects {
		links = append(links, link{external: o.guarded()}, link{using: o.String()}, link{used: o.Used})
	}
	return links
}

func waitsFor(c Candidate) []link {
	links := make([]link, 0, 3*len(c.Objects))
	for _, o := range c.Objects {
		links = append(links, link{external: o.External}, link{using: o.Using}, link{used: o.String()})
	}
	return links
}
