// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/event"
)

// A retreat classifies the members that must return.
type retreat struct {
	// cause is the reason of a return in progress, or "".
	cause string
	stuck []v1alpha1.RolloutFailure
	// room is the number of members that can start to return.
	room int
}

// back returns members to the revisions that they came from. It has no steps, and waits for no XR to become
// healthy. It reports whether it has set the phase, in which case no XR may move forward.
func (d *decision) back() bool {
	isReturning := func(m *member) bool {
		return m.move != nil && isReturn(m.move.Reason) && m.move.Failure == "" && !m.Paused
	}
	switching := count(d.all, func(m *member) bool { return isReturning(m) && m.isSwitching() })
	r := &retreat{room: min(d.spec.MaxInFlight-switching, d.spec.MaxInFlight+maxUngated-count(d.all, isReturning))}
	for _, m := range d.all {
		if isReturning(m) {
			r.cause = m.move.Reason
		} else if m.returns != "" && !m.Paused {
			d.sendBack(r, m)
		}
	}
	return d.reportRetreat(r)
}

func (d *decision) sendBack(r *retreat, m *member) {
	switch to := d.origin(m); {
	case to == nil:
		r.stuck = append(r.stuck, m.failure(m.returns, fmt.Sprintf("revision %q no longer exists", m.Record.From)))
	case m.isSwitching() && m.move.Failure != "":
		r.stuck = append(r.stuck, m.healthFailure(m.move.Failure))
	case m.isSwitching(), d.spec.Paused && m.returns != v1alpha1.ReasonAborted:
		r.cause = m.returns
	case m.returns != v1alpha1.ReasonRolledBack || d.mayRollBack(r, m, to.Name): // An abort must work while functions fail.
		if r.cause = m.returns; r.room > 0 {
			r.room--
			d.addMove(m, to.Name, m.returns)
		}
	}
}

// origin returns the revision to which the member returns, or nil. A revert with a new label is one move.
func (d *decision) origin(m *member) *v1.CompositionRevision {
	if m.wanted == d.contentOf(m.Record.From) && !d.status.Unproven(m.selected).IsWithdrawn() {
		return d.Revisions.Named(m.selected)
	}
	return cmp.Or(d.Revisions.Named(m.Record.From), d.Revisions.StableFor(d.Policy, m.selector()))
}

// mayRollBack previews a return that no user has asked for.
func (d *decision) mayRollBack(r *retreat, m *member, revision string) bool {
	subject := Subject{m.UID, revision}
	switch preview := d.Previews[subject]; preview.Verdict {
	case Unknown:
		d.plan.Previews = append(d.plan.Previews, subject)
		r.cause = cmp.Or(r.cause, v1alpha1.ReasonPreviewing)
	case Fails, Broken:
		r.stuck = append(r.stuck, m.failure(v1alpha1.ReasonPreviewFailed, preview.Message))
	case Deletes:
		names := make([]string, len(preview.Deletions))
		for i, deletion := range preview.Deletions {
			names[i] = fmt.Sprintf("%s %q", deletion.Kind, deletion.ResourceName)
			if deletion.LostKeys != "" {
				names[i] = "values or variables from " + names[i]
			}
		}
		r.stuck = append(r.stuck, m.failure(v1alpha1.ReasonWouldDelete, "the rollback would delete "+event.JoinNames(names, maxListed)))
	case Unchanged, Changes:
		return true
	}
	return false
}

func (d *decision) reportRetreat(r *retreat) bool {
	switch {
	case r.cause == "" && !d.target().IsWithdrawn():
		d.stuck = r.stuck
		return false
	case r.cause == "" && !d.Converged, r.cause == v1alpha1.ReasonPreviewing:
		d.hasElapsed(d.now, pollDelay)
		d.wait(v1alpha1.ReasonPreviewing, "Checking the XRs that have to return")
	case r.cause == "":
		d.reportWithdrawn(r.stuck)
	case d.spec.Paused && r.cause != v1alpha1.ReasonAborted:
		d.reportPaused()
	default:
		d.reportReturning(r.cause)
	}
	return true
}

func (d *decision) reportWithdrawn(stuck []v1alpha1.RolloutFailure) {
	s := d.status
	s.SoakStartedAt, s.Skipped, s.Deletions = nil, first(stuck, maxListed), nil // No XR can move, so no halt has to stay.
	s.Deletions, s.Skipping = d.listDeletions(), 0
	what, remedy, retry := "has failed", ", or run "+d.command("abort"), "run "+d.command("resume")
	if d.Policy.IsAborted() {
		what, remedy, retry = "was aborted", "", "remove spec.abort"
		s.Failed, s.Failures = 0, nil
	}
	if len(stuck) > 0 {
		d.report(v1alpha1.RolloutHalted, v1alpha1.ReasonCannotReturn, "Revision %q %s, and XR %s cannot return: %s. Fix or revert the Composition%s",
			s.TargetRevision, what, stuck[0].Key(), stuck[0].Message, remedy)
		return
	}
	d.report(v1alpha1.RolloutRolledBack, d.target().State,
		"Revision %q %s, and the moved XRs have returned unless they are paused. Fix or revert the Composition, or %s to try again%s",
		s.TargetRevision, what, retry, d.describeHolds())
}

func (d *decision) reportReturning(cause string) {
	d.report(v1alpha1.RolloutRollingBack, cause, "Returning the moved XRs to the revisions that they came from")
}
