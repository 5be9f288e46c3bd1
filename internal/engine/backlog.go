// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// latencyObjective is the time within which an XR that is due should be reconciled. The alerts and
// the dashboard in config/prometheus select its bucket.
const latencyObjective = 5 * time.Second

// timerTolerance replaces latencyObjective for an XR that no change has made due. Responses expire in
// batches, so shorter waits also occur at rest.
const timerTolerance = time.Minute

// A Backlog describes the XRs whose reconcile is overdue, whether it is queued or running.
type Backlog struct {
	Waiting     int
	LongestWait time.Duration
}

// Backlog takes linear time.
func (c *Controller) Backlog() Backlog {
	overdue := c.queue.Waits()
	maps.DeleteFunc(overdue, func(xr types.NamespacedName, wait time.Duration) bool {
		if c.causes.peek(xr) == nil {
			return wait <= timerTolerance
		}
		return wait <= latencyObjective
	})
	now := c.engine.clock.Now()
	c.mu.Lock()
	for xr, state := range c.states {
		if wait := now.Sub(state.changeDue); !state.changeDue.IsZero() && wait > latencyObjective {
			overdue[xr] = max(overdue[xr], wait)
		}
	}
	c.mu.Unlock()

	b := Backlog{Waiting: len(overdue)}
	for _, wait := range overdue {
		b.LongestWait = max(b.LongestWait, wait)
	}
	return b
}

// startWait records and returns when the change behind the XR's running reconcile first became due.
func (c *Controller) startWait(xr types.NamespacedName, cause *Cause) time.Time {
	due := c.queue.Due(xr)
	if due.Before(cause.at) { // A timer made the XR due before the event.
		due = cause.at
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[xr]
	if !ok {
		return due
	}
	state.changeDue = cmp.Or(state.changeDue, due)
	return state.changeDue
}
