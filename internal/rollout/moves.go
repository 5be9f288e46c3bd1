// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// reviewMoves gives each member its stored move, unless that has ended.
func (d *decision) reviewMoves() {
	for _, move := range d.status.Moves {
		m := d.members[move.UID]
		// Otherwise each tenant that pauses, pins or deletes a broken XR would pass the revision on to the next.
		hasLeft := m == nil || m.Paused
		if hasLeft && move.FailingSince != nil && move.Suspect {
			fail(&move, v1alpha1.ReasonUnhealthy, move.Consumer == nil)
		}
		switch {
		case m != nil:
			m.move = &move
			if ended := d.advanceMove(m); ended {
				m.move = nil
				m.trial = trial{}
			}
		case move.Failure != "" && d.target() != nil && move.Content == d.target().Content && !d.approval().Full:
			d.departed = append(d.departed, move)
		}
	}
}

// advanceMove updates the member's move and its trial, and reports whether the move has ended.
func (d *decision) advanceMove(m *member) (ended bool) {
	move := m.move
	if m.Revision != move.Revision {
		return d.neverArrives(m)
	}
	move.ArrivedAt = cmp.Or(move.ArrivedAt, d.timestamp())
	if !d.hasTrial(m, move.Reason) {
		return true
	}
	d.observe(m)
	if m.Paused || m.openMove() == nil {
		// The XR has not passed, which matters if it is resumed or its revision becomes the target again.
		move.HealthySince = nil
		move.SettledAt = nil
		move.WaitingSince = nil
		return false
	}
	return !m.Stale && d.Converged && d.passes(m)
}

// neverArrives reports whether a member that does not use the revision of its move never will.
func (d *decision) neverArrives(m *member) bool {
	move := m.move
	if move.ArrivedAt != nil {
		return true // The XR has used the revision, and has left it again.
	}
	leadsToSelected := m.openMove() != nil && move.Revision == m.selected
	isWanted := move.Reason == m.returns || leadsToSelected
	mayStillSwitch := !m.Paused && isWanted
	if m.Reference != move.Revision && !mayStillSwitch {
		return true
	}
	d.awaitInTime(m, "XR "+m.Key()+" to switch to the revision")
	return false
}

// fail blames the revision only if the XR is worse off than before its move.
func fail(move *v1alpha1.RolloutMove, reason string, own bool) {
	stillPending := move.Reason == v1alpha1.ReasonAlreadyPending && move.FailingSince == nil
	if move.Reason == v1alpha1.ReasonAlreadyFailing || stillPending {
		reason = v1alpha1.ReasonNotRecovered
	}
	if move.Failure == "" {
		move.Failure = reason
		move.OwnFailure = own && !move.AfterTrial
	}
}

func hasFailed(move *v1alpha1.RolloutMove) bool {
	return move.Failure != "" && move.Failure != v1alpha1.ReasonNotRecovered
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
	case m.isSwitching():
		// The earlier move has to arrive first.
	case m.Stale && isChange(reason):
		d.poll()
	case !preview.Fresh || preview.Verdict == Unknown:
		d.plan.Previews = append(d.plan.Previews, subject)
	default:
		suspect := d.isBroken(m)
		recovering := m.verdict() == Failing
		earlier := m.move
		d.addMove(m, m.selected, reason)
		m.move.Suspect = suspect
		m.move.Recovering = recovering
		if d.hasTrial(m, reason) {
			m.move.WithConsumers = !d.status.ConsumersPassed
		}
		if earlier != nil && !earlier.AfterTrial && m.moved {
			m.move.TrialStartedAt = earlier.TrialStartedAt
		}
		if m.isInFlight() {
			d.status.ChangedInStep++
			d.status.SoakStartedAt = nil
		}
	}
}

// isSwitching is true while the member's move is the only record of its switch, and must not be replaced.
func (m *member) isSwitching() bool { return m.move != nil && m.move.ArrivedAt == nil }

func (d *decision) addMove(m *member, revision, reason string) {
	m.trial = trial{}
	m.move = &v1alpha1.RolloutMove{
		RolloutXR: m.RolloutXR, UID: m.UID, Tenant: m.Tenant, Revision: revision, Content: d.contentOf(revision), Reason: reason,
		From: m.Revision, LeftAt: *d.timestamp(), StartedAt: *d.timestamp(), TrialStartedAt: *d.timestamp(), WaitingSince: d.timestamp(),
	}
	if m.moved {
		m.move.From = m.Record.From
		m.move.LeftAt = m.Record.LeftAt
	}
}

func (d *decision) storeMoves() {
	d.status.Moves = d.departed
	d.status.InFlight = count(d.fleet, (*member).isInFlight)
	for _, m := range d.all {
		if m.move != nil {
			d.status.Moves = append(d.status.Moves, *m.move)
		}
	}
}

// first returns at most n elements. n may be negative.
func first[T any](list []T, n int) []T { return list[:min(len(list), max(0, n))] }
