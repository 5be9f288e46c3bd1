// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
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
}

// An Omission is a resource that a pipeline no longer desires.
type Omission struct {
	// Names has its resource name, and those of the objects below it.
	Names       []string
	Created     time.Time
	FollowsEdit bool
	// HeldSince is when the XR's stored hold was issued, or zero if that does not list the resource.
	// NeededPrune is true if it lists the resource for another reason than a rollout.
	HeldSince   time.Time
	NeededPrune bool
	// HeldFor names the Composition for whose rollout the XR has held the resource so far, or is empty.
	HeldFor string
}

// A Judgment is the result of Judge.
type Judgment struct {
	// HeldFor is the next Omission.HeldFor. It is empty if no move holds the resource.
	HeldFor string
	// Aborted is true if an abort approves the deletion, although the XR's newest revision may desire it.
	Aborted bool
	// Causes lists, by Composition, the moved XRs that may have caused the omission.
	Causes map[string][]types.UID
}

// Judge decides whether the moves of an XR's sources hold an omitted resource. A hold outlasts its rollout
// and its policy, because a rollout can complete without the XRs that it excludes or cannot see.
func Judge(o Omission, sources []Source, policies []v1alpha1.RolloutPolicy) Judgment {
	j := Judgment{Causes: map[string][]types.UID{}}
	awaited, undone := sets.New(o.HeldFor), sets.New("")
	for _, s := range sources {
		composition := s.Policy.Spec.CompositionRef.Name
		r, unfinished := s.exposure()
		switch isOld := !o.HeldSince.IsZero() && o.HeldSince.Before(r.LeftAt); {
		case r.undoes(o.Created):
			undone.Insert(composition)
			j.Aborted = j.Aborted || r.Reason == v1alpha1.ReasonAborted
		case !unfinished, o.FollowsEdit, isOld && o.NeededPrune:
		case isOld:
			awaited.Insert(composition)
		default:
			awaited.Insert(composition)
			j.Causes[composition] = append(j.Causes[composition], s.Member.UID)
		}
	}
	j.HeldFor = o.firstUnapproved(sets.List(awaited.Difference(undone)), policies)
	return j
}

func (o Omission) firstUnapproved(compositions []string, policies []v1alpha1.RolloutPolicy) string {
	for _, composition := range compositions {
		p := Governing(policies, composition)
		if p == nil || slices.ContainsFunc(o.Names, func(name string) bool { return !p.AllowsDeletion(name) }) {
			return composition
		}
	}
	return ""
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

// undoes reports whether the XR has returned on request, and the object was created while it was away.
func (r Record) undoes(created time.Time) bool {
	return (r.Reason == v1alpha1.ReasonAborted || r.Reason == v1alpha1.ReasonReverted) &&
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

// Skipped returns the revisions that the source would have used without its policy, between the last
// proven one and its own. It returns none once the rollout is finished.
func (s Source) Skipped(all Revisions) (names []string) {
	r, unfinished := s.exposure()
	if !unfinished || r.From == "" {
		return nil
	}
	from, own := all.Named(r.From), all.Named(r.Revision)
	for i := range all {
		if between := &all[i]; isNewer(between, from) && isNewer(own, between) && matches(s.Member.selector(), between) {
			names = append(names, between.Name)
		}
	}
	slices.Sort(names)
	return names
}
