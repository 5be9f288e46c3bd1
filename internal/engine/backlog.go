// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// latencyObjective is the time within which an XR that is due should be reconciled. The alerts and
// the dashboard in config/prometheus select its bucket.
const latencyObjective = 5 * time.Second

// A Backlog describes the XRs that have been due for more than five seconds. Shorter waits are left
// out, because they also occur at rest.
type Backlog struct {
	Waiting     int
	LongestWait time.Duration
}

// Backlog covers the queued XRs, and those whose reconcile of a change has yet to end. It takes
// linear time.
func (c *Controller) Backlog() Backlog {
	waits := c.queue.Waits()
	now := c.engine.clock.Now()
	c.mu.Lock()
	for key, state := range c.states {
		if !state.changeDue.IsZero() {
			waits[key] = max(waits[key], now.Sub(state.changeDue))
		}
	}
	c.mu.Unlock()

	var b Backlog
	for _, wait := range waits {
		if wait > latencyObjective {
			b.Waiting++
			b.LongestWait = max(b.LongestWait, wait)
		}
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
