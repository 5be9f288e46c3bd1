// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// The queue holds an XR once, with the earliest time and the highest priority requested for it.
const (
	// priorityHigh is for changes that affect few XRs.
	priorityHigh = 0
	// PriorityLow is for bulk work: the initial list, large fan-outs, changes that are not
	// Urgent, retries and timers. They share one level so that none can starve another.
	PriorityLow = -100
)

// maxHighPriorityFanOut is the most XRs that one event enqueues at high priority.
const maxHighPriorityFanOut = 16

func fanOutPriority(fanOut int) int {
	if fanOut > maxHighPriorityFanOut {
		return PriorityLow
	}
	return priorityHigh
}

// enqueueFor enqueues XRs because of an event. Throttled XRs are delayed.
func (c *Controller) enqueueFor(cause *Cause, xrs []types.NamespacedName) {
	type schedule struct {
		after    time.Duration
		priority int
	}
	batches := map[schedule][]types.NamespacedName{}
	c.mu.Lock()
	now := c.engine.clock.Now()
	for _, xr := range xrs {
		s := schedule{priority: fanOutPriority(len(xrs))}
		state, ok := c.states[xr]
		c.countEventLocked(state, cause, now)
		if ok {
			change := cause.changeFor(xr)
			state.pending.add(now, c.bursts.delayOf(change), cause.editVersion)
			s.after = max(state.breakerDelay(cause, now), state.minIntervalDelay(cause, now))
			if change != Urgent && !state.isUrgentEdit(cause) {
				s.priority = PriorityLow
			}
		}
		batches[s] = append(batches[s], xr)
	}
	c.mu.Unlock()
	for s, batch := range batches {
		c.addAfter(s.after, s.priority, batch...)
	}
}

// isUrgentEdit reports whether the event changes the XR's spec or metadata, and is not a write of a bulk
// reconcile, which would turn a fan-out into work of high priority. An event can precede the response to
// its write, so promoteUserEdit decides on those that arrive during a bulk reconcile.
func (state *objectState) isUrgentEdit(cause *Cause) bool {
	if cause.editVersion == "" {
		return false
	}
	if !state.bulk {
		return true
	}
	mayBeOwnWrite := state.inProgress || slices.Contains(state.pending.written, cause.editVersion)
	return !mayBeOwnWrite
}

// recordPriority marks a starting reconcile as in progress, and records whether it is bulk work.
func (c *Controller) recordPriority(request reconcile.Request) {
	bulk := c.queue.order.isBulk(request)
	c.mu.Lock()
	defer c.mu.Unlock()
	if state, ok := c.states[request.NamespacedName]; ok {
		state.bulk = bulk
		state.inProgress = true
	}
}

// promoteUserEdit marks the reconcile as ended. It gives the XR's next reconcile high priority if
// another client has edited the XR.
func (c *Controller) promoteUserEdit(xr types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[xr]
	if !ok {
		return
	}
	state.inProgress = false
	if state.pending.hasUserEdit() {
		c.queue.order.promote(reconcile.Request{NamespacedName: xr}, priorityHigh)
	}
}

// IsBulk reports whether the reconcile has low priority, and no change of high priority waits for it
// to end.
func (r *Reconcile) IsBulk() bool {
	c := r.controller
	c.mu.Lock()
	defer c.mu.Unlock()
	if state, ok := c.states[r.key]; ok && state.pending.hasUserEdit() {
		return false
	}
	return c.queue.order.isBulk(reconcile.Request{NamespacedName: r.key})
}

func (c *Controller) add(priority int, xrs ...types.NamespacedName) { c.addAfter(0, priority, xrs...) }

func (c *Controller) addAfter(after time.Duration, priority int, xrs ...types.NamespacedName) {
	select {
	case <-c.queueReady:
	default:
		return // every XR is enqueued once the controller has started
	}
	requests := make([]reconcile.Request, 0, len(xrs))
	for _, xr := range xrs {
		requests = append(requests, reconcile.Request{NamespacedName: xr})
	}
	c.queue.AddWithOpts(priorityqueue.AddOpts{After: after, Priority: &priority}, requests...)
}
