// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package outage

import (
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"
)

// jumpingClock is an adjustable wall clock. Adjustments do not affect timers.
type jumpingClock struct {
	clock.RealClock

	ahead atomic.Int64 // nanoseconds
}

// jump moves the clock by d, which may be negative.
func (c *jumpingClock) jump(d time.Duration) { c.ahead.Add(int64(d)) }

// Now implements clock.PassiveClock.
func (c *jumpingClock) Now() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }

// Since implements clock.PassiveClock.
func (c *jumpingClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }
