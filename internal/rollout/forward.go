// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"fmt"
	"slices"
	"time"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

const (
	// maxUnchanged limits the moves of unchanged XRs in the status. maxInFlight does not apply to them.
	maxUnchanged = 100
	// staleRetryDelay is the time between checks for XRs that have not been reconciled since a restart.
	// A reconcile that changes nothing causes no event.
	staleRetryDelay = 500 * time.Millisecond
	// maxHaltDelay limits how long slow previews can delay the report of a halt.
	maxHaltDelay = 30 * time.Second
)

// forward moves the fleet toward the target revision.
func (d *decision) forward() {
	s := d.survey()
	halts := len(s.failures) > d.spec.MaxFailed || len(s.deletions) > 0
	if d.needsAllPreviews(halts) && d.isIncomplete(s) {
		return
	}
	d.status.Failed, d.status.Skipped = len(s.failures), s.skipped
	d.status.Failures = first(slices.Concat(s.failures, s.deletions, s.held), maxListed)
	switch {
	case halts:
		d.halt(s)
	case d.spec.Paused && (!d.status.IsTargetStable() || !d.isDone(s)):
		d.reportPaused()
	case len(s.failures)+len(s.suspects) > d.spec.MaxFailed:
		d.report(v1alpha1.RolloutProgressing, v1alpha1.ReasonWaitingForHealth,
			"XR %s has passed, but is no longer healthy. It fails unless it recovers within progressDeadline", s.suspects[0].Key())
	default:
		d.proceed(s)
	}
}

// needsAllPreviews is true for a halt by a preview too, so that the status does not depend on which
// previews ended first. No XR moves meanwhile.
func (d *decision) needsAllPreviews(halts bool) bool {
	if d.spec.Paused || !halts {
		return !d.spec.Paused
	}
	isLate := d.hasElapsed(d.status.StartedAt.Time, maxHaltDelay) && d.hasElapsed(d.Since, maxHaltDelay)
	return !isLate && d.countMoves(hasFailed) <= d.spec.MaxFailed
}

func hasFailed(move *v1alpha1.RolloutMove) bool { return move.Failure != "" }

// isIncomplete requests the missing previews, and reports whether the rollout must wait for its input.
// All XRs are previewed before the first one moves, except those that tenants create meanwhile.
func (d *decision) isIncomplete(s *survey) bool {
	incomplete, cause := s.stale, ""
	for _, m := range s.unknown {
		subject := Subject{m.UID, d.status.TargetRevision}
		d.plan.Previews = append(d.plan.Previews, subject)
		hadFailed := slices.ContainsFunc(d.status.Failures, func(f v1alpha1.RolloutFailure) bool { return f.RolloutXR == m.RolloutXR })
		incomplete = incomplete || hadFailed || !m.Created.After(d.status.StartedAt.Time)
		if message := d.Previews[subject].Message; cause == "" && message != "" {
			cause = fmt.Sprintf("The preview of XR %s is being retried: %s", m.Key(), message)
		}
	}
	if s.stale {
		d.hasElapsed(d.now, staleRetryDelay)
	}
	switch {
	case !incomplete:
	case cause != "" && d.status.Phase != v1alpha1.RolloutHalted:
		d.report(v1alpha1.RolloutProgressing, v1alpha1.ReasonPreviewing, "%s", cause)
	default:
		d.waitForPreviews()
	}
	return incomplete
}

func (d *decision) waitForPreviews() {
	d.wait(v1alpha1.ReasonPreviewing, fmt.Sprintf("Previewing revision %q for each XR", d.status.TargetRevision))
}

func (d *decision) halt(s *survey) {
	d.status.SoakStartedAt = nil
	if len(s.failures) <= d.spec.MaxFailed {
		f := s.deletions[0]
		if len(s.held) > 0 { // An approval would release these XRs too.
			f.Message += fmt.Sprintf(", and of skipped XRs (%d), such as %s: %s", len(s.held), s.held[0].Key(), s.held[0].Message)
		}
		d.report(v1alpha1.RolloutHalted, v1alpha1.ReasonWouldDelete,
			"Revision %q would delete resources of XR %s: %s. Fix the Composition, or %s",
			d.status.TargetRevision, f.Key(), f.Message, d.howToAllowDeletions())
		return
	}
	if d.spec.OnFailure == v1alpha1.OnFailureRollback && !d.status.IsTargetStable() && !d.spec.Paused {
		d.rollBack()
		return
	}
	f, remedy := s.failures[0], "Fix or revert the Composition, or run "+d.command("abort")
	if f.Reason == v1alpha1.ReasonPreviewFailed || d.status.IsTargetStable() {
		remedy = "Fix the Composition or the XR, or fix another cause and run " + d.command("resume")
	}
	d.report(v1alpha1.RolloutHalted, v1alpha1.ReasonTooManyFailures, "Revision %q exceeds maxFailed (%d) with XR %s: %s: %s. %s",
		d.status.TargetRevision, d.spec.MaxFailed, f.Key(), f.Reason, f.Message, remedy)
}

func (d *decision) howToAllowDeletions() string {
	if IsRevert(d.Policy) {
		return "set spec.onDeletion to Proceed for this revert"
	}
	return "run " + d.command("promote --allow-deletions")
}

func (d *decision) reportPaused() {
	d.report(v1alpha1.RolloutPaused, v1alpha1.ReasonRolloutPaused, "spec.paused holds revision %q. To continue, run %s",
		d.status.TargetRevision, d.command("resume"))
}

func (d *decision) reportMoving() {
	d.report(v1alpha1.RolloutProgressing, v1alpha1.ReasonMoving, "Step %d of %d is moving XRs to revision %q",
		d.status.Step, d.finalStep(), d.status.TargetRevision)
}

func isUnchangedMove(move *v1alpha1.RolloutMove) bool {
	return move.Reason == v1alpha1.ReasonUnchanged && !move.Released
}

// proceed moves the unchanged XRs, and runs steps until one has to wait.
func (d *decision) proceed(s *survey) {
	for _, m := range first(s.unchanged, maxUnchanged-d.countMoves(isUnchangedMove)) {
		d.move(m, d.status.TargetRevision, v1alpha1.ReasonUnchanged)
	}
	if d.status.Step < 1 || d.status.Step > d.finalStep() { // A user has removed steps.
		d.startStep(min(max(1, d.status.Step), d.finalStep()))
	}
	movesUnchanged := len(s.unchanged)+d.countMoves(isUnchangedMove) > 0
	// A rollout that changes no XR skips the steps, but the step number stays. An XR that is
	// unpaused later therefore cannot bypass an approval.
	for len(s.candidates) > 0 || d.isStepBusy() || !movesUnchanged && !d.maySkipSteps() {
		if !d.runStep(s) {
			return
		}
		if d.status.Step == d.finalStep() {
			break
		}
		d.startStep(d.status.Step + 1)
	}
	if movesUnchanged {
		d.reportMoving()
		return
	}
	d.complete(s)
}

func (d *decision) isStepBusy() bool {
	return d.status.ChangedInStep > 0 || d.status.SoakStartedAt != nil || d.countMoves(d.isAwaitedChange) > 0
}

func (d *decision) isAwaitedChange(move *v1alpha1.RolloutMove) bool {
	return isGated(move.Reason) && d.isAwaited(move)
}

func (d *decision) isDone(s *survey) bool {
	return len(s.candidates)+len(s.unchanged) == 0 && !d.isStepBusy()
}

// maySkipSteps reports whether a target without candidates can become stable at once. It must have
// changed and failed no XR, and must work for at least one.
func (d *decision) maySkipSteps() bool {
	if d.status.IsTargetStable() || len(d.fleet) == 0 {
		return true
	}
	var works, changed bool
	for _, m := range d.fleet {
		if m.Revision == d.status.TargetRevision {
			works, changed = works || m.Health == Healthy || m.Reason == v1alpha1.ReasonUnchanged, changed || isGated(m.Reason)
		}
	}
	return works && !changed && d.status.Failed == 0
}

// complete makes the target stable. XRs that were created during the final step move afterwards.
// The phase is Complete only once the policy has caught up on the earlier revisions that selectors ask for.
func (d *decision) complete(s *survey) {
	status := d.status
	if status.CompletedAt == nil {
		d.addHistory(v1alpha1.RolloutComplete)
	}
	if status.Phase != v1alpha1.RolloutComplete || status.CompletedAt == nil {
		status.CompletedAt = d.timestamp()
	}
	if status.CatchingUp {
		status.TargetRevision, status.CatchingUp = status.StableRevision, false
		d.startStep(1)
	}
	status.StableRevision, status.SoakStartedAt, status.ChangedInStep = status.TargetRevision, nil, 0
	switch earlier := d.overdueRevision(); {
	case len(s.candidates) > 0:
		d.reportMoving()
	case earlier != "":
		d.start(earlier)
		status.CatchingUp = true
		d.waitForPreviews()
	case len(s.held) > 0:
		d.report(v1alpha1.RolloutComplete, v1alpha1.ReasonRolloutComplete,
			"Revision %q is stable (failed XRs: %d, skipped XRs: %d). It would delete resources of XR %s: %s. To move that XR, %s",
			status.TargetRevision, status.Failed, status.Skipped, s.held[0].Key(), s.held[0].Message, d.howToAllowDeletions())
	case status.Failed+status.Skipped > 0:
		d.report(v1alpha1.RolloutComplete, v1alpha1.ReasonRolloutComplete, "Revision %q is stable (failed XRs: %d, skipped XRs: %d)",
			status.TargetRevision, status.Failed, status.Skipped)
	default:
		d.report(v1alpha1.RolloutComplete, v1alpha1.ReasonRolloutComplete, "Revision %q is stable", status.TargetRevision)
	}
}
