// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// isGated reports whether a move with the reason ends only when its XR is healthy.
func isGated(reason string) bool { return reason == v1alpha1.ReasonCanary || wasUnhealthy(reason) }

func wasUnhealthy(reason string) bool {
	return reason == v1alpha1.ReasonAlreadyFailing || reason == v1alpha1.ReasonAlreadyPending
}

// reviewMoves updates the stored moves, and keeps the unfinished ones in d.moves.
func (d *decision) reviewMoves() {
	// A halt outlives its XRs. Otherwise each tenant that pins or deletes a broken XR would pass the
	// revision on to the next one.
	halted := d.status.Failed > d.spec.MaxFailed
	for _, move := range d.status.Moves {
		var keep bool
		switch m := d.members[move.UID]; {
		case m != nil && !m.Paused:
			keep = d.review(&move, m)
		case move.Failure != "":
			keep = halted && isOpen(d.Policy, &move)
		default:
			move.Released, move.HealthySince = true, nil
			keep = m != nil && m.Reference == move.Revision && isGated(move.Reason)
		}
		if keep {
			d.moves[move.UID] = &move
		}
	}
}

// review reports whether the move of an active member is unfinished.
func (d *decision) review(move *v1alpha1.RolloutMove, m *Member) bool {
	arrived := m.Revision == move.Revision
	switch {
	case arrived && !isGated(move.Reason):
		return false
	case !isOpen(d.Policy, move):
		// The XR has not passed, which matters if its revision becomes the target again.
		move.HealthySince = nil
		return arrived || m.Reference == move.Revision
	case m.Stale:
		return true
	case arrived && m.Health == Healthy:
		move.HealthySince = cmp.Or(move.HealthySince, d.timestamp())
		return !d.hasElapsed(move.HealthySince.Time, d.settlingTime(move))
	}
	move.HealthySince = nil
	d.judge(move, arrived, m.Health)
	return true
}

// judge fails or releases the move of an XR that is not healthy on its new revision.
func (d *decision) judge(move *v1alpha1.RolloutMove, arrived bool, health Health) {
	switch started := move.StartedAt.Time; {
	case wasUnhealthy(move.Reason):
		// An XR that shows no sign of recovery must not keep the others waiting.
		move.Released = move.Released || arrived && !d.mayRecover(move, health) && d.hasElapsed(started, d.settlingTime(move)) || d.isOverdue(started)
	case arrived && health == Failing:
		move.Failure, move.Released = v1alpha1.ReasonUnhealthy, true
	case move.Failure == "" && d.isOverdue(started):
		move.Failure, move.Released = v1alpha1.ReasonDeadlineExceeded, true
	}
}

// mayRecover reports whether an XR has stopped failing, and the step still has time to wait for it. All
// such XRs share one deadline, because they cannot fail and so maxFailed does not limit their number.
func (d *decision) mayRecover(move *v1alpha1.RolloutMove, health Health) bool {
	return move.Reason == v1alpha1.ReasonAlreadyFailing && health == Pending && !d.isOverdue(cmp.Or(d.status.StepStartedAt, d.status.StartedAt).Time)
}

func (d *decision) settlingTime(move *v1alpha1.RolloutMove) time.Duration {
	if !move.Settles {
		return move.DeletionDelay.Duration
	}
	return move.DeletionDelay.Duration + ptr.Deref(d.spec.SettlingTime, metav1.Duration{}).Duration
}

// openMove returns the member's move in the current direction, or nil.
func (d *decision) openMove(m *Member) *v1alpha1.RolloutMove {
	if move := d.moves[m.UID]; move != nil && isOpen(d.Policy, move) {
		return move
	}
	return nil
}

// countMoves counts the open moves that match.
func (d *decision) countMoves(match func(*v1alpha1.RolloutMove) bool) (n int) {
	for _, move := range d.moves {
		if isOpen(d.Policy, move) && match(move) {
			n++
		}
	}
	return n
}

// isAwaited reports whether the current step must wait for the move.
func (d *decision) isAwaited(move *v1alpha1.RolloutMove) bool {
	m := d.members[move.UID]
	return m != nil && !m.Paused && move.Failure == "" && (!move.Released || move.Reason == v1alpha1.ReasonCanary || move.HealthySince != nil)
}

func (d *decision) inFlight() int {
	return d.countMoves(func(move *v1alpha1.RolloutMove) bool {
		return !move.Released && move.Reason != v1alpha1.ReasonUnchanged
	})
}

// move allows the member to switch to the revision if its preview is fresh, and otherwise requests one.
func (d *decision) move(m *Member, revision, reason string) {
	preview, last := d.Previews[Subject{m.UID, revision}], d.moves[m.UID]
	if last != nil && last.Revision == m.Reference && last.Revision != m.Revision {
		return // Until the XR's status is written, that move is the only record of its switch.
	}
	if m.Stale && isGated(reason) {
		d.hasElapsed(d.now, staleRetryDelay)
		return
	}
	if !preview.Fresh || preview.Verdict == Unknown {
		d.plan.Previews = append(d.plan.Previews, Subject{m.UID, revision})
		return
	}
	// The provider may still be working on the change of a superseded revision.
	settles := preview.Settles || last != nil && last.Settles
	if move := d.addMove(m, revision, reason); isGated(reason) {
		move.Settles, move.DeletionDelay.Duration = settles, preview.DeletionDelay
		d.status.ChangedInStep, d.status.SoakStartedAt = d.status.ChangedInStep+1, nil
	}
}

func (d *decision) addMove(m *Member, revision, reason string) *v1alpha1.RolloutMove {
	d.moves[m.UID] = &v1alpha1.RolloutMove{RolloutXR: m.RolloutXR, UID: m.UID, Revision: revision, Reason: reason, StartedAt: *d.timestamp()}
	return d.moves[m.UID]
}

func (d *decision) storeMoves() {
	d.status.Moves, d.status.InFlight = d.sortedMoves(), d.inFlight()
}

func (d *decision) sortedMoves() []v1alpha1.RolloutMove {
	moves := make([]v1alpha1.RolloutMove, 0, len(d.moves))
	for _, move := range d.moves {
		moves = append(moves, *move)
	}
	slices.SortFunc(moves, func(a, b v1alpha1.RolloutMove) int {
		return cmp.Or(compareXRs(a.RolloutXR, b.RolloutXR), cmp.Compare(a.UID, b.UID))
	})
	return moves
}

func compareXRs(a, b v1alpha1.RolloutXR) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

// first returns at most n elements. n may be negative.
func first[T any](list []T, n int) []T { return list[:min(len(list), max(0, n))] }
