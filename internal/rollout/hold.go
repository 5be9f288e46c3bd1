// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// A Source is a governed XR whose output reaches the pipeline of an XR with undesired resources. An XR is
// its own Source.
type Source struct {
	Policy *v1alpha1.RolloutPolicy
	XR     v1alpha1.RolloutObject
	Member Member
	// InLineage is true for the XR itself and for those above it.
	InLineage bool
}

// An Omission is a resource that a pipeline no longer desires.
type Omission struct {
	// Names has its resource name, and those of the objects below it.
	Names       []string
	Created     time.Time
	FollowsEdit bool
	// HeldSince is when the XR's stored hold first listed the resource, or zero.
	// NeededPrune is true if it lists the resource for another reason than a rollout.
	HeldSince   time.Time
	NeededPrune bool
	// HeldFor names the Compositions for whose rollouts the XR has held the resource so far.
	HeldFor []string
}

// A Judgment is the result of Judge.
type Judgment struct {
	// HeldFor is the next Omission.HeldFor. It is empty if no move holds the resource.
	HeldFor []string
	// Aborted names the Compositions whose aborts approve the deletion, although the aborted revisions
	// may desire the resource.
	Aborted []string
	// Causes lists, by Composition, the moved XRs that may have caused the omission.
	Causes map[string][]types.UID
}

// Judge decides whether the moves of an XR's sources hold an omitted resource. A hold outlasts its rollout
// and its policy, because a rollout can complete without the XRs that it excludes or cannot see.
func Judge(o Omission, sources []Source, policies []v1alpha1.RolloutPolicy) Judgment {
	j := Judgment{Causes: map[string][]types.UID{}}
	kept, awaited := sets.New(o.HeldFor...), sets.New[string]()
	for _, s := range sources {
		composition := s.Policy.Spec.CompositionRef.Name
		r, unfinished := s.exposure()
		switch isOld := !o.HeldSince.IsZero() && o.HeldSince.Before(r.LeftAt); {
		case s.undoes(r, o.Created):
			if kept.Delete(composition); r.Reason == v1alpha1.ReasonAborted {
				j.Aborted = append(j.Aborted, composition)
			}
		case !unfinished, o.FollowsEdit, isOld && o.NeededPrune:
		case isOld:
			awaited.Insert(composition)
		default:
			awaited.Insert(composition)
			j.Causes[composition] = append(j.Causes[composition], s.Member.UID)
		}
	}
	j.HeldFor = slices.DeleteFunc(sets.List(awaited.Union(kept)), func(composition string) bool { return o.isApprovedBy(Governing(policies, composition)) })
	return j
}

func (o Omission) isApprovedBy(p *v1alpha1.RolloutPolicy) bool {
	return p != nil && !slices.ContainsFunc(o.Names, func(name string) bool { return !p.AllowsDeletion(name) })
}

// exposure returns the source's last move, and whether its rollout is unfinished. An XR changes its
// resources before it records its move, so a move in the policy's status counts too.
func (s Source) exposure() (r Record, unfinished bool) {
	r, status := s.Member.Record, &s.Policy.Status
	switch move, listed := moveOf(s.Policy, s.Member.UID), status.Unproven(r.Revision); {
	case move != nil && move.ArrivedAt == nil && move.Revision != r.Revision:
		return recordFor(move), true
	case move != nil, r.IsUnfinished(s.Policy):
		return r, true
	case listed != nil && !listed.IsWithdrawn(): // The XR moved itself, or the policy has lost its status.
		return Record{LeftAt: listed.Since.Time}, true
	case r.Reason == v1alpha1.ReasonRolledBack:
		return r, status.Unproven(status.TargetRevision).IsWithdrawn()
	}
	return r, false
}

// Move returns the source's move if the gate has not passed it, or nil. Its effects may still be on their
// way to the source's own pipeline and to those of its consumers.
func (s Source) Move() *v1alpha1.RolloutMove { return moveOf(s.Policy, s.Member.UID) }

// undoes reports whether the current rollout has returned the source on request, and the object was created
// while the source was away.
func (s Source) undoes(r Record, created time.Time) bool {
	started := s.Policy.Status.StartedAt
	return (r.Reason == v1alpha1.ReasonAborted || r.Reason == v1alpha1.ReasonReverted) && started != nil && !r.StartedAt.Before(started.Time) &&
		!created.Before(r.LeftAt.Truncate(time.Second)) && (r.ArrivedAt.IsZero() || !created.After(r.ArrivedAt))
}

// Withheld returns the revision that the source would use without its policy, or "" if it has the same
// content as the one that it uses.
func (s Source) Withheld(all Revisions) string {
	m := &s.Member
	if selected := all.SelectedBy(m); !m.Paused && selected != m.Reference && ContentOf(all.Named(selected)) != ContentOf(all.Named(m.Reference)) {
		return selected
	}
	return ""
}

// Skipped returns the revisions that the source would have used without its policy, between the last proven
// one that it used and the one that it selects.
func (s Source) Skipped(all Revisions) (names []string) {
	m := &s.Member
	from, to := all.Named(m.Reference), all.Named(all.SelectedBy(m))
	if r, unfinished := s.exposure(); unfinished {
		from = all.Named(cmp.Or(r.From, s.Policy.Status.StableRevision))
	}
	for i := range all {
		if r := &all[i]; r.Name != m.Reference && isNewer(r, from) && isNewer(to, r) && matches(m.selector(), r) {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return names
}
