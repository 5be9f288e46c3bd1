// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package hold

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// keptAddress returns the address of the external resource that no other object may destroy while this one is held.
func keptAddress(o model.ObjectFacts) *protection.Address {
	if o.PausedUnprotected {
		return nil
	}
	return o.Address
}

// MaxListed limits the resources of an xr.Hold, so that the status of an XR stays writable.
const MaxListed = 1000

// Decide returns the holds of each candidate. It does not modify its input.
//
// A model.Hold is one reason why one candidate waits. Decision.Hold is the list of all objects that
// need consent, with the ID that a user confirms.
func Decide(in model.DeletionFacts) model.Decision {
	d := assess(in)
	var tooManyCause string
	if d.Hold != nil && len(d.Hold.Resources) > MaxListed {
		d.Hold = previousHold(in)
		tooManyCause = fmt.Sprintf("one confirmation cannot name more than %d objects: revert the change, and remove them in parts", MaxListed)
	}
	d.Confirmed = d.Hold != nil && slices.Contains(in.Confirmed, d.Hold.ID)
	for i, c := range in.Candidates {
		v := &d.Verdicts[i]
		v.StartedAt = startOf(in, c)
		v.Released = !v.NeedsConsent && !in.Teardown && in.Previous.Lists(c.Objects[0].UID)
		// c is a copy, which collects the further reasons to wait for holdsOf.
		c.InGracePeriod = c.InGracePeriod || v.Released
		if v.NeedsConsent {
			c.Unknown = cmp.Or(c.Unknown, tooManyCause)
		} else if !c.InGracePeriod {
			// Other objects usually catch up within the grace period, which is not worth a condition.
			c.Unknown = cmp.Or(c.Unknown, uncomposedCause(in, c), c.Awaited)
		}
		c.Unknown = cmp.Or(c.Unknown, unknownBeside(in, c))
		v.Holds = holdsOf(c, *v, d.Confirmed)
	}
	spreadHolds(in.Candidates, d.Verdicts)
	return d
}

// unknownBeside returns a cause if the candidate was omitted together with a nested XR that may have protected
// resources which cannot be read.
func unknownBeside(in model.DeletionFacts, c model.Candidate) string {
	for _, other := range in.Candidates {
		isUnreadableXR := other.Unknown != "" && other.Objects[0].Effect == xr.EffectDeletes
		if isUnreadableXR && !isExempt(c) && isTogether(in, c, startOf(in, other)) {
			return other.Unknown
		}
	}
	return ""
}

// minCreationWindow allows for the request that creates an XR, if there is no grace period.
const minCreationWindow = 2 * time.Second

// uncomposedCause returns a cause if the change that omitted the candidate may also have created an XR that
// will import it. A creation timestamp has whole seconds.
func uncomposedCause(in model.DeletionFacts, c model.Candidate) string {
	if !slices.ContainsFunc(c.Objects, model.ObjectFacts.MayBecomeShared) {
		return ""
	}
	for _, x := range in.Uncomposed {
		if startOf(in, c).Truncate(time.Second).Sub(x.CreatedAt).Abs() <= max(in.Window, minCreationWindow) {
			return x.Cause
		}
	}
	return ""
}

// previousHold returns the previous hold, under a new ID after a revert.
func previousHold(in model.DeletionFacts) *xr.Hold {
	if in.Reverted {
		in.Next.Resources = slices.DeleteFunc(slices.Clone(in.Previous.Resources), func(r xr.HeldResource) bool {
			top := cmp.Or(r.Below, r.UID)
			return !slices.ContainsFunc(in.Candidates, func(c model.Candidate) bool { return c.Objects[0].UID == top })
		})
		return &in.Next
	}
	return in.Previous
}

// holdsOf is the ordered list of holds.
func holdsOf(c model.Candidate, v model.Verdict, confirmed bool) (holds []model.Hold) {
	if c.InGracePeriod {
		holds = append(holds, model.Hold{Kind: model.HoldGracePeriod})
	}
	if cause := cmp.Or(c.Incomplete, c.Unknown); cause != "" {
		holds = append(holds, model.Hold{Kind: model.HoldIncompleteInputs, Cause: cause})
	}
	if !v.NeedsConsent || confirmed {
		return holds
	}
	shared := hasShared(v)
	if shared {
		holds = append(holds, model.Hold{Kind: model.HoldShared})
	}
	if !shared || hasReason(v, xr.HoldProtected) {
		holds = append(holds, model.Hold{Kind: model.HoldProtected})
	}
	return holds
}

func hasShared(v model.Verdict) bool {
	return slices.ContainsFunc(v.Resources, func(r xr.HeldResource) bool { return r.SharedWith != "" })
}

func hasReason(v model.Verdict, reason xr.HoldReason) bool {
	return slices.ContainsFunc(v.Resources, func(r xr.HeldResource) bool { return r.Reason == reason })
}

// spreadHolds gives a candidate the holds of another one that its deletion would harm, or would have
// to wait for. It repeats until nothing changes, because a newly held candidate can keep others.
func spreadHolds(candidates []model.Candidate, verdicts []model.Verdict) {
	type keeper struct {
		link  link
		holds []model.Hold
	}
	for changed := true; changed; {
		kept := map[linkKey][]keeper{}
		for i, c := range candidates {
			for _, l := range keeps(c, verdicts[i]) {
				kept[l.key()] = append(kept[l.key()], keeper{l, verdicts[i].Holds})
			}
		}
		changed = false
		for i, c := range candidates {
			for _, l := range waitsFor(c) {
				if l == (link{}) || !verdicts[i].IsDue() {
					continue
				}
				keepers := kept[l.key()]
				j := slices.IndexFunc(keepers, func(k keeper) bool { return l.matches(k.link) })
				if j >= 0 {
					verdicts[i].Holds = keepers[j].holds
					changed = true
				}
			}
		}
	}
}

// A link connects a held candidate to others. One field is set.
type link struct {
	address     *protection.Address
	using, used string
}

// A linkKey is equal for links that may match.
type linkKey struct {
	name        protection.Name
	using, used string
}

func (l link) key() linkKey { return linkKey{l.address.Name(), l.using, l.used} }

func (l link) matches(other link) bool {
	return l == other || l.address.Compare(other.address) != protection.Different
}

// keeps returns what must stay while the candidate is held: the sharers of its external resources,
// the Usages in which it is the using object, and the objects that its own Usages protect.
func keeps(c model.Candidate, v model.Verdict) []link {
	if v.IsDue() {
		return nil
	}
	links := make([]link, 0, 3*len(c.Objects))
	for _, o := range c.Objects {
		links = append(links, link{address: keptAddress(o)}, link{using: o.String()}, link{used: o.Used})
	}
	return links
}

// waitsFor returns the links by which a held candidate can keep this one.
func waitsFor(c model.Candidate) []link {
	links := make([]link, 0, 3*len(c.Objects))
	for _, o := range c.Objects {
		links = append(links, link{address: o.Address}, link{using: o.Using}, link{used: o.String()})
	}
	return links
}
