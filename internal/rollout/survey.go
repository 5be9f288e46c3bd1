// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

// maxCause limits the message of a failure, in bytes.
const maxCause = 1024

// A survey classifies the fleet.
type survey struct {
	// candidates would change, and unchanged would not. last lists the excluded members that can move, and
	// unknown the others without a conclusive preview. None of them has an open move.
	candidates, unchanged, last, unknown []*member
	failures, skipped                    []v1alpha1.RolloutFailure
	// unhealthy lists the members that keep the rollout from completing without an approval. unrecovered
	// is true if one of them has moved.
	unhealthy   []v1alpha1.RolloutFailure
	unrecovered bool
	// suspects stop all moves. lapsed members have passed, but have been Unknown for the settling time.
	suspects, lapsed []*member
	// abandoned counts the members that were paused in flight. skipping is as in the status.
	abandoned, skipping int
	// stale is true if the health of a changed XR is not known to be current.
	stale bool
}

func (d *decision) survey() *survey {
	s := &survey{stale: !d.Converged, skipped: d.stuck}
	for i := range d.departed {
		move := &d.departed[i]
		d.addFailure(s, v1alpha1.RolloutFailure{
			RolloutXR: move.RolloutXR, Tenant: move.Tenant, Consumer: move.Consumer, OwnFailure: move.OwnFailure, Reason: move.Failure, Message: "it was deleted or pinned afterwards",
		})
	}
	for _, m := range d.all {
		switch {
		case m.openMove() != nil:
			d.surveyMoving(s, m)
		case m.Paused, !m.inFleet:
			d.surveyAbsent(s, m)
		case m.isBehind():
			d.surveyOutdated(s, m)
		default:
			d.surveyRelabel(s, m)
			d.surveyUpdated(s, m)
		}
	}
	return s
}

func (d *decision) addFailure(s *survey, f v1alpha1.RolloutFailure) {
	switch {
	case d.Policy.Excludes(f.Tenant):
		s.skipped = append(s.skipped, f)
	case f.Reason == v1alpha1.ReasonNotRecovered:
		s.unhealthy = append(s.unhealthy, f)
		s.unrecovered = true
	default:
		s.failures = append(s.failures, f)
	}
}

func (d *decision) surveyMoving(s *survey, m *member) {
	if m.Stale && !m.excluded {
		s.stale = true
	}
	switch {
	case m.move.Failure == v1alpha1.ReasonNotRecovered && m.move.HealthySince != nil && m.move.SettledAt == nil:
		s.suspects = append(s.suspects, m) // It has recovered after all.
	case m.move.Failure != "":
		f := m.healthFailure(m.move.Failure)
		f.OwnFailure = m.move.OwnFailure
		d.addFailure(s, f)
		d.surveyRelabel(s, m)
	case m.Paused:
		s.abandoned++
		if s.abandoned > maxReplacements+d.spec.MaxInFlight {
			d.addFailure(s, m.failure(v1alpha1.ReasonUnhealthy, "like several others, it was paused before it had passed"))
		}
	case m.isInFlight():
		if m.move.Suspect || slices.ContainsFunc(m.deletions, isUnapproved) {
			s.suspects = append(s.suspects, m)
		}
	}
}

func (d *decision) surveyAbsent(s *survey, m *member) {
	if !m.isBehind() {
		return
	}
	switch selected := d.status.Unproven(m.selected); {
	case m.Paused:
		s.skipped = append(s.skipped, m.failure(v1alpha1.ReasonRolloutPaused, "the XR is paused"))
	case !d.mayUseSelected(m):
		s.skipped = append(s.skipped, m.healthFailure(v1alpha1.ReasonUnhealthy))
	case selected != nil:
		s.skipped = append(s.skipped, m.failure(selected.State, fmt.Sprintf("it selects revision %q", m.selected)))
	}
}

// surveyRelabel previews a member that has the content of the revision that it selects, but not its name. If
// the preview shows no change, the member switches once the revision is proven.
func (d *decision) surveyRelabel(s *survey, m *member) {
	if !m.awaitsRelabel() {
		return
	}
	switch known := d.previewOf(m).Verdict != Unknown; {
	case !known && !m.excluded:
		s.unknown = append(s.unknown, m)
	case !known, d.target() != nil:
		// The switch waits for the preview, and for the end of the rollout.
	case m.excluded:
		s.last = append(s.last, m)
	default:
		s.unchanged = append(s.unchanged, m)
	}
}

// surveyUpdated checks that an XR on the target stays healthy until the rollout is complete.
func (d *decision) surveyUpdated(s *survey, m *member) {
	if m.excluded || d.target() == nil {
		return
	}
	switch {
	case m.Stale || !d.Converged:
		s.stale = true
	case !d.hasPassed(m):
		if m.Health == Failing {
			s.unhealthy = append(s.unhealthy, m.healthFailure(v1alpha1.ReasonUnhealthy))
		}
	case m.Health == Failing:
		d.reopen(s, m)
	case m.Unhealthy:
		d.surveyLapsed(s, m)
	}
}

// surveyLapsed gives the member the settling time before it stops any move, because every update lapses.
func (d *decision) surveyLapsed(s *survey, m *member) {
	end := d.deadline(m.HealthLostAt)
	m.await(m.describeHealth("become healthy"), end)
	switch {
	case d.hasElapsed(end, 0):
		s.failures = append(s.failures, m.healthFailure(v1alpha1.ReasonDeadlineExceeded))
	case d.hasElapsed(m.HealthLostAt, d.settlingTime()):
		s.lapsed = append(s.lapsed, m)
	}
}

// reopen gives an XR that has passed the time to recover. It stores only as many moves as it takes to halt, so that the
// status does not grow with the fleet.
func (d *decision) reopen(s *survey, m *member) {
	switch {
	case len(s.failures) > d.spec.MaxFailed:
		s.failures = append(s.failures, m.healthFailure(v1alpha1.ReasonUnhealthy))
	case count(d.fleet, func(m *member) bool { return m.openMove() != nil && m.move.Suspect }) > d.spec.MaxFailed+1:
		s.suspects = append(s.suspects, m)
	default:
		d.addMove(m, m.Revision, v1alpha1.ReasonCanary)
		m.move.AfterTrial = true
		d.advanceMove(m)
		d.surveyMoving(s, m)
	}
}

func (d *decision) surveyOutdated(s *survey, m *member) {
	preview := d.previewOf(m)
	if preview.Verdict == Unknown {
		if !m.excluded {
			s.unknown = append(s.unknown, m)
		}
		return
	}
	if d.isBlocked(s, m, preview) {
		return
	}
	switch {
	case m.excluded:
		s.last = append(s.last, m)
	case preview.Verdict == Unchanged && !m.movedWithChange(): // A changed XR still differs from the stable revision.
		s.unchanged = append(s.unchanged, m)
	default:
		s.candidates = append(s.candidates, m)
	}
}

// previewOf returns the member's conclusive preview, or requests one.
func (d *decision) previewOf(m *member) Preview {
	subject := Subject{m.UID, m.selected}
	preview := d.Previews[subject]
	if d.isConclusive(m, preview) {
		return preview
	}
	if preview.Verdict == Unknown || d.hasElapsed(d.status.StartedAt.Time, d.GracePeriod) {
		d.plan.Previews = append(d.plan.Previews, subject)
	}
	return Preview{}
}

// isConclusive accepts a preview that would halt the rollout or bypass its steps only if it began after the
// other parts of the release had time to arrive. Until then, those parts can also pass for a change by a new label.
func (d *decision) isConclusive(m *member, preview Preview) bool {
	if preview.Verdict == Unknown {
		return false
	}
	deletionsApproved := preview.Verdict == Deletes && !d.needsApproval(preview)
	followsSteps := preview.Verdict == Changes || deletionsApproved
	if m.content != m.wanted && followsSteps {
		return true
	}
	return !preview.At.Before(timeOf(d.status.StartedAt).Add(d.GracePeriod))
}

// isBlocked reports whether its preview keeps the member from moving. That halts the rollout, unless the
// member is excluded or only has to catch up on a proven revision.
func (d *decision) isBlocked(s *survey, m *member, preview Preview) bool {
	alone := m.excluded || d.target() == nil
	if preview.Verdict < Fails {
		isDueToStable := preview.StableDeletes && !m.moved && matches(m.selector(), d.Revisions.Named(d.status.StableRevision))
		return d.wouldDelete(s, m, preview, alone || isDueToStable)
	}
	switch f := m.failure(v1alpha1.ReasonPreviewFailed, preview.Message); {
	case d.approval().WaivePreviews:
		return false
	case alone:
		s.skipped = append(s.skipped, f)
	case preview.Verdict == Broken:
		s.unhealthy = append(s.unhealthy, f)
	default:
		s.failures = append(s.failures, f)
	}
	return true
}

// wouldDelete counts the preview's deletions, and reports whether they lack an approval. If alone is
// true, they block only the member, and do not halt the rollout.
func (d *decision) wouldDelete(s *survey, m *member, preview Preview, alone bool) bool {
	state := v1alpha1.DeletionHalts
	blocked := d.needsApproval(preview)
	if alone && blocked {
		state = v1alpha1.DeletionUnapproved
		s.skipped = append(s.skipped, m.failure(v1alpha1.ReasonWouldDelete, "its deletions are not approved"))
	}
	if len(preview.Deletions) > 0 && d.skipsRevision(m) {
		s.skipping++
	}
	d.countPredicted(m, preview, state)
	return blocked
}

// isBroken reports whether the member, or its unfinished trial, has gone wrong on an earlier target.
func (d *decision) isBroken(m *member) bool {
	if !m.moved {
		return false
	}
	reason := m.Record.Reason
	beganToFail := reason == v1alpha1.ReasonAlreadyPending && m.move != nil && m.move.FailingSince != nil
	wasBetter := reason == v1alpha1.ReasonCanary || beganToFail
	isWorse := wasBetter && m.verdict() != Healthy
	return isWorse || slices.ContainsFunc(m.deletions, isUnapproved)
}

func (m *member) failure(reason, message string) v1alpha1.RolloutFailure {
	return v1alpha1.RolloutFailure{RolloutXR: m.RolloutXR, Tenant: m.Tenant, Reason: reason, Message: textlimit.Truncate(message, maxCause)}
}

func (m *member) healthFailure(reason string) v1alpha1.RolloutFailure {
	switch c := m.worseConsumer(); {
	case m.isSwitching():
		return m.failure(reason, "it has not switched to the revision; check its Synced condition")
	case c != nil:
		f := m.failure(reason, fmt.Sprintf("its consumer %s %s is not healthy: %s", c.XR.Kind, c.XR.Key(), c.Cause))
		f.Consumer = new(c.XR)
		f.Tenant = c.Tenant
		return f
	}
	return m.failure(reason, cmp.Or(m.Cause, "it is healthy, but its trial waits for "+cmp.Or(m.wait.For, "a retry")))
}
