// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// minOverdueAfter is the time after which a call to a fast function is overdue.
	minOverdueAfter = time.Second
	// maxWait limits the wait for a permit, which occupies a worker as much as a call does.
	maxWait = 10 * time.Second
	// slowLatency is the latency above which a healthy function is subject to gate.slowLimit.
	slowLatency = 10 * time.Second
)

// A gate is an adaptive concurrency limiter that stops a hung function from blocking all workers,
// and bulk work from delaying a user's change (see bulk.go).
//
// A call is overdue after twice the recent peak latency, within the bounds in overdueAfter. While
// limit calls are overdue, one probe at a time is admitted, a few calls wait briefly for its
// result, and the rest are rejected.
//
// A burst could occupy all workers before any call is overdue. Therefore only limit calls may start
// between two responses. Each response adds one to this allowance, up to three times limit. Excess
// calls wait for the next response, unless the function is known to be slow but healthy.
//
// A healthy function that takes longer than slowLatency would keep the XRs of other functions waiting
// for minutes. Calls in excess of slowLimit are therefore rejected, which frees their workers.
//
// The function may hang only for one tenant's input. Another limit permits are therefore reserved
// for tenants with few calls in flight. A gate per tenant would not protect the workers from a
// function that hangs for all of them.
//
// A fixed semaphore would also throttle a slow but healthy function, and XRs whose calls hang could
// fill it and block every other XR that uses the function.
//
// It is safe for concurrent use.
type gate struct {
	limit     int
	deadline  time.Duration // call timeout
	slowLimit int           // zero means none; set before the first call

	mu              sync.Mutex    // guards the fields below
	inFlight        []*permit     // oldest first
	started         int           // total calls started
	lastResponseSeq int           // value of started at the last response
	credit          int           // burst allowance in addition to limit
	peak            time.Duration // recent peak latency
	peakAt          time.Time     // when peak was measured
	lastErr         *callError    // set if the last call got no response
	probing         bool          // a probe is in flight
	waiting         int           // number of calls blocked in acquire
	changed         chan struct{} // closed, and replaced, when a call ends
	// failures holds the error of each XR whose last call got no response.
	failures map[types.UID]*callError

	capacity       capacity
	lastResponseAt time.Time
	bulkWaiting    []*bulkCall // oldest first
	bulkRunning    []*bulkCall // the calls that have their turn, except those that may hang
}

// reserveShares is the number of tenants that it takes to exhaust the reserved permits.
const reserveShares = 3

// halfLife is the decay period of the peak latency.
const halfLife = time.Minute

// A permit represents one in-flight call.
type permit struct {
	number    int
	startTime time.Time
	origin    Origin
	probe     bool
	reserved  bool
	// concurrency is the number of calls in flight when this one started, including itself.
	concurrency int
	bulk        *bulkCall // nil unless it is a bulk call
}

func newGate(limit int, deadline time.Duration) *gate {
	return &gate{
		limit:    limit,
		deadline: deadline,
		changed:  make(chan struct{}),
		failures: map[types.UID]*callError{},
		capacity: capacity{limit: minBulkLimit},
	}
}

// acquire admits or rejects a call. The caller must release the permit.
func (g *gate) acquire(ctx context.Context) (*permit, *callError) {
	origin := originFrom(ctx)
	if !origin.isBulk() {
		return g.awaitPermit(ctx, origin, nil)
	}
	call := g.awaitTurn(ctx, origin)
	p, rejected := g.awaitPermit(ctx, origin, call)
	if rejected != nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.endTurnLocked(call)
	}
	return p, rejected
}

func (g *gate) awaitPermit(ctx context.Context, origin Origin, bulk *bulkCall) (*permit, *callError) {
	arrived := time.Now()
	for {
		p, changed, wait := g.tryAcquire(origin, bulk, arrived)
		switch {
		case p != nil:
			return p, nil
		case changed == nil:
			return nil, g.rejection(origin)
		}
		timer := time.NewTimer(wait)
		select {
		case <-changed:
		case <-timer.C:
		case <-ctx.Done():
		}
		timer.Stop()
		g.endWait()
		if ctx.Err() != nil {
			return nil, g.rejection(origin)
		}
	}
}

// tryAcquire returns a permit, or a channel and a timeout to wait on, or neither if the call is
// rejected. A caller that receives a channel must call endWait.
func (g *gate) tryAcquire(origin Origin, bulk *bulkCall, arrived time.Time) (p *permit, changed <-chan struct{}, wait time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	p = &permit{origin: origin, startTime: now, concurrency: g.concurrencyLocked() + 1, bulk: bulk}
	if len(g.inFlight) >= g.limit {
		overdueAfter := g.overdueAfter(now)
		age := now.Sub(g.inFlight[g.limit-1].startTime) // limit calls have lasted this long
		left := overdueAfter - age                      // until they are overdue
		mayWait := arrived.Add(min(overdueAfter, maxWait)).Sub(now)
		switch {
		case left > 0 && !g.burstExhausted(now):
			// The function responds in time, so the call gets an ordinary permit.
		case g.mayUseReserve(origin.Tenant):
			p.reserved = true
		case g.isSaturated():
			// The peak may be an outlier, so wait unless the calls in flight are slow too.
			return g.waitLocked(min(minOverdueAfter-age, mayWait))
		case left > 0:
			return g.waitLocked(min(left, mayWait))
		case !g.probing:
			p.probe = true
			g.probing = true
		case g.hasReservedSince(origin.Tenant, now.Add(-overdueAfter)):
			return g.waitLocked(mayWait)
		case g.waiting < max(1, g.limit/2):
			return g.waitLocked(arrived.Add(minOverdueAfter).Sub(now))
		default:
			return nil, nil, 0
		}
	}
	g.started++
	p.number = g.started
	g.inFlight = append(g.inFlight, p)
	return p, nil, 0
}

// mayUseReserve reports whether the tenant is below its share and a reserved permit is available.
func (g *gate) mayUseReserve(tenant string) bool {
	var own, reserved int
	for _, p := range g.inFlight {
		if p.origin.Tenant == tenant {
			own++
		}
		if p.reserved {
			reserved++
		}
	}
	return own < max(1, g.limit/reserveShares) && reserved < g.limit
}

// hasReservedSince reports whether the tenant holds a reserved permit that it acquired after since.
// That call is expected to end soon, so the tenant's other calls wait for it.
func (g *gate) hasReservedSince(tenant string, since time.Time) bool {
	return slices.ContainsFunc(g.inFlight, func(p *permit) bool {
		return p.reserved && p.origin.Tenant == tenant && p.startTime.After(since)
	})
}

func (g *gate) waitLocked(wait time.Duration) (*permit, <-chan struct{}, time.Duration) {
	if wait <= 0 {
		return nil, nil, 0
	}
	g.waiting++
	return nil, g.changed, wait
}

func (g *gate) endWait() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.waiting--
}

func (g *gate) overdueAfter(now time.Time) time.Duration {
	slow := g.expectedLatency(now)
	return min(max(minOverdueAfter, 2*slow), max(g.deadline/2, slow+minOverdueAfter))
}

// expectedLatency returns the decayed peak latency.
func (g *gate) expectedLatency(now time.Time) time.Duration {
	return g.peak >> min(now.Sub(g.peakAt)/halfLife, 62)
}

// isSaturated reports whether a slow function occupies its share of the workers. The peak is not
// decayed, because an idle period does not make a function faster.
func (g *gate) isSaturated() bool {
	return g.slowLimit > 0 && g.peak > slowLatency && len(g.inFlight) >= g.slowLimit
}

// burstExhausted reports whether new calls must wait for a response. Slow but healthy functions are
// exempt until they are saturated.
func (g *gate) burstExhausted(now time.Time) bool {
	if g.isSaturated() {
		return true
	}
	allowance := g.limit + g.credit
	if len(g.inFlight) < allowance {
		return false
	}
	usedSinceLastResponse := g.inFlight[len(g.inFlight)-allowance].number > g.lastResponseSeq
	slowButHealthy := g.expectedLatency(now) >= minOverdueAfter && g.lastErr == nil
	return usedSinceLastResponse && !slowButHealthy
}

// release returns a permit and records the call's result. Only the function's own responses update
// the latency estimate.
func (g *gate) release(p *permit, result *callError) {
	g.mu.Lock()
	defer g.mu.Unlock()
	userIsWaiting := g.isUserWaitingLocked(p)
	i := slices.Index(g.inFlight, p)
	g.inFlight = slices.Delete(g.inFlight, i, i+1)
	if p.probe {
		g.probing = false
	}
	switch {
	case result == nil || result.responded:
		g.lastResponseSeq = g.started
		g.credit = min(g.credit+1, 2*g.limit)
		g.lastErr = nil
		g.lastResponseAt = time.Now()
		if result == nil {
			g.capacity.observe(time.Since(p.startTime), p.concurrency, g.concurrencyLocked()+1, userIsWaiting)
		}
		delete(g.failures, p.origin.XR)
		if len(g.inFlight) == 0 {
			clear(g.failures) // the function has recovered
		}
		if took := time.Since(p.startTime); took >= g.expectedLatency(time.Now()) {
			g.peak = took
			g.peakAt = time.Now()
		}
	case result.code != codes.Canceled:
		g.credit = 0
		g.lastErr = result
		g.failures[p.origin.XR] = result
	}
	// The end of a call that is not bulk starts no bulk call, because its XR's next step may need the
	// capacity.
	if p.bulk != nil {
		g.endTurnLocked(p.bulk)
	}
	close(g.changed)
	g.changed = make(chan struct{})
}

func (g *gate) forget(xr types.UID) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.failures, xr)
}

// rejection returns the error for a call that was not sent. If the XR's own last call failed, it
// repeats that error, so that the XR's status does not alternate between the two.
func (g *gate) rejection(origin Origin) *callError {
	g.mu.Lock()
	defer g.mu.Unlock()
	if last, ok := g.failures[origin.XR]; ok {
		return &callError{code: last.code, cause: last.cause}
	}
	return &callError{
		code:      codes.Unavailable,
		cause:     "the call was not sent, because too many calls for other XRs are waiting for a response",
		throttled: g.lastErr == nil, // until a call fails, the function may only be slow
	}
}
