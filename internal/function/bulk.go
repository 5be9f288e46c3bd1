// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
)

// The operator cannot reorder the calls that a function has received. The gate therefore keeps bulk
// calls back while the function is busy, so that a call for a user's change finds few ahead of it.

const (
	// minBulkLimit is the number of concurrent calls that every function is assumed to take.
	minBulkLimit = 2
	// maxSlowdown is the factor by which bulk calls may raise a function's latency.
	maxSlowdown = 2
	// roundsAtLimit is the interval between two measurements of the unloaded latency. A round has as
	// many calls as the limit.
	roundsAtLimit = 12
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
	// atLimit counts the calls that reached the limit since unloaded was measured.
	atLimit int
}

// isMeasuring reports whether only minBulkLimit calls should run, for up to two rounds. At the limit,
// a saturated function looks like one whose calls have become slower by maxSlowdown.
func (c *capacity) isMeasuring() bool { return c.atLimit >= roundsAtLimit*c.limit }

// observe records a response, with the number of calls in flight when its call started and ended.
// userIsWaiting is true if a call that is not bulk seems to be queued in the function.
func (c *capacity) observe(latency time.Duration, atStart, atEnd int, userIsWaiting bool) {
	latency = max(latency, time.Millisecond) // Smaller differences are noise.
	if c.recent == 0 {
		c.recent = latency
		c.unloaded = latency
	}
	bounded := min(latency, 8*c.recent) // One outlier must not lower the limit.
	c.recent += (bounded - c.recent) / 8
	if atStart >= c.limit || c.isMeasuring() {
		c.atLimit = (c.atLimit + 1) % ((roundsAtLimit + 2) * c.limit)
	}
	if max(atStart, atEnd) <= minBulkLimit {
		c.unloaded += (latency - c.unloaded) / 4
		c.atLimit = 0
	}

	// A saturated function's latency is proportional to the number of calls in flight.
	acceptable := maxSlowdown * c.unloaded
	limitAt := func(measured time.Duration) int { return int(time.Duration(atStart) * acceptable / measured) }
	next := c.limit
	switch {
	case c.recent > acceptable:
		next = limitAt(c.recent)
	case limitAt(max(latency, c.recent, c.unloaded)) > c.limit:
		// One step for each response still doubles the limit in a round. A larger step would
		// overshoot, because a call can be quick by overtaking others.
		next++
	}
	if userIsWaiting {
		// No bulk call replaces the one that has ended, so the function's queue drains.
		next = min(next, c.limit-1)
	}
	c.limit = max(minBulkLimit, next)
}

// A bulkCall is a call that waits for its turn, or has it.
type bulkCall struct {
	origin Origin
	// turn is closed when the call may start.
	turn  chan struct{}
	since time.Time // when it got its turn; guarded by gate.mu
}

// awaitTurn blocks until the function has capacity for a bulk call. It also returns if the function
// stops responding, which tryAcquire handles, and before the call could time out. The caller must
// pass the result to endTurnLocked.
func (g *gate) awaitTurn(ctx context.Context, origin Origin) *bulkCall {
	arrived := time.Now()
	call := &bulkCall{origin: origin, turn: make(chan struct{})}

	g.mu.Lock()
	defer g.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, g.deadline/2-g.capacity.recent)
	defer cancel()
	g.bulkWaiting = append(g.bulkWaiting, call)
	g.grantTurnsLocked()
	for call.since.IsZero() {
		silence := min(time.Since(arrived), time.Since(g.lastResponseAt))
		left := g.turnTimeout() - silence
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

// turnTimeout is the time after which a call may hang, and no longer keeps bulk calls back.
func (g *gate) turnTimeout() time.Duration {
	return max(minOverdueAfter, 2*g.capacity.recent)
}

func (g *gate) grantTurnsLocked() {
	g.bulkRunning = slices.DeleteFunc(g.bulkRunning, func(c *bulkCall) bool {
		return time.Since(c.since) >= g.turnTimeout()
	})
	for call := g.nextTurnLocked(); call != nil; call = g.nextTurnLocked() {
		g.grantLocked(call)
	}
}

// nextTurnLocked returns a waiting call that may start, or nil.
func (g *gate) nextTurnLocked() *bulkCall {
	if len(g.bulkWaiting) == 0 {
		return nil
	}
	// Waiting for a very slow or hung function would occupy workers. tryAcquire rejects such calls.
	if g.capacity.unloaded > slowLatency || len(g.inFlight)-g.concurrencyLocked() >= g.limit {
		return g.bulkWaiting[0]
	}

	limit := g.bulkLimitLocked()
	tenants := sets.New[string]()
	for _, call := range g.bulkRunning {
		tenants.Insert(call.origin.Tenant)
	}
	// For a tenant without a turn, each other tenant counts once, so that none can take all turns.
	fitsAnotherTenant := tenants.Len() < max(limit, minBulkLimit)
	for _, call := range g.bulkWaiting {
		if !call.origin.isBulk() {
			return call
		}
		if fitsAnotherTenant && !tenants.Has(call.origin.Tenant) {
			return call
		}
	}
	if len(g.bulkRunning) < limit {
		return g.bulkWaiting[0]
	}
	return nil
}

// concurrencyLocked returns the number of calls in flight that are not overdue.
func (g *gate) concurrencyLocked() int {
	now := time.Now()
	overdueAfter := g.overdueAfter(now)
	for i, p := range g.inFlight {
		if now.Sub(p.startTime) < overdueAfter {
			return len(g.inFlight) - i
		}
	}
	return 0
}

// isUserWaitingLocked reports whether a call that is not bulk seems to be queued in the function: it is
// late, and the call that has ended did not overtake it.
func (g *gate) isUserWaitingLocked(ended *permit) bool {
	return slices.ContainsFunc(g.inFlight, func(p *permit) bool {
		isLate := time.Since(p.startTime) > g.capacity.unloaded
		return p.bulk == nil && isLate && p.number >= ended.number
	})
}

// bulkLimitLocked returns the capacity that other calls leave. It is at least one, so that bulk work
// finishes while users keep editing.
func (g *gate) bulkLimitLocked() int {
	limit := g.capacity.limit
	if g.capacity.isMeasuring() {
		limit = minBulkLimit
	}
	for _, p := range g.inFlight {
		if p.bulk == nil && time.Since(p.startTime) < g.turnTimeout() {
			limit -= maxSlowdown // The limit has this many calls for each that the function serves at once.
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
