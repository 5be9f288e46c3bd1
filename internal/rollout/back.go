// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

// A returnSurvey classifies the members that must return.
type returnSurvey struct {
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
	r := &returnSurvey{room: min(d.spec.MaxInFlight-switching, d.spec.MaxInFlight+maxUngated-count(d.all, isReturning))}
	for _, m := range d.all {
		if isReturning(m) {
			r.cause = m.move.Reason
		} else if m.returns != "" && !m.Paused {
			d.sendBack(r, m)
		}
	}

	switch {
	case r.cause == "" && !d.target().IsWithdrawn():
		d.stuck = r.stuck
		return false
	case r.cause == "" && !d.Converged, r.cause == v1alpha1.ReasonPreviewing:
		d.poll()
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

func (d *decision) sendBack(r *returnSurvey, m *member) {
	switch to := d.origin(m); {
	case to == nil:
		r.stuck = append(r.stuck, m.failure(m.returns, fmt.Sprintf("revision %q no longer exists", m.Record.From)))
	case m.isSwitching() && m.move.Failure != "":
		r.stuck = append(r.stuck, m.healthFailure(m.move.Failure))
	case m.isSwitching(), d.spec.Paused && m.returns != v1alpha1.ReasonAborted:
		r.cause = m.returns
	default:
		// Only an automatic rollback needs a preview. An abort must work while functions fail.
		if m.returns == v1alpha1.ReasonRolledBack && !d.mayRollBack(r, m, to.Name) {
			return
		}
		r.cause = m.returns
		if r.room > 0 {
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
func (d *decision) mayRollBack(r *returnSurvey, m *member, revision string) bool {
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
		r.stuck = append(r.stuck, m.failure(v1alpha1.ReasonWouldDelete, "the rollback would delete "+textlimit.JoinNames(names, maxListed)))
	case Unchanged, Changes:
		return true
	}
	return false
}

func (d *decision) reportWithdrawn(stuck []v1alpha1.RolloutFailure) {
	s := d.status
	s.SoakStartedAt = nil
	s.Skipped = first(stuck, maxListed)
	s.Deletions = nil // No XR can move, so listDeletions need not keep the entries that halted.
	s.Deletions = d.listDeletions()
	s.Skipping = 0
	what := "has failed"
	remedy := ", or run " + d.command("abort")
	retry := "run " + d.command("resume")
	if d.Policy.IsAborted() {
		what = "was aborted"
		remedy = ""
		retry = "remove spec.abort"
		s.Failed = 0
		s.Failures = nil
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
