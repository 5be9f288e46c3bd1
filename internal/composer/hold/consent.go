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
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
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
		if d := a.under(in.Previous.ID); !in.Reverted && (d.Hold == nil || !slices.ContainsFunc(d.Hold.Resources, a.exceedsPrevious)) {
			return d
		}
	}
	return a.under(in.Next.ID)
}

type assessment struct {
	model.DeletionFacts

	listed map[types.UID]xr.HeldResource // the resources of Previous

	// The remaining fields are set by survey.
	id string
	// orphaned has each marked or protected object whose effect is Orphans.
	orphaned model.Sharers
}

func (a *assessment) exceedsPrevious(r xr.HeldResource) bool {
	before, ok := a.listed[r.UID]
	return !ok || r.Effect == xr.EffectDestroys && before.Effect != xr.EffectDestroys
}

// under returns the result for a hold with the ID.
func (a *assessment) under(id string) model.Decision {
	a.survey(id)
	held, d := a.Next, model.Decision{Verdicts: make([]model.Verdict, len(a.Candidates))}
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
			held.ID, held.Resources, d.Hold = id, append(held.Resources, v.Resources...), &held
		}
	}
	return d
}

// includeTogether extends a hold to the candidates whose omission started within DeletionFacts.Window of that of a
// protected resource. One mistake usually omits a database with its logins, which a revert could not restore.
func (a *assessment) includeTogether(verdicts []model.Verdict) {
	starts := slices.Concat(append(slices.Collect(maps.Values(a.Elsewhere)), protectedStarts(a.DeletionFacts, verdicts))...)
	for i, c := range a.Candidates {
		startedWith := func(start time.Time) bool { return isTogether(a.DeletionFacts, c, start) }
		if v := &verdicts[i]; mayJoin(a.DeletionFacts, c, *v) && slices.ContainsFunc(starts, startedWith) {
			v.NeedsConsent, v.Resources[0].Reason = true, cmp.Or(v.Resources[0].Reason, xr.HoldTogether)
		}
	}
}

func mayJoin(in model.DeletionFacts, c model.Candidate, v model.Verdict) bool {
	return !in.Teardown && !hasReason(v, xr.HoldProtected) && !isExempt(c)
}

// isExempt reports whether exemptions match the resource, and all that is composed below it.
func isExempt(c model.Candidate) bool {
	return c.Objects[0].Class == protect.Exempt &&
		!slices.ContainsFunc(c.Objects, func(o model.ObjectFacts) bool { return o.Class != protect.Exempt && o.ResourceName != "" })
}

// isTogether is always true if the XR cannot store the starts of all its omissions.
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
	isSharer := func(o model.ObjectFacts) bool { return held.Has(o.External) }
	for before := -1; before != included.Len(); {
		before = included.Len()
		for i, c := range a.Candidates {
			if verdicts[i].NeedsConsent || slices.ContainsFunc(c.Objects, isSharer) {
				verdicts[i].NeedsConsent = true
				included.Insert(i)
				for _, o := range c.Objects {
					held.Add(model.Sharer{External: guarded(o), Name: o.String()})
				}
			}
		}
	}
}

func (a *assessment) survey(id string) {
	a.id = id
	a.orphaned = model.Sharers{}
	for _, c := range a.Candidates {
		for _, o := range c.Objects {
			if a.isMarked(o) || a.isProtected(o) && (o.Effect == xr.EffectOrphans || a.Remaining.Has(o.External)) {
				a.orphaned.Add(model.Sharer{External: o.External, Name: o.String(), Kept: true})
			}
		}
	}
}

func (a *assessment) verdictOn(c model.Candidate) (v model.Verdict) {
	uid := c.Objects[0].UID
	isListed := a.listed[uid].UID != "" && a.listed[uid].Below == ""
	if c.Unknown != "" && isListed && !a.Teardown {
		isOther := func(r xr.HeldResource) bool { return cmp.Or(r.Below, r.UID) != uid }
		return model.Verdict{Resources: slices.DeleteFunc(slices.Clone(a.Previous.Resources), isOther), NeedsConsent: true}
	}
	// A prune in progress may already have detached the objects for which a nested XR was held.
	v.NeedsConsent = isListed && slices.Contains(a.Confirmed, a.id)
	for _, o := range c.Objects {
		r := a.describe(o)
		v.Resources, v.NeedsConsent = append(v.Resources, r), v.NeedsConsent || r.Reason != "" || a.isMarked(o)
	}
	v.NeedsConsent = v.NeedsConsent && !a.Teardown
	return v
}

// continueRestoredHold continues a hold whose cause was not restored, or not yet.
func continueRestoredHold(c model.Candidate, v *model.Verdict) {
	if c.HeldInBackup && !v.NeedsConsent && c.Unknown == "" && c.Objects[0].Class != protect.Exempt {
		v.NeedsConsent, v.Resources[0].Reason = true, xr.HoldProtected
	}
}

func (a *assessment) describe(o model.ObjectFacts) xr.HeldResource {
	r := o.HeldResource
	if r.Reason = ""; a.Teardown {
		return r
	}
	if a.isMarked(o) {
		r.Effect = xr.EffectOrphans
	}
	// Sharing is only a suspicion. It saves data, but must not keep removed access in force.
	sharer := a.Remaining.Find(o.External)
	r.SharedWith = sharer.Name
	if r.Effect == xr.EffectDestroys && (sharer.Kept || a.orphaned.Has(o.External)) {
		r.SharedWith = cmp.Or(sharer.Name, a.orphaned.Find(o.External).Name)
		r.Effect = xr.EffectOrphans
	}
	r.Reason = a.reasonFor(o, r)
	return r
}

// reasonFor also continues a hold whose cause has disappeared, such as a ProtectionPolicy or a
// protected sharer, because an absence is not consent.
func (a *assessment) reasonFor(o model.ObjectFacts, r xr.HeldResource) xr.HoldReason {
	switch {
	case a.isProtected(o):
		return xr.HoldProtected
	case o.Class == protect.Exempt:
	case r.Effect == xr.EffectDestroys && a.listed[o.UID].Effect == xr.EffectOrphans:
		return xr.HoldProtected
	case o.ChangesKind || o.Reason == xr.HoldReplaced:
		return xr.HoldReplaced
	}
	switch {
	case a.isShared(o, r):
		return xr.HoldShared
	case o.Class != protect.Exempt && o.Reason == xr.HoldTogether:
		return xr.HoldTogether
	}
	return ""
}

// isShared stays true if the sharer disappears, but not if its ID or region turns out to differ.
func (a *assessment) isShared(o model.ObjectFacts, r xr.HeldResource) bool {
	if r.SharedWith != "" {
		return o.Effect == xr.EffectDestroys || a.wasHeldAs(o, xr.HoldShared)
	}
	return o.Class != protect.Exempt && r.Effect == xr.EffectDestroys && a.wasHeldAs(o, xr.HoldShared) && len(a.Remaining[o.External.Identity]) == 0
}

func (a *assessment) isProtected(o model.ObjectFacts) bool {
	return o.Class == protect.Protected || o.Class != protect.Exempt && a.wasHeldAs(o, xr.HoldProtected)
}

func (a *assessment) wasHeldAs(o model.ObjectFacts, reason xr.HoldReason) bool {
	return o.Reason == reason || a.listed[o.UID].Reason == reason
}

// isMarked reports whether a user has asked for the object to be orphaned.
func (a *assessment) isMarked(o model.ObjectFacts) bool {
	return o.Effect != xr.EffectDeletes && slices.Contains(o.Prune, xr.OrphanEntry(a.id))
}
