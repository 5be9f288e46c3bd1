// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"math"

	"golang.org/x/sync/semaphore"
)

// Drain is like Stop, but lets the running reconciles finish until ctx ends. Stop cancels their
// requests, which the API server may still execute afterwards.
func (e *Engine) Drain(ctx context.Context, id ID) {
	if c, running := e.Controller(id); running {
		// While this waits, and once it has succeeded, no reconcile can start.
		if err := c.inFlight.Acquire(ctx, math.MaxInt64); err != nil {
			c.log.Info("Canceling the reconciles that did not finish in time")
		}
		e.Stop(id)
	}
}

func newInFlight() *semaphore.Weighted { return semaphore.NewWeighted(math.MaxInt64) }
