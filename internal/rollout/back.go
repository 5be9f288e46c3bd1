// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// A retreat classifies the members that must return to the stable revision.
type retreat struct {
	// ready can move. deleting and stuck cannot, and have the cause as their message.
	ready           []Subject
	deleting, stuck []v1alpha1.RolloutFailure
	// unknown counts the members without a preview, and moving those with a move.
	unknown, moving int
}

// back returns members to the stable revision. It has no steps and waits for no XR to become healthy.
// It reports whether a revert has ended, after which forward reports the XRs that could not return.
func (d *decision) back() (ended bool) {
	switch cause := d.status.Returning; {
	case cause == v1alpha1.ReasonAborted:
		d.retreat(d.surveyRetreat(cause))
	case d.spec.Paused && d.status.Phase != v1alpha1.RolloutRolledBack:
		d.reportPaused()
	case cause == v1alpha1.ReasonRolledBack:
		d.rollBack()
	default:
		r := d.surveyRetreat(cause)
		if len(r.ready)+r.unknown+r.moving == 0 {
			d.status.Returning = ""
			return true
		}
		d.retreat(r)
	}
	return false
}

// rollBack starts or continues an automatic rollback, unless it would delete a resource of any XR.
func (d *decision) rollBack() {
	switch r := d.surveyRetreat(v1alpha1.ReasonRolledBack); {
	case len(r.deleting) > 0:
		d.plan.Previews = nil
		d.report(v1alpha1.RolloutHalted, v1alpha1.ReasonRollbackWouldDelete,
			"Revision %q has failed, and a rollback would delete resources of XR %s: %s. Fix the Composition, or run %s to delete them",
			d.status.TargetRevision, r.deleting[0].Key(), r.deleting[0].Message, d.command("abort"))
	case r.unknown > 0 && d.status.Phase.IsStalled():
		d.wait(v1alpha1.ReasonPreviewing, "Previewing the rollback")
	case r.unknown > 0:
		d.reportReturning(v1alpha1.ReasonRolledBack)
	default:
		d.status.Returning = v1alpha1.ReasonRolledBack
		d.retreat(r)
	}
}

func (d *decision) surveyRetreat(cause string) (r retreat) {
	d.status.Skipped = d.stranded
	for _, m := range d.fleet {
		if m.Revision != d.status.StableRevision && (cause == v1alpha1.ReasonReverted || d.isAhead(m)) {
			d.surveyAhead(&r, m, cause)
		}
	}
	return r
}

func (d *decision) surveyAhead(r *retreat, m *Member, cause string) {
	switch move := d.openMove(m); {
	case m.Paused:
		d.status.Skipped++
	case cause == v1alpha1.ReasonRolledBack && m.Reason == v1alpha1.ReasonNotMoved:
		if own := d.moves[m.UID]; own != nil && own.Failure != "" {
			r.stuck = append(r.stuck, failure(m.RolloutXR, own.Failure, "this policy did not move it, so only an abort returns it"))
		}
	case move == nil || move.Reason != v1alpha1.ReasonReturned:
		d.surveyReturn(r, m, cause)
	case move.Failure != "":
		r.stuck = append(r.stuck, failure(m.RolloutXR, move.Failure, d.causeOf(move)))
	default:
		r.moving++
	}
}

func (d *decision) surveyReturn(r *retreat, m *Member, cause string) {
	stable := d.Revisions.StableFor(d.Policy, m.selector())
	if stable == nil {
		r.stuck = append(r.stuck, failure(m.RolloutXR, "", "that revision does not exist, or the XR's revision selector does not match it"))
		return
	}
	subject := Subject{m.UID, stable.Name}
	switch preview := d.Previews[subject]; {
	case cause == v1alpha1.ReasonAborted:
		r.ready = append(r.ready, subject)
	case preview.Verdict == Unknown:
		d.plan.Previews = append(d.plan.Previews, subject)
		r.unknown++
	case preview.Verdict == Fails, preview.Verdict == Broken:
		r.stuck = append(r.stuck, failure(m.RolloutXR, v1alpha1.ReasonPreviewFailed, preview.Message))
	case preview.Verdict == Deletes && (cause == v1alpha1.ReasonRolledBack || !d.allowsDeletions()):
		r.deleting = append(r.deleting, failure(m.RolloutXR, v1alpha1.ReasonWouldDelete, preview.Message))
	default:
		r.ready = append(r.ready, subject)
	}
}

// retreat moves the next members, and reports the progress.
func (d *decision) retreat(r retreat) {
	cause := d.status.Returning
	d.status.SoakStartedAt = nil
	for _, subject := range first(r.ready, d.spec.MaxInFlight-d.inFlight()) {
		if m := d.members[subject.UID]; cause == v1alpha1.ReasonAborted {
			d.addMove(m, subject.Revision, v1alpha1.ReasonReturned) // An abort must work while functions fail.
		} else if !d.spec.Paused {
			d.move(m, subject.Revision, v1alpha1.ReasonReturned)
		}
	}
	switch {
	case len(r.ready)+r.unknown+r.moving > 0:
		d.reportReturning(cause)
	case len(r.stuck) > 0:
		d.report(v1alpha1.RolloutHalted, v1alpha1.ReasonCannotReturn, "XR %s cannot return to revision %q: %s. Fix the XR or the Composition",
			r.stuck[0].Key(), d.status.StableRevision, r.stuck[0].Message)
	case d.status.CatchingUp && cause == v1alpha1.ReasonAborted:
		d.abandonCatchUp()
	case d.status.CatchingUp:
		d.report(v1alpha1.RolloutRolledBack, cause, "Revision %q has failed, and the moved XRs have returned. Run %s to withdraw it, or %s to try again",
			d.status.TargetRevision, d.command("abort"), d.command("resume"))
	default:
		what, retry := "has failed", "run "+d.command("resume")
		if cause == v1alpha1.ReasonAborted {
			what, retry = "was aborted", "remove spec.abort"
		}
		d.report(v1alpha1.RolloutRolledBack, cause,
			"Revision %q %s, and the moved XRs have returned to revision %q. Fix or revert the Composition, or %s to try again",
			d.status.TargetRevision, what, d.status.StableRevision, retry)
	}
}

func (d *decision) reportReturning(cause string) {
	d.report(v1alpha1.RolloutRollingBack, cause, "Returning XRs to the stable revision %q", d.status.StableRevision)
}
