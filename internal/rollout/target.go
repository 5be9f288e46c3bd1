// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// chooseTarget starts a rollout if the newest revision has changed.
func (d *decision) chooseTarget(newest string) {
	switch s := d.status; {
	case s.StableRevision == "" || s.StartedAt == nil || d.wasRestoredFirst():
		d.initialize(newest)
	case s.CatchingUp && s.StableRevision == newest && d.Revisions.Named(s.TargetRevision) != nil:
	case s.TargetRevision != newest, s.CatchingUp: // A revert to the target of a catch-up concerns other XRs.
		d.supersede(newest)
	}
}

func (d *decision) start(target string) {
	s := d.status
	s.TargetRevision, s.StartedAt, s.CompletedAt, s.CatchingUp = target, d.timestamp(), nil, false
	s.Phase, s.Returning, s.Failed, s.Failures = "", "", 0, nil
	d.startStep(1)
}

func (d *decision) supersede(target string) {
	// The target returns without a new number if a newer revision was deleted.
	if approval := findApproval(d.status, target); approval != nil {
		approval.Expired = true
	}
	if !d.status.IsTargetStable() {
		d.addHistory(d.status.Phase)
	}
	if d.start(target); d.status.IsTargetStable() {
		d.status.Returning = v1alpha1.ReasonReverted
		d.startStep(d.finalStep())
		// Selectors can still match the withdrawn revisions, but the policy must not catch up on them.
		withdrawn := unfinished(d.status.History)
		for i := range withdrawn {
			withdrawn[i].Phase = v1alpha1.RolloutRolledBack
		}
	}
}

// abandonCatchUp makes the stable revision the target again. No revert can do that, because the
// Composition already has the stable revision's content.
func (d *decision) abandonCatchUp() {
	// Afterwards, nothing would return an XR that both uses and selects the revision.
	for _, m := range d.fleet {
		if target := d.status.TargetRevision; m.Revision == target || m.Reference == target {
			d.report(v1alpha1.RolloutRolledBack, v1alpha1.ReasonAborted,
				"Revision %q was aborted, but XR %s still uses it. If that XR is paused, unpause it so that it can return", target, m.Key())
			return
		}
	}
	d.addHistory(v1alpha1.RolloutRolledBack)
	d.start(d.status.StableRevision)
	d.status.CompletedAt = d.timestamp()
	d.waitForPreviews()
}

// initialize derives the status from the XRs. The policy may have lost its status in the middle of a
// rollout, so the target is stable only if no XR uses another revision.
func (d *decision) initialize(target string) {
	s := d.status
	d.start(target)
	other, _ := d.mostUsedBesidesTarget()
	if s.StableRevision, s.History, s.Moves = cmp.Or(other, target), nil, nil; other == "" {
		return
	}
	// That rollout may have halted, so the unhealthy XRs on the target have to pass.
	for i := range d.Members {
		if m := &d.Members[i]; m.Revision == target && m.Health != Healthy && !m.Paused && len(s.Moves) < d.spec.MaxFailed+maxListed {
			s.Moves = append(s.Moves, v1alpha1.RolloutMove{
				RolloutXR: m.RolloutXR, UID: m.UID, Revision: target, Reason: v1alpha1.ReasonCanary, StartedAt: *d.timestamp(), Released: true,
			})
		}
	}
}

// wasRestoredFirst reports whether the target became stable only because there was no XR yet, and at
// least half of the XRs that exist now use another revision.
func (d *decision) wasRestoredFirst() bool {
	if s := d.status; !s.IsTargetStable() || len(s.History) != 1 || s.History[0].Updated > 0 {
		return false
	}
	// A restore creates XRs. An older one has only lost its Manual update policy.
	completed := d.status.History[0].EndedAt.Truncate(time.Second)
	if slices.ContainsFunc(d.Members, func(m Member) bool { return m.Created.Before(completed) }) {
		return false
	}
	_, users := d.mostUsedBesidesTarget()
	return users > 0 && 2*users >= len(d.Members)
}

// mostUsedBesidesTarget counts the XRs that select the target. Paused ones count only if all are paused.
func (d *decision) mostUsedBesidesTarget() (name string, count int) {
	allPaused := !slices.ContainsFunc(d.Members, func(m Member) bool { return !m.Paused })
	users, target := map[string]int{"": 0}, d.Revisions.Named(d.status.TargetRevision)
	for i := range d.Members {
		if m := &d.Members[i]; m.Revision != d.status.TargetRevision && matches(m.selector(), target) && (allPaused || !m.Paused) {
			users[m.Revision]++
		}
	}
	name = slices.MaxFunc(slices.Sorted(maps.Keys(users)), func(a, b string) int { return cmp.Compare(users[a], users[b]) })
	return name, users[name]
}

// selected returns the revision that the member would use without the policy.
func (d *decision) selected(m *Member) string {
	if len(m.Selector) == 0 {
		return d.newest.Name
	}
	return d.Revisions.SelectedBy(m)
}

// overdueRevision returns a revision that an XR selects but does not use, and whose rollout has not
// come to an end, or "".
func (d *decision) overdueRevision() string {
	for i := range d.Members {
		m := &d.Members[i]
		if name := d.selected(m); !m.Paused && name != m.Revision && name != d.newest.Name && matches(m.selector(), d.Revisions.Named(m.Revision)) {
			if phase := lastPhase(d.Policy, name); phase != v1alpha1.RolloutComplete && phase != v1alpha1.RolloutRolledBack {
				return name
			}
		}
	}
	return ""
}

func (d *decision) selectFleet() {
	target := d.status.TargetRevision
	d.status.Updated = 0
	for i := range d.Members {
		m := &d.Members[i]
		if m.Revision == target {
			d.status.Updated++
		}
		if selected := d.selected(m); m.Revision == target || selected == target {
			d.fleet, d.members[m.UID] = append(d.fleet, m), m
		} else if selected != m.Revision {
			d.stranded++
		}
	}
	d.status.Total = len(d.fleet)
}
