// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// reviewMoves gives each member its stored move, unless that has ended.
func (d *decision) reviewMoves() {
	for _, move := range d.status.Moves {
		m := d.members[move.UID]
		// Otherwise each tenant that pauses, pins or deletes a broken XR would pass the revision on to the next.
		if (m == nil || m.Paused) && move.FailingSince != nil && move.Suspect {
			fail(&move, v1alpha1.ReasonUnhealthy)
		}
		switch {
		case m != nil:
			if m.move = &move; d.hasEnded(m) {
				m.move = nil
			}
		case move.Failure != "" && d.target() != nil && move.Content == d.target().Content:
			d.departed = append(d.departed, move)
		}
	}
}

func (d *decision) hasEnded(m *member) bool {
	move := m.move
	if m.content != move.Content {
		return d.isVoid(m)
	}
	switch move.ArrivedAt = cmp.Or(move.ArrivedAt, d.timestamp()); {
	case move.Reason == v1alpha1.ReasonUnchanged:
		return true
	case !d.isGated(m, move.Reason):
		return d.isOverdue(move.ArrivedAt.Time) || d.isReconciled(m, move.ArrivedAt)
	case m.Paused, m.openMove() == nil:
		// The XR has not passed, which matters if it is resumed or its revision becomes the target again.
		move.HealthySince, move.WaitingSince = nil, nil
		return false
	}
	return !m.Stale && d.Converged && d.passes(m)
}

// isVoid reports whether a member that does not use the content of its move never will.
func (d *decision) isVoid(m *member) bool {
	move := m.move
	isWanted := move.Reason == m.returns || m.openMove() != nil && move.Revision == m.selected
	if move.ArrivedAt != nil || m.Reference != move.Revision && (m.Paused || !isWanted) {
		return true
	}
	d.checkDeadline(move)
	return false
}

// isGated reports whether the member has to become healthy after a move with the reason.
func (d *decision) isGated(m *member, reason string) bool {
	return !m.excluded && (reason == v1alpha1.ReasonCanary || wasUnhealthy(reason) && !d.Policy.CurrentApproval().AllowUnhealthy)
}

// passes is the gate. It fails a move whose XR does not recover or become healthy in time.
func (d *decision) passes(m *member) bool {
	move := m.move
	move.Settles = move.Settles || m.ChangedAt.After(move.StartedAt.Time)
	switch health := d.recordHealth(m); {
	case move.FailingSince != nil:
		// A consumer may not have seen the fix yet.
		if move.Failure == "" && d.hasElapsed(move.FailingSince.Time, d.settlingTime()) && d.isReconciled(m, move.ArrivedAt) {
			fail(move, v1alpha1.ReasonUnhealthy)
		}
	case health != Healthy:
	case len(m.pending) > 0:
		move.HealthySince, move.WaitingSince = nil, nil
		return false
	default:
		move.HealthySince = cmp.Or(move.HealthySince, d.timestamp())
		if move.Settles && !d.hasElapsed(d.settlingStart(m), d.settlingTime()) {
			return false
		}
		if d.isReconciled(m, move.HealthySince) {
			return true
		}
	}
	d.checkDeadline(move)
	return false
}

// settlingStart restarts the settling time at a later write. It extends it by one period at most, because
// some pipelines never come to rest.
func (d *decision) settlingStart(m *member) time.Time {
	since := m.move.HealthySince.Time
	return since.Add(min(max(0, m.ChangedAt.Sub(since)), d.settlingTime()))
}

// healthOf does not take a restart, which forgets which consumer has failed, for a recovery.
func (d *decision) healthOf(m *member) Health {
	if since := m.move.FailingSince; since != nil && since.Time.Before(d.Since) && m.Unsettled && m.verdict() == Healthy {
		return Pending
	}
	return m.verdict()
}

func (d *decision) recordHealth(m *member) Health {
	move, health := m.move, d.healthOf(m)
	if health == Healthy || health == Pending && move.Recovering {
		move.FailingSince, move.Recovering = nil, false
	}
	if health == Pending && !m.isBeingEdited() {
		move.HealthySince = nil
	}
	if health == Failing && move.FailingSince == nil {
		move.FailingSince, move.HealthySince, move.Settles, move.Suspect = d.timestamp(), nil, true, true
		if move.Failure == "" {
			d.status.SoakStartedAt = nil
		}
	}
	return health
}

func (d *decision) checkDeadline(move *v1alpha1.RolloutMove) {
	move.WaitingSince = cmp.Or(move.WaitingSince, d.timestamp())
	start := move.WaitingSince.Time
	if move.HealthySince != nil {
		start = move.HealthySince.Add(2 * d.settlingTime()) // see settlingStart
	}
	if move.Failure == "" && d.isOverdue(start) {
		fail(move, v1alpha1.ReasonDeadlineExceeded)
	}
}

// fail blames the revision only if the XR is worse off than before its move.
func fail(move *v1alpha1.RolloutMove, reason string) {
	if move.Reason == v1alpha1.ReasonAlreadyFailing || move.Reason == v1alpha1.ReasonAlreadyPending && move.FailingSince == nil {
		reason = v1alpha1.ReasonNotRecovered
	}
	move.Failure = cmp.Or(move.Failure, reason)
}

func hasFailed(move *v1alpha1.RolloutMove) bool {
	return move.Failure != "" && move.Failure != v1alpha1.ReasonNotRecovered
}

func (d *decision) settlingTime() time.Duration {
	return ptr.Deref(d.spec.SettlingTime, metav1.Duration{}).Duration
}

// isReconciled reports whether the member and its consumers have finished a reconcile that started after
// the time. If not, the plan requests one.
func (d *decision) isReconciled(m *member, since *metav1.MicroTime) bool {
	if !m.ReconciledAt.Before(since.Time) {
		return true
	}
	if since.After(d.plan.Reconciles[m.UID]) {
		d.plan.Reconciles[m.UID] = since.Time
	}
	return d.hasElapsed(d.now, pollDelay)
}

// openMove returns the member's move if it belongs to the current rollout, or nil.
func (m *member) openMove() *v1alpha1.RolloutMove {
	if m.move == nil || !m.inFleet || m.move.Content != m.wanted || isReturn(m.move.Reason) {
		return nil
	}
	return m.move
}

// isMoving reports whether the member's open move has neither passed nor failed.
func (m *member) isMoving() bool { return m.openMove() != nil && m.move.Failure == "" && !m.Paused }

func (m *member) isInFlight() bool { return m.isMoving() && !m.excluded && isChange(m.move.Reason) }

func count(members []*member, match func(*member) bool) (n int) {
	for _, m := range members {
		if match(m) {
			n++
		}
	}
	return n
}

// move allows the member to switch to the revision that it selects if its preview is fresh, and otherwise
// requests one.
func (d *decision) move(m *member, reason string) {
	subject := Subject{m.UID, m.selected}
	switch preview := d.Previews[subject]; {
	case m.isSwitching(), !d.mayStart():
	case m.Stale && isChange(reason):
		d.hasElapsed(d.now, pollDelay)
	case !preview.Fresh || preview.Verdict == Unknown:
		d.plan.Previews = append(d.plan.Previews, subject)
	default:
		// The provider may still be working on the change of a superseded revision.
		settles, suspect := preview.Settles || preview.Verdict >= Fails || m.move != nil && m.move.Settles, d.isBroken(m)
		d.addMove(m, m.selected, reason)
		m.move.Settles, m.move.Suspect, m.move.Recovering = settles, suspect, m.verdict() == Failing
		if m.isInFlight() {
			d.status.ChangedInStep, d.status.SoakStartedAt = d.status.ChangedInStep+1, nil
		}
	}
}

// mayStart is false until the first full second of the rollout. Creation timestamps have no fractions, and
// an abort must not take a resource from before the rollout for one that was created since.
func (d *decision) mayStart() bool {
	return d.hasElapsed(d.status.StartedAt.Add(-1).Truncate(time.Second), time.Second)
}

// isSwitching is true while the member's move is the only record of its switch, and must not be replaced.
func (m *member) isSwitching() bool { return m.move != nil && m.move.ArrivedAt == nil }

func (d *decision) addMove(m *member, revision, reason string) {
	m.move = &v1alpha1.RolloutMove{
		RolloutXR: m.RolloutXR, UID: m.UID, Tenant: m.Tenant, Revision: revision, Content: d.contentOf(revision), Reason: reason,
		From: m.Revision, LeftAt: *d.timestamp(), StartedAt: *d.timestamp(), WaitingSince: d.timestamp(),
	}
	if m.moved {
		m.move.From, m.move.LeftAt = m.From, metav1.NewMicroTime(m.LeftAt)
	}
}

func (d *decision) storeMoves() {
	d.status.Moves, d.status.InFlight = d.departed, count(d.fleet, (*member).isInFlight)
	for _, m := range d.all {
		if m.move != nil {
			d.status.Moves = append(d.status.Moves, *m.move)
		}
	}
}

// first returns at most n elements. n may be negative.
func first[T any](list []T, n int) []T { return list[:min(len(list), max(0, n))] }
