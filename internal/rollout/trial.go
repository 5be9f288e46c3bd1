// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// maxBusyDelay limits how long a trial waits for reconciles, because some XRs are never at rest.
const maxBusyDelay = 30 * time.Second

// A trial holds what one decision sees of a changed XR that has not passed.
type trial struct {
	// consumers are those that count. awaited is the least healthy one that has to recover, or nil.
	consumers []Consumer
	awaited   *Consumer
	// deletions are those that keep the XR from passing.
	deletions []observed
	wait      v1alpha1.RolloutWait
}

// An observed is a deletion in the status of an XR.
type observed struct {
	xr.Deletion

	in       v1alpha1.RolloutObject
	tenant   string
	approved bool
	// earlier is true if the deletion started under a superseded revision.
	earlier bool
}

func isUnapproved(o observed) bool { return !o.approved }

// hasTrial reports whether the member has to pass after a move with the reason.
func (d *decision) hasTrial(m *member, reason string) bool {
	a := d.approval()
	if m.excluded || a.Full {
		return false
	}
	mustRecover := wasUnhealthy(reason) && !a.AllowUnhealthy
	return reason == v1alpha1.ReasonCanary || mustRecover
}

// observe fills in the member's trial. Whatever goes wrong in it counts, because no status records a cause.
func (d *decision) observe(m *member) {
	move := m.move
	if move.AfterTrial {
		return
	}
	if move.SettledAt != nil && timeOf(move.SettledAt).Before(latest(d.Since, m.HealthLostAt)) {
		move.SettledAt = nil
	}
	for _, c := range m.Consumers {
		if d.includes(move, c) {
			d.observeConsumer(m, c)
		}
	}
	if d.Converged { // Before that, the awaited consumer may not be cached.
		move.Consumer = m.awaitedObject()
		if d.status.ConsumersPassed && m.awaited == nil && len(m.deletions) == 0 {
			move.WithConsumers = false
		}
	}
	m.deletions = append(d.deletionsIn(move, v1alpha1.RolloutObject{RolloutXR: m.RolloutXR}, m.Standing), m.deletions...)
}

// includes keeps an awaited consumer that its tenant pauses, which must not pass the revision on to the next XR.
func (d *decision) includes(move *v1alpha1.RolloutMove, c Consumer) bool {
	if !move.WithConsumers || d.Policy.Excludes(c.Tenant) {
		return false
	}
	isActive := !c.Paused && !c.Deleting
	return isActive || isAwaited(move, c)
}

func (d *decision) observeConsumer(m *member, c Consumer) {
	m.consumers = append(m.consumers, c)
	m.deletions = append(m.deletions, d.deletionsIn(m.move, c.XR, c.Standing)...)
	countsForTrial := isAwaited(m.move, c) || isWhileSettling(m.move, c.HealthLostAt)
	if !c.Unhealthy || !countsForTrial {
		return
	}
	isWorse := m.awaited != nil && c.Health == Failing && m.awaited.Health != Failing
	if m.awaited == nil || isWorse {
		m.awaited = &c
	}
}

func isAwaited(move *v1alpha1.RolloutMove, c Consumer) bool {
	return move.Consumer != nil && *move.Consumer == c.XR
}

func (t *trial) awaitedObject() *v1alpha1.RolloutObject {
	if t.awaited == nil {
		return nil
	}
	return new(t.awaited.XR)
}

// isWhileSettling reports whether the time is between the start of the trial and the end of its settling. Later
// events do not prolong it, so that busy tenants cannot keep it from ending.
func isWhileSettling(move *v1alpha1.RolloutMove, at time.Time) bool {
	if at.Before(move.TrialStartedAt.Time) {
		return false
	}
	return move.SettledAt == nil || !at.After(move.SettledAt.Time)
}

// deletionsIn returns an XR's unapproved deletions in the trial, and the approved ones that have yet to happen.
// A failed move has none, because it can stay for as long as maxFailed tolerates it.
func (d *decision) deletionsIn(move *v1alpha1.RolloutMove, in v1alpha1.RolloutObject, s Standing) (found []observed) {
	for _, deletion := range s.Deletions {
		at := deletion.StartedAt.Time
		o := observed{Deletion: deletion, in: in, tenant: s.Tenant, approved: d.Policy.AllowsDeletion(deletion.ResourceName), earlier: at.Before(move.StartedAt.Time)}
		if move.Failure == "" && !at.Before(move.TrialStartedAt.Time) && !d.isResolved(move, o) {
			found = append(found, o)
		}
	}
	return found
}

// isResolved reports whether a deletion needs neither an approval nor more time.
func (d *decision) isResolved(move *v1alpha1.RolloutMove, o observed) bool {
	if o.State == xr.DeletionDone {
		isRepaired := o.earlier && o.Recreated
		return o.approved || isRepaired || o.StartedAt.Before(d.status.ResumedAt)
	}
	if !o.approved {
		return false
	}
	return o.State == xr.DeletionAwaitsPrune || !isWhileSettling(move, o.StartedAt.Time)
}

// stateOf halts for a hold only after the grace period and the queued reconciles, because a pipeline may omit a
// resource briefly. A fix has until the end of its settling to desire a resource again.
func (d *decision) stateOf(m *member, o observed) string {
	switch {
	case o.approved:
		return v1alpha1.DeletionApproved
	case o.State == xr.DeletionPending, o.earlier && m.move.SettledAt == nil:
		return v1alpha1.DeletionUnapproved
	case o.State == xr.DeletionDone, d.isOver(m, o.DueAt.Time):
		return v1alpha1.DeletionHalts
	}
	return v1alpha1.DeletionUnapproved
}

// worseConsumer returns the awaited consumer if it is less healthy than the member itself, or nil.
func (m *member) worseConsumer() *Consumer {
	c := m.awaited
	if c == nil || m.Health == Failing {
		return nil
	}
	if c.Health == Failing || !m.Unhealthy {
		return c
	}
	return nil
}

// verdict returns the health of the member together with the consumers in its trial.
func (m *member) verdict() Health {
	switch c := m.worseConsumer(); {
	case c == nil:
		return m.Health
	case c.Health == Failing:
		return Failing
	}
	return Pending
}

// passes reports whether the trial has ended. It fails a move whose XR or consumer is not healthy in time.
func (d *decision) passes(m *member) bool {
	move := m.move
	d.recordFailure(m)
	settled := d.recordSettling(m)
	switch {
	case move.FailingSince != nil:
		end := move.FailingSince.Add(d.settlingTime())
		m.await(m.describeHealth("recover"), end)
		if move.Failure == "" && d.isOver(m, end) {
			fail(move, v1alpha1.ReasonUnhealthy, m.worseConsumer() == nil)
		}
	case m.Health != Healthy:
		d.awaitInTime(m, m.describeHealth("become healthy"))
	case len(m.deletions) > 0:
		d.awaitDeletion(m)
	case move.SettledAt == nil:
		m.await("XR "+m.Key()+" to stay healthy for the settling time", settled)
	case m.awaited != nil:
		d.awaitInTime(m, m.describeHealth("become healthy"))
	default:
		d.status.ConsumersPassed = d.status.ConsumersPassed || slices.ContainsFunc(m.consumers, func(c Consumer) bool { return !c.Unhealthy })
		return true
	}
	return false
}

func (d *decision) recordFailure(m *member) {
	move := m.move
	health := m.verdict()
	isRecovering := health == Pending && move.Recovering
	if health == Healthy || isRecovering {
		move.FailingSince = nil
		move.Recovering = false
	}
	if health == Failing && move.FailingSince == nil {
		move.FailingSince = d.timestamp()
		move.Suspect = true
		if move.Failure == "" {
			d.status.SoakStartedAt = nil
		}
	}
}

// recordSettling returns when the settling time ends. Only the member's own health and a restart start it again.
func (d *decision) recordSettling(m *member) time.Time {
	move := m.move
	if m.Unhealthy || m.HealthLostAt.After(timeOf(move.HealthySince)) {
		move.HealthySince = nil
		move.SettledAt = nil
	}
	if m.Health != Healthy {
		return time.Time{}
	}
	move.HealthySince = cmp.Or(move.HealthySince, d.timestamp())
	end := latest(move.HealthySince.Time, d.Since).Add(d.settlingTime())
	if move.SettledAt == nil && d.isOver(m, end) {
		move.SettledAt = d.timestamp()
	}
	return end
}

// isOver reports whether the time has come, and the XRs of the trial have reacted to the changes until now.
func (d *decision) isOver(m *member, end time.Time) bool {
	if !d.hasElapsed(end, 0) {
		return false
	}
	isBusy := m.Busy || slices.ContainsFunc(m.consumers, func(c Consumer) bool { return c.Busy })
	if !isBusy || d.hasElapsed(latest(end, d.Since), maxBusyDelay) {
		return true
	}
	d.poll()
	return false
}

// awaitDeletion starts the progress deadline when the deletion is overdue, unless that halts the rollout anyway.
func (d *decision) awaitDeletion(m *member) {
	o := m.deletions[0]
	what := fmt.Sprintf("the deletion of resource %q in XR %s", o.ResourceName, o.in.Key())
	if o.earlier && !o.approved {
		what = fmt.Sprintf("XR %s to desire resource %q again", o.in.Key(), o.ResourceName)
	}
	if d.hasElapsed(o.DueAt.Time, 0) && d.stateOf(m, o) != v1alpha1.DeletionHalts {
		d.awaitInTime(m, what)
		return
	}
	m.move.WaitingSince = nil
	m.await(what, o.DueAt.Time)
}

// awaitInTime fails the move once its progress deadline has passed.
func (d *decision) awaitInTime(m *member, what string) {
	move := m.move
	move.WaitingSince = cmp.Or(move.WaitingSince, d.timestamp())
	end := d.deadline(latest(move.WaitingSince.Time, timeOf(move.HealthySince), timeOf(move.SettledAt)))
	m.await(what, end)
	if move.Failure == "" && d.hasElapsed(end, 0) {
		isUnhealthyItself := m.Health != Healthy && m.worseConsumer() == nil
		fail(move, v1alpha1.ReasonDeadlineExceeded, m.isSwitching() || isUnhealthyItself)
	}
}

func (t *trial) await(what string, until time.Time) {
	t.wait = v1alpha1.RolloutWait{For: textlimit.Truncate(what, maxCause), Until: new(metav1.NewTime(until).Rfc3339Copy())}
}

func (m *member) describeHealth(verb string) string {
	subject := "XR " + m.Key()
	cause := m.Cause
	if c := m.worseConsumer(); c != nil {
		subject = fmt.Sprintf("%s %s, a consumer of XR %s,", c.XR.Kind, c.XR.Key(), m.Key())
		cause = c.Cause
	}
	return strings.TrimSuffix(fmt.Sprintf("%s to %s: %s", subject, verb, cause), ": ")
}

func (d *decision) settlingTime() time.Duration {
	return ptr.Deref(d.spec.SettlingTime, metav1.Duration{}).Duration
}
