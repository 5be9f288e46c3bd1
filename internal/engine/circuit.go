// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/breaker"
)

// A Circuit is the state of an XR's circuit breaker, which throttles update loops.
type Circuit struct {
	// Open is true while the XR is throttled.
	Open bool
	// Loop describes the update loop. It does not change while the circuit is open.
	breaker.Loop
	// Wait is the delay of another reconcile with the same cause.
	Wait time.Duration
}

// Circuit returns the XR's circuit state as of the start of its last reconcile.
func (r *Reconcile) Circuit() Circuit {
	c := r.controller
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[r.key]
	if !ok || !state.isOpen() {
		return Circuit{}
	}
	loop, _ := state.breaker.Open()
	return Circuit{Open: true, Loop: loop, Wait: state.breakerDelay(r.cause, c.engine.clock.Now())}
}

// ThrottleDelay returns how long an ordinary event would currently be delayed by the XR's circuit
// breaker or by a WatchPolicy's minimum interval.
func (r *Reconcile) ThrottleDelay() time.Duration {
	c := r.controller
	now := c.engine.clock.Now()
	policies := c.engine.watches.Policies()
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[r.key]
	if !ok {
		return 0
	}
	var delay time.Duration
	if state.breaker != nil {
		delay = state.breaker.Wait(now)
	}
	for kind, last := range state.lastTriggeredByKind {
		delay = max(delay, policies.Of(kind.GroupKind()).MinInterval-now.Sub(last))
	}
	return delay
}

func writtenObject(w dependency.Write) breaker.Object {
	return breaker.Object{Kind: w.GVK, Name: types.NamespacedName{Namespace: w.Namespace, Name: w.Name}}
}

// recordWrites charges a finished reconcile's writes, including those to the XR, to the circuit
// breaker. If the circuit is open, it requeues the XR for when it can close, to update its status.
func (c *Controller) recordWrites(xr types.NamespacedName, cause *Cause, writes []dependency.Write) {
	now := c.engine.clock.Now()
	c.mu.Lock()
	state, ok := c.states[xr]
	if !ok {
		c.mu.Unlock()
		return
	}
	if cause.isChargeable() && len(writes) > 0 {
		c.chargeLocked(state, cause, writes, now)
	}
	if !state.isOpen() {
		c.mu.Unlock()
		return
	}
	closes := state.breaker.ClosesAt()
	c.mu.Unlock()
	c.queue.AddAfter(reconcile.Request{NamespacedName: xr}, max(time.Millisecond, closes.Sub(now)))
}

func (c *Controller) chargeLocked(state *objectState, cause *Cause, writes []dependency.Write, now time.Time) {
	if state.breaker == nil {
		state.breaker = breaker.New(c.engine.breaker)
	}
	charge := breaker.Charge{Cause: breaker.Object{Kind: cause.Kind, Name: cause.Object}, Dependencies: state.dependencies}
	drifted := slices.IndexFunc(writes, func(w dependency.Write) bool { return w.DriftCorrected })
	if drifted >= 0 {
		charge.Cause = writtenObject(writes[drifted]) // report the contested object, not the trigger
	}
	for _, w := range writes {
		charge.Written = append(charge.Written, writtenObject(w))
	}
	charge.Rewrote = slices.Contains(charge.Written, charge.Cause)
	charge.Reverted = drifted >= 0
	charge.Unstable = charge.Rewrote && !charge.Reverted
	opened := state.breaker.Charge(now, charge)
	if opened {
		c.metrics.circuitOpens.Inc()
		c.countOpenLocked(1)
	}
}

// startBreakerLocked notifies the circuit breaker that a reconcile is starting.
func (c *Controller) startBreakerLocked(state *objectState, now time.Time) {
	if state.breaker != nil && state.breaker.Start(now) {
		c.metrics.circuitCloses.Inc()
		c.countOpenLocked(-1)
	}
}

// countEventLocked counts the circuit breaker's decision on an event. state is nil for an XR that
// has not been reconciled.
func (c *Controller) countEventLocked(state *objectState, cause *Cause, now time.Time) {
	switch {
	case state == nil || !state.isOpen():
		c.metrics.allowed.Inc()
	case state.breakerDelay(cause, now) > 0:
		c.metrics.delayed.Inc()
	default:
		c.metrics.halfOpenAllowed.Inc()
	}
}

// countOpenLocked adjusts the number of open circuits.
func (c *Controller) countOpenLocked(delta int) {
	c.openCircuits += delta
	c.metrics.circuitsOpen.Set(float64(c.openCircuits))
}

func (state *objectState) isOpen() bool {
	if state.breaker == nil {
		return false
	}
	_, open := state.breaker.Open()
	return open
}

// breakerDelay returns how long the circuit breaker delays a reconcile for the cause, which may be nil.
func (state *objectState) breakerDelay(cause *Cause, now time.Time) time.Duration {
	switch {
	case state.breaker == nil:
		return 0
	case cause == nil:
		return state.breaker.Wait(now)
	case cause.exempt:
		return 0
	case !state.staleSince.IsZero():
		return 0 // A reconcile that has already passed the breaker is waiting for the event of the XR's last write.
	case cause.editsSpec, !state.breaker.IsLooping(breaker.Object{Kind: cause.Kind, Name: cause.Object}):
		return state.breaker.ShortWait(now)
	}
	return state.breaker.Wait(now)
}
