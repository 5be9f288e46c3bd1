// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"slices"
	"time"
)

// The operator cannot reorder the calls that a function has received. The gate therefore keeps bulk
// calls back while the function is busy, so that a call for a user's change finds few ahead of it.

const (
	// minBulkLimit is the number of concurrent calls that every function is assumed to take.
	minBulkLimit = 2
	// maxSlowdown is the factor by which bulk calls may raise a function's latency.
	maxSlowdown = 2
)

// A capacity estimates how many concurrent calls raise a function's latency by maxSlowdown. A function
// that is short of CPU soon gets slower. One that waits on a network does not, so its limit grows.
//
// It compares averages, because a function's calls differ in cost. If all calls become slower, the
// limit falls to minBulkLimit, where the calls measure the unloaded latency again.
type capacity struct {
	limit int
	// recent is the average latency of all calls, and unloaded of those that ran almost alone.
	recent, unloaded time.Duration
}

// observe records a response, with the number of calls in flight when its call started and ended.
func (c *capacity) observe(latency time.Duration, atStart, atEnd int) {
	latency = max(latency, time.Millisecond) // Smaller differences are noise.
	if c.recent == 0 {
		c.recent = latency
		c.unloaded = latency
	}
	c.recent += (latency - c.recent) / 8
	if max(atStart, atEnd) <= minBulkLimit {
		c.unloaded += (latency - c.unloaded) / 4
	}

	// A saturated function's latency is proportional to the number of calls in flight.
	acceptable := maxSlowdown * c.unloaded
	limitAt := func(measured time.Duration) int { return int(time.Duration(atStart) * acceptable / measured) }
	if c.recent > acceptable {
		c.limit = max(minBulkLimit, limitAt(c.recent))
		return
	}
	// Few calls in flight are no reason to lower the limit, nor is one quick call a reason to raise it.
	c.limit = max(c.limit, limitAt(max(latency, c.recent, c.unloaded)))
}

// A bulkCall is a call that waits for its turn, or has it.
type bulkCall struct {
	origin Origin
	// turn is closed when the call may start.
	turn  chan struct{}
	since time.Time // when it got its turn; guarded by gate.mu
}

// awaitTurn blocks until the function has capacity for a bulk call. It also returns if the function
// stops responding, which tryAcquire handles, and leaves the call half of its time. The caller must
// pass the result to endTurnLocked.
func (g *gate) awaitTurn(ctx context.Context, origin Origin) *bulkCall {
	ctx, cancel := context.WithTimeout(ctx, g.deadline/2)
	defer cancel()
	arrived := time.Now()
	call := &bulkCall{origin: origin, turn: make(chan struct{})}

	g.mu.Lock()
	defer g.mu.Unlock()
	g.bulkWaiting = append(g.bulkWaiting, call)
	g.grantTurnsLocked()
	for call.since.IsZero() {
		silence := min(time.Since(arrived), time.Since(g.lastResponseAt))
		left := g.bulkPatience() - silence
		if left <= 0 || ctx.Err() != nil {
			g.grantLocked(call)
			break
		}
		g.mu.Unlock()
		select {
		case <-call.turn:
		case <-time.After(left):
		case <-ctx.Done():
		}
		g.mu.Lock()
		g.grantTurnsLocked()
	}
	return call
}

// endTurnLocked passes the turn of a call to the next one.
func (g *gate) endTurnLocked(call *bulkCall) {
	g.bulkRunning = slices.DeleteFunc(g.bulkRunning, func(c *bulkCall) bool { return c == call })
	g.grantTurnsLocked()
}

// bulkPatience is the time after which a call may hang, and no longer keeps bulk calls back.
func (g *gate) bulkPatience() time.Duration {
	return max(minOverdueAfter, 2*g.capacity.recent)
}

func (g *gate) grantTurnsLocked() {
	g.bulkRunning = slices.DeleteFunc(g.bulkRunning, func(c *bulkCall) bool {
		return time.Since(c.since) >= g.bulkPatience()
	})
	for call := g.nextTurnLocked(); call != nil; call = g.nextTurnLocked() {
		g.grantLocked(call)
	}
}

// nextTurnLocked returns a waiting call that may start, or nil.
func (g *gate) nextTurnLocked() *bulkCall {
	for _, call := range g.bulkWaiting {
		// The calls of a very slow function must not occupy workers by waiting; see slowLimit.
		if !call.origin.isBulk() || g.capacity.unloaded > slowLatency {
			return call
		}
	}
	if len(g.bulkWaiting) == 0 || len(g.bulkRunning) >= g.bulkLimitLocked() {
		return nil
	}
	for _, call := range g.bulkWaiting {
		sameTenant := func(c *bulkCall) bool { return c.origin.Tenant == call.origin.Tenant }
		if !slices.ContainsFunc(g.bulkRunning, sameTenant) {
			return call
		}
	}
	return g.bulkWaiting[0]
}

// bulkLimitLocked returns the capacity that other calls leave. It is at least one, so that bulk work
// finishes while users keep editing.
func (g *gate) bulkLimitLocked() int {
	limit := g.capacity.limit
	for _, p := range g.inFlight {
		if p.bulk == nil && time.Since(p.startTime) < g.bulkPatience() {
			limit--
		}
	}
	return max(1, limit)
}

func (g *gate) grantLocked(call *bulkCall) {
	g.bulkWaiting = slices.DeleteFunc(g.bulkWaiting, func(c *bulkCall) bool { return c == call })
	g.bulkRunning = append(g.bulkRunning, call)
	call.since = time.Now()
	close(call.turn)
}
