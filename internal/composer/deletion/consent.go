// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// assess returns a Decision without holds: the deletions that need consent, their effects, and the ID
// that confirms them. The previous ID stays valid while it covers all of that, so that a prune can
// continue after an interruption.
func assess(in Input) Decision {
	a := &assessment{Input: in, listed: map[types.UID]xr.HeldResource{}}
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
	Input

	listed map[types.UID]xr.HeldResource // the resources of Previous

	// The remaining fields are set by survey.
	id string
	// orphaned has each marked or protected object whose effect is Orphans.
	orphaned Twins
}

func (a *assessment) exceedsPrevious(r xr.HeldResource) bool {
	before, ok := a.listed[r.UID]
	return !ok || r.Effect == xr.EffectDestroys && before.Effect != xr.EffectDestroys
}

// under returns the result for a hold with the ID.
func (a *assessment) under(id string) Decision {
	a.survey(id)
	hold, d := a.Next, Decision{Verdicts: make([]Verdict, len(a.Candidates))}
	for i, c := range a.Candidates {
		d.Verdicts[i] = a.verdictOn(c)
	}
	a.includeTogether(d.Verdicts)
	for i, c := range a.Candidates {
		continueRestoredHold(c, &d.Verdicts[i])
	}
	a.includeTwins(d.Verdicts)
	for _, v := range d.Verdicts {
		if v.NeedsConsent {
			hold.ID, hold.Resources, d.Hold = id, append(hold.Resources, v.Resources...), &hold
		}
	}
	return d
}

// includeTogether extends a hold to the candidates whose omission started within Input.Window of that of a
// protected resource. One mistake usually omits a database with its logins, which a revert could not restore.
func (a *assessment) includeTogether(verdicts []Verdict) {
	starts := slices.Concat(append(slices.Collect(maps.Values(a.Elsewhere)), a.protectedStarts(verdicts))...)
	for i, c := range a.Candidates {
		isTogether := func(start time.Time) bool { return a.isTogether(c, start) }
		if v := &verdicts[i]; a.mayJoin(c, *v) && slices.ContainsFunc(starts, isTogether) {
			v.NeedsConsent, v.Resources[0].Reason = true, cmp.Or(v.Resources[0].Reason, xr.HoldTogether)
		}
	}
}

func (in Input) mayJoin(c Candidate, v Verdict) bool {
	return !in.Teardown && !v.has(xr.HoldProtected) && !c.isExempt()
}

// isExempt reports whether exemptions match the resource, and all that is composed below it.
func (c Candidate) isExempt() bool {
	return c.Objects[0].Class == protect.Exempt &&
		!slices.ContainsFunc(c.Objects, func(o Object) bool { return o.Class != protect.Exempt && o.ResourceName != "" })
}

// isTogether is always true if the XR cannot store the starts of all its omissions.
func (in Input) isTogether(c Candidate, start time.Time) bool {
	return start.Sub(in.startOf(c)).Abs() <= in.Window || len(in.Candidates) > MaxListed
}

func (in Input) startOf(c Candidate) time.Time { return cmp.Or(c.StartedAt, in.Now) }

func (in Input) protectedStarts(verdicts []Verdict) (starts []time.Time) {
	for i, v := range verdicts {
		if v.has(xr.HoldProtected) {
			starts = append(starts, in.startOf(in.Candidates[i]))
		}
	}
	return slices.CompactFunc(starts, time.Time.Equal)
}

// ProtectedStarts returns the XR's entry for the Input.Elsewhere of the other XRs under its root.
func ProtectedStarts(in Input) []time.Time { return in.protectedStarts(Decide(in).Verdicts) }

// includeTwins extends a hold to the candidates that share an external resource with it. They wait for
// the same confirmation, which can orphan that resource only if it names all of them.
func (a *assessment) includeTwins(verdicts []Verdict) {
	held := Twins{}
	included := sets.New[int]()
	isTwin := func(o Object) bool { return held.has(o.External) }
	for before := -1; before != included.Len(); {
		before = included.Len()
		for i, c := range a.Candidates {
			if verdicts[i].NeedsConsent || slices.ContainsFunc(c.Objects, isTwin) {
				verdicts[i].NeedsConsent = true
				included.Insert(i)
				for _, o := range c.Objects {
					held.Add(Twin{External: o.guarded(), Name: o.String()})
				}
			}
		}
	}
}

func (a *assessment) survey(id string) {
	a.id = id
	a.orphaned = Twins{}
	for _, c := range a.Candidates {
		for _, o := range c.Objects {
			if a.isMarked(o) || a.isProtected(o) && (o.Effect == xr.EffectOrphans || a.Remaining.has(o.External)) {
				a.orphaned.Add(Twin{External: o.External, Name: o.String(), Kept: true})
			}
		}
	}
}

func (a *assessment) verdictOn(c Candidate) (v Verdict) {
	uid := c.Objects[0].UID
	isListed := a.listed[uid].UID != "" && a.listed[uid].Below == ""
	if c.Unknown != "" && isListed && !a.Teardown {
		isOther := func(r xr.HeldResource) bool { return cmp.Or(r.Below, r.UID) != uid }
		return Verdict{Resources: slices.DeleteFunc(slices.Clone(a.Previous.Resources), isOther), NeedsConsent: true}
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
func continueRestoredHold(c Candidate, v *Verdict) {
	if c.HeldInBackup && !v.NeedsConsent && c.Unknown == "" && c.Objects[0].Class != protect.Exempt {
		v.NeedsConsent, v.Resources[0].Reason = true, xr.HoldProtected
	}
}

func (a *assessment) describe(o Object) xr.HeldResource {
	r := o.HeldResource
	if r.Reason = ""; a.Teardown {
		return r
	}
	if a.isMarked(o) {
		r.Effect = xr.EffectOrphans
	}
	// Sharing is only a suspicion. It saves data, but must not keep removed access in force.
	twin := a.Remaining.find(o.External)
	r.SharedWith = twin.Name
	if r.Effect == xr.EffectDestroys && (twin.Kept || a.orphaned.has(o.External)) {
		r.SharedWith = cmp.Or(twin.Name, a.orphaned.find(o.External).Name)
		r.Effect = xr.EffectOrphans
	}
	r.Reason = a.reasonFor(o, r)
	return r
}

// reasonFor also continues a hold whose cause has disappeared, such as a ProtectionPolicy or a
// protected twin, because an absence is not consent.
func (a *assessment) reasonFor(o Object, r xr.HeldResource) xr.HoldReason {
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

// isShared stays true if the twin disappears, but not if its ID or region turns out to differ.
func (a *assessment) isShared(o Object, r xr.HeldResource) bool {
	if r.SharedWith != "" {
		return o.Effect == xr.EffectDestroys || a.wasHeldAs(o, xr.HoldShared)
	}
	return o.Class != protect.Exempt && r.Effect == xr.EffectDestroys && a.wasHeldAs(o, xr.HoldShared) && len(a.Remaining[o.External.Identity]) == 0
}

func (a *assessment) isProtected(o Object) bool {
	return o.Class == protect.Protected || o.Class != protect.Exempt && a.wasHeldAs(o, xr.HoldProtected)
}

func (a *assessment) wasHeldAs(o Object, reason xr.HoldReason) bool {
	return o.Reason == reason || a.listed[o.UID].Reason == reason
}

// isMarked reports whether a user has asked for the object to be orphaned.
func (a *assessment) isMarked(o Object) bool {
	return o.Effect != xr.EffectDeletes && slices.Contains(o.Prune, xr.OrphanEntry(a.id))
}
