// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package hold

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// assess returns a Decision without holds: the deletions that need consent, their effects, and the ID
// that confirms them. The previous ID stays valid while it covers all of that, so that a prune can
// continue after an interruption.
func assess(in model.DeletionFacts) model.Decision {
	a := &assessment{DeletionFacts: in, listed: map[types.UID]xr.HeldResource{}}
	if in.Previous != nil {
		for _, r := range in.Previous.Resources {
			a.listed[r.UID] = r
		}
		d := a.decideWithID(in.Previous.ID)
		hasGrown := d.Hold != nil && slices.ContainsFunc(d.Hold.Resources, a.exceedsPrevious)
		if !in.Reverted && !hasGrown {
			return d
		}
	}
	return a.decideWithID(in.Next.ID)
}

type assessment struct {
	model.DeletionFacts

	listed map[types.UID]xr.HeldResource // the resources of Previous

	// The remaining fields are set by decideWithID.
	id string
	// orphaned has each marked or protected object whose effect is Orphans.
	orphaned model.Sharers
}

func (a *assessment) exceedsPrevious(r xr.HeldResource) bool {
	before, ok := a.listed[r.UID]
	newlyDestroys := r.Effect == xr.EffectDestroys && before.Effect != xr.EffectDestroys
	return !ok || newlyDestroys
}

// decideWithID returns the result for a hold with the ID. A user's annotations count only if they
// name that ID.
func (a *assessment) decideWithID(id string) model.Decision {
	a.id = id
	a.findOrphaned()
	held := a.Next
	d := model.Decision{Verdicts: make([]model.Verdict, len(a.Candidates))}
	for i, c := range a.Candidates {
		d.Verdicts[i] = a.verdictOn(c)
	}
	a.includeTogether(d.Verdicts)
	for i, c := range a.Candidates {
		continueRestoredHold(c, &d.Verdicts[i])
	}
	a.includeSharers(d.Verdicts)
	for _, v := range d.Verdicts {
		if v.NeedsConsent {
			held.ID = id
			held.Resources = append(held.Resources, v.Resources...)
			d.Hold = &held
		}
	}
	return d
}

// includeTogether extends a hold to the candidates whose omission started within DeletionFacts.Window of that of a
// protected resource. One mistake usually omits a database with its logins, which a revert could not restore.
func (a *assessment) includeTogether(verdicts []model.Verdict) {
	starts := slices.Concat(slices.Collect(maps.Values(a.Elsewhere))...)
	starts = append(starts, protectedStarts(a.DeletionFacts, verdicts)...)
	for i, c := range a.Candidates {
		startedWith := func(start time.Time) bool { return isTogether(a.DeletionFacts, c, start) }
		v := &verdicts[i]
		mayJoin := !a.Teardown && !hasReason(*v, xr.HoldProtected) && !isExempt(c)
		if mayJoin && slices.ContainsFunc(starts, startedWith) {
			v.NeedsConsent = true
			v.Resources[0].Reason = cmp.Or(v.Resources[0].Reason, xr.HoldTogether)
		}
	}
}

// isExempt reports whether exemptions match the resource, and all that is composed below it.
func isExempt(c model.Candidate) bool {
	return c.Objects[0].Class == protection.Exempt &&
		!slices.ContainsFunc(c.Objects, func(o model.ObjectFacts) bool { return o.Class != protection.Exempt && o.ResourceName != "" })
}

// isTogether reports whether the candidate's omission started within the window of another's start.
// It is always true if the XR cannot store the starts of all its omissions.
func isTogether(in model.DeletionFacts, c model.Candidate, start time.Time) bool {
	return start.Sub(startOf(in, c)).Abs() <= in.Window || len(in.Candidates) > MaxListed
}

func startOf(in model.DeletionFacts, c model.Candidate) time.Time { return cmp.Or(c.StartedAt, in.Now) }

func protectedStarts(in model.DeletionFacts, verdicts []model.Verdict) (starts []time.Time) {
	for i, v := range verdicts {
		if hasReason(v, xr.HoldProtected) {
			starts = append(starts, startOf(in, in.Candidates[i]))
		}
	}
	return slices.CompactFunc(starts, time.Time.Equal)
}

// ProtectedStarts returns the XR's entry for the DeletionFacts.Elsewhere of the other XRs under its root.
func ProtectedStarts(in model.DeletionFacts) []time.Time {
	return protectedStarts(in, Decide(in).Verdicts)
}

// includeSharers extends a hold to the candidates that share an external resource with it. They wait for
// the same confirmation, which can orphan that resource only if it names all of them.
func (a *assessment) includeSharers(verdicts []model.Verdict) {
	held := model.Sharers{}
	included := sets.New[int]()
	isSharer := func(o model.ObjectFacts) bool { return held.Has(o.Address) }
	// An included candidate can share another external resource, so repeat until none is added.
	for {
		before := included.Len()
		for i, c := range a.Candidates {
			if !included.Has(i) && (verdicts[i].NeedsConsent || slices.ContainsFunc(c.Objects, isSharer)) {
				verdicts[i].NeedsConsent = true
				included.Insert(i)
				for _, o := range c.Objects {
					held.Add(model.Sharer{Address: keptAddress(o), Name: o.String()})
				}
			}
		}
		if included.Len() == before {
			return
		}
	}
}

func (a *assessment) findOrphaned() {
	a.orphaned = model.Sharers{}
	for _, c := range a.Candidates {
		for _, o := range c.Objects {
			externalStays := o.Effect == xr.EffectOrphans || a.Remaining.Has(o.Address)
			keepsData := a.isProtected(o) && externalStays
			if a.isMarkedToOrphan(o) || keepsData {
				a.orphaned.Add(model.Sharer{Address: o.Address, Name: o.String(), Kept: true})
			}
		}
	}
}

func (a *assessment) verdictOn(c model.Candidate) (v model.Verdict) {
	uid := c.Objects[0].UID
	isListed := a.listed[uid].UID != "" && a.listed[uid].Below == ""
	if c.Unknown != "" && isListed && !a.Teardown {
		// The objects below the candidate are unknown, so it keeps its entries of the previous hold.
		isOther := func(r xr.HeldResource) bool { return cmp.Or(r.Below, r.UID) != uid }
		return model.Verdict{Resources: slices.DeleteFunc(slices.Clone(a.Previous.Resources), isOther), NeedsConsent: true}
	}
	// A prune in progress may already have detached the objects for which a nested XR was held.
	v.NeedsConsent = isListed && slices.Contains(a.Confirmed, a.id)
	for _, o := range c.Objects {
		r := a.describe(o)
		v.Resources = append(v.Resources, r)
		if r.Reason != "" || a.isMarkedToOrphan(o) {
			v.NeedsConsent = true
		}
	}
	// Unlike protection, this ends when the last reader does, so that a Secret can be rotated.
	if len(c.Readers) > 0 {
		v.NeedsConsent = true
		v.Readers = c.Readers
	}
	if a.Teardown {
		v.NeedsConsent = false // Deleting the XR was the consent.
	}
	return v
}

// continueRestoredHold continues a hold whose cause was not restored, or not yet.
func continueRestoredHold(c model.Candidate, v *model.Verdict) {
	if c.HeldInBackup && !v.NeedsConsent && c.Unknown == "" && c.Objects[0].Class != protection.Exempt {
		v.NeedsConsent = true
		v.Resources[0].Reason = xr.HoldProtected
	}
}

func (a *assessment) describe(o model.ObjectFacts) xr.HeldResource {
	r := o.HeldResource
	r.Reason = ""
	if a.Teardown {
		return r
	}
	if a.isMarkedToOrphan(o) {
		r.Effect = xr.EffectOrphans
	}
	// Sharing is only a suspicion. It saves data, but must not keep removed access in force.
	sharer := a.Remaining.Find(o.Address)
	r.SharedWith = sharer.Name
	keptByOther := sharer.Kept || a.orphaned.Has(o.Address)
	if r.Effect == xr.EffectDestroys && keptByOther {
		r.SharedWith = cmp.Or(sharer.Name, a.orphaned.Find(o.Address).Name)
		r.Effect = xr.EffectOrphans
	}
	r.Reason = a.reasonFor(o, r)
	return r
}

// reasonFor returns why the object's deletion needs consent, or "". It also continues a hold whose
// cause has disappeared, such as a ProtectionPolicy or a protected sharer: an absence is not consent.
func (a *assessment) reasonFor(o model.ObjectFacts, r xr.HeldResource) xr.HoldReason {
	exempt := o.Class == protection.Exempt
	stoppedOrphaning := r.Effect == xr.EffectDestroys && a.listed[o.UID].Effect == xr.EffectOrphans
	replaced := o.ChangesKind || o.Reason == xr.HoldReplaced
	switch {
	case a.isProtected(o):
		return xr.HoldProtected
	case !exempt && stoppedOrphaning:
		return xr.HoldProtected
	case !exempt && replaced:
		return xr.HoldReplaced
	case a.isShared(o, r):
		return xr.HoldShared
	case !exempt && o.Reason == xr.HoldTogether:
		return xr.HoldTogether
	}
	return ""
}

// isShared stays true if the sharer disappears, but not if its address turns out to differ.
func (a *assessment) isShared(o model.ObjectFacts, r xr.HeldResource) bool {
	if r.SharedWith != "" {
		return o.Effect == xr.EffectDestroys || a.wasHeldAs(o, xr.HoldShared)
	}
	sharerIsGone := a.wasHeldAs(o, xr.HoldShared) && len(a.Remaining[o.Address.Name()]) == 0
	return sharerIsGone && o.Class != protection.Exempt && r.Effect == xr.EffectDestroys
}

func (a *assessment) isProtected(o model.ObjectFacts) bool {
	staysProtected := o.Class != protection.Exempt && a.wasHeldAs(o, xr.HoldProtected)
	return o.Class == protection.Protected || staysProtected
}

func (a *assessment) wasHeldAs(o model.ObjectFacts, reason xr.HoldReason) bool {
	return o.Reason == reason || a.listed[o.UID].Reason == reason
}

// isMarkedToOrphan reports whether a user has asked for the object to be orphaned.
func (a *assessment) isMarkedToOrphan(o model.ObjectFacts) bool {
	return o.Effect != xr.EffectDeletes && slices.Contains(o.Prune, xr.OrphanEntry(a.id))
}
