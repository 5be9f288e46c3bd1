// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"slices"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/event"
)

// maxCause limits the message of a failure, in bytes.
const maxCause = 1024

// A survey classifies the fleet for a rollout toward the target.
type survey struct {
	// candidates would change or have no preview yet, and unchanged would not change. unknown lists the
	// candidates without a preview. None of them has a move.
	candidates, unchanged, unknown []*Member
	failures, deletions            []v1alpha1.RolloutFailure
	// held lists the deletions that keep only their own XR from moving. Those XRs count as skipped.
	held []v1alpha1.RolloutFailure
	// suspects have passed, but are not healthy any more and have not failed yet.
	suspects []*Member
	skipped  int
	// stale is true if the health of a changed XR is not known to be current.
	stale bool
}

func (d *decision) survey() *survey {
	s := &survey{skipped: d.stranded}
	for _, move := range d.sortedMoves() {
		if move.Failure != "" && isOpen(d.Policy, &move) {
			s.failures = append(s.failures, failure(move.RolloutXR, move.Failure, d.causeOf(&move)))
		}
	}
	for _, m := range d.fleet {
		switch updated := m.Revision == d.status.TargetRevision; {
		case m.Paused && updated:
		case m.Paused:
			s.skipped++
		case d.openMove(m) != nil:
			s.stale = s.stale || m.Stale
		case updated:
			d.surveyUpdated(s, m)
		default:
			d.surveyOutdated(s, m)
		}
	}
	slices.SortStableFunc(s.failures, func(a, b v1alpha1.RolloutFailure) int { return compareXRs(a.RolloutXR, b.RolloutXR) })
	return s
}

func (d *decision) causeOf(move *v1alpha1.RolloutMove) string {
	switch m := d.members[move.UID]; {
	case m == nil || m.Paused:
		return "it was deleted, paused or pinned after it failed; to disregard it, run " + d.command("resume")
	case m.Revision != move.Revision:
		return "it has not switched to the revision; check its Synced condition"
	default:
		return cmp.Or(m.Cause, "it has recovered, but has not passed yet")
	}
}

// surveyUpdated checks that an XR that has passed stays healthy until the rollout is complete.
func (d *decision) surveyUpdated(s *survey, m *Member) {
	// After a revert, the XRs on the target are those of an earlier, complete rollout.
	if since := cmp.Or(d.status.CompletedAt, d.status.StartedAt); !isGated(m.Reason) || d.status.IsTargetStable() && !m.Assigned.After(since.Time) {
		return
	}
	switch {
	case m.Stale:
		s.stale = true
	case m.Health == Healthy, wasUnhealthy(m.Reason):
	case m.Health == Failing:
		d.failAgain(s, m, v1alpha1.ReasonUnhealthy)
	case !m.HealthSince.IsZero() && d.isOverdue(m.HealthSince):
		d.failAgain(s, m, v1alpha1.ReasonDeadlineExceeded)
	default:
		s.suspects = append(s.suspects, m)
	}
}

// failAgain stores only as many failures as it takes to halt, so the status does not grow with the fleet.
func (d *decision) failAgain(s *survey, m *Member, reason string) {
	if d.countMoves(hasFailed) <= d.spec.MaxFailed {
		move := d.addMove(m, m.Revision, m.Reason)
		move.Failure, move.Released = reason, true
	}
	s.failures = append(s.failures, failure(m.RolloutXR, reason, m.Cause))
}

func (d *decision) surveyOutdated(s *survey, m *Member) {
	switch preview := d.Previews[Subject{m.UID, d.status.TargetRevision}]; {
	case preview.Verdict == Broken:
		s.skipped++
	case preview.Verdict == Fails:
		s.failures = append(s.failures, failure(m.RolloutXR, v1alpha1.ReasonPreviewFailed, preview.Message))
	case preview.Verdict == Deletes && !d.allowsDeletions():
		if f := failure(m.RolloutXR, v1alpha1.ReasonWouldDelete, preview.Message); preview.StableDeletes && d.missedStable(m) {
			s.held, s.skipped = append(s.held, f), s.skipped+1
		} else {
			s.deletions = append(s.deletions, f)
		}
	case preview.Verdict == Unchanged && !d.wasCanary(m):
		s.unchanged = append(s.unchanged, m)
	case preview.Verdict == Unknown:
		s.candidates, s.unknown = append(s.candidates, m), append(s.unknown, m)
	default:
		s.candidates = append(s.candidates, m)
	}
}

// missedStable reports whether a member on another revision should use the stable one. It is false if
// the member's selector or an unfinished rollout explains the difference.
func (d *decision) missedStable(m *Member) bool {
	moved := m.Reason != v1alpha1.ReasonNotMoved &&
		slices.ContainsFunc(unfinished(d.status.History), func(r v1alpha1.RolloutRecord) bool { return r.Revision == m.Revision })
	return !moved && matches(m.selector(), d.Revisions.Named(d.status.StableRevision))
}

// wasCanary reports whether a superseded rollout changed the member. It then differs from the stable
// revision even if the target changes nothing more.
func (d *decision) wasCanary(m *Member) bool { return isGated(m.Reason) && d.isAhead(m) }

func (d *decision) allowsDeletions() bool {
	return d.spec.OnDeletion == v1alpha1.OnDeletionProceed || d.Policy.CurrentApproval().AllowDeletions && !IsRevert(d.Policy)
}

func failure(x v1alpha1.RolloutXR, reason, message string) v1alpha1.RolloutFailure {
	return v1alpha1.RolloutFailure{RolloutXR: x, Reason: reason, Message: event.Truncate(message, maxCause)}
}
