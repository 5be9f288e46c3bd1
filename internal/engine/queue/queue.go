// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/priority"
)

// Config configures a Queue. Workers and Describe are required.
type Config struct {
	// Name labels the workqueue_* metrics.
	Name    string
	Workers int
	// Describe looks an XR up in a cache. The Queue calls it under its lock, so it must not block.
	Describe func(types.NamespacedName) Object
	// Backoff determines the delay after a failed reconcile.
	Backoff workqueue.TypedRateLimiter[reconcile.Request]
	// HasPredecessor delays the first turns until the writes of an earlier controller have ended.
	HasPredecessor bool
}

// An Object has the properties of an XR that decide where it waits.
type Object struct {
	// Tenant is the namespace whose share of the workers the XR uses. An empty one has no limit.
	Tenant string
	// Large is true if the XR takes much memory, and Unreadable if it is too large to be decoded.
	Large, Unreadable bool
}

// A Queue is the work queue of one controller. It is safe for concurrent use.
type Queue struct {
	backoff   workqueue.TypedRateLimiter[reconcile.Request]
	firstTurn time.Time

	mu sync.Mutex // guards the fields below, and all items and gates
	// startable wakes one idle worker. A worker that starts an XR wakes the next.
	startable *sync.Cond
	// items has the XRs that have a request or are running.
	items    map[types.NamespacedName]*item
	main     line
	gates    map[any]*gate // by Turn or largeGroup
	workers  pool
	metrics  metrics
	describe func(types.NamespacedName) Object
	shutDown bool
}

// An item is the state of one XR.
type item struct {
	key types.NamespacedName
	// next is the XR's next reconcile, and running its current one. Either may be nil.
	next    *request
	running *run
	// followUntil is that of the XR's last Decision.
	followUntil time.Time
	// deleted is true if the XR's deletion is among the events of next.
	deleted bool

	// Unless it is running, an item waits for its timer or in a line. In a line, the timer is that of
	// the deadline.
	timer   *time.Timer
	line    *line
	tickets []*ticket
	// parkedAt is the gate that can end the wait for the timer, or nil.
	parkedAt *gate
	// tenant is set when the item joins a line, and is constant until its reconcile ends.
	tenant string
}

// A request merges the reasons for one reconcile.
type request struct {
	// These fields are those of a Decision. The item can be parked only before latestDue.
	due, latestDue time.Time
	priority       priority.Level
	fanOut         int
	first          bool
	// turn is the turn without which the reconcile does not start, or nil.
	turn *Turn
	// imminent is true if at most a burst delays the reconcile.
	imminent bool
	// deadline is when a bulk timer or a retry expires, or zero. A periodic request then becomes bulk work.
	deadline time.Time
	// firstStart is zero until a reconcile has started for the request.
	firstStart time.Time
}

// A run is a reconcile in progress.
type run struct {
	request

	started time.Time
	// followUntil is that of the item when the reconcile started.
	followUntil time.Time
	// gate is nil if the XR came from the main line.
	gate *gate
}

// New returns an empty Queue. It starts no goroutine.
func New(c Config) *Queue {
	q := &Queue{
		describe: c.Describe,
		backoff:  cmp.Or(c.Backoff, workqueue.DefaultTypedItemBasedRateLimiter[reconcile.Request]()),
		items:    map[types.NamespacedName]*item{},
		gates:    map[any]*gate{},
		workers:  pool{size: c.Workers},
		metrics:  newMetrics(c.Name),
	}
	q.startable = sync.NewCond(&q.mu)
	if c.HasPredecessor {
		q.firstTurn = time.Now().Add(abandonedWriteDelay)
	}
	return q
}

// Notify requests a reconcile of the XR for an event. If the XR is running, it runs again afterwards.
func (q *Queue) Notify(key types.NamespacedName, e Event) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shutDown {
		return
	}
	it := q.itemLocked(key)
	e.Echo = e.Writer != nil && e.Writer.queue == q && e.Writer.key == key
	d := Schedule(e, time.Now(), it.followUntil)
	it.followUntil = d.FollowUntil
	if e.Change == XRDeleted {
		it.deleted = true
		if it.awaitsTurn() { // A teardown usually needs no turn.
			q.withdrawLocked(it)
			it.next = nil
		}
	}
	q.addLocked(it, request{
		due: d.Due, latestDue: d.LatestDue, priority: d.Priority, fanOut: d.FanOut, first: d.First, imminent: e.throttleDelay() <= 0,
	})
}

func (q *Queue) itemLocked(key types.NamespacedName) *item {
	if q.items[key] == nil {
		q.items[key] = &item{key: key}
	}
	return q.items[key]
}

// addLocked merges a request into the item's next one.
func (q *Queue) addLocked(it *item, r request) {
	if earlier := it.next; earlier != nil {
		due := earlier.due
		if earlier.priority == priority.Periodic && r.priority > priority.Periodic && it.line != nil {
			due = time.Now() // A change does not inherit the age of a late renewal.
		}
		r.priority = max(r.priority, earlier.priority)
		r.fanOut = smallestFanOut(r.fanOut, earlier.fanOut)
		r.turn = cmp.Or(r.turn, earlier.turn)
		r.imminent = r.imminent || earlier.imminent
		r.first = r.first || earlier.first
		r.due = earliest(r.due, due)
		r.deadline = earliest(r.deadline, earlier.deadline)
		r.firstStart = earliest(r.firstStart, earlier.firstStart)
		r.latestDue = earliest(r.latestDue, earlier.latestDue)
		if it.parkedAt != nil { // Its routine event was due already. It may be parked again.
			r.due = earliest(r.due, time.Now())
		}
		sameQueue := r.priority == earlier.priority && r.first == earlier.first && slices.Equal(r.fanOuts(), earlier.fanOuts())
		sameTimers := r.due.Equal(earlier.due) && r.deadline.Equal(earlier.deadline)
		if sameQueue && sameTimers {
			*earlier = r // The item keeps its place.
			return
		}
	}
	q.withdrawLocked(it)
	it.next = &r
	if it.running == nil {
		q.placeLocked(it)
	}
}

// earliest ignores a zero time.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// placeLocked makes an item wait for its due time, and then in its line.
func (q *Queue) placeLocked(it *item) {
	next := it.next
	if time.Now().Before(next.due) {
		q.placeAtLocked(it, next.due)
		return
	}
	it.stopWaiting()
	switch {
	case next.deadline.IsZero(), next.priority == priority.Urgent:
	case !next.isPastDeadline():
		q.placeAtLocked(it, next.deadline)
	case next.priority == priority.Periodic:
		next.priority = priority.Bulk
		next.due = next.deadline
	}
	it.tenant = q.describe(it.key).Tenant
	if next.turn != nil {
		q.turnGateLocked(*next.turn).push(it)
	} else {
		q.main.push(it)
	}
	q.metrics.adds.Inc()
	q.metrics.depth.Inc(int(next.priority))
	q.startable.Signal()
}

// placeAtLocked places the item again at a later time, unless its request has changed by then.
func (q *Queue) placeAtLocked(it *item, at time.Time) {
	next := it.next
	it.timer = time.AfterFunc(time.Until(at), func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		if it.next == next { // Stopping a timer can come too late.
			q.withdrawLocked(it)
			q.placeLocked(it)
		}
	})
}

// withdrawLocked undoes placeLocked. The caller must then replace it.next, or place the item again.
func (q *Queue) withdrawLocked(it *item) {
	it.stopWaiting()
	if it.line != nil {
		it.line.remove(it)
		q.metrics.depth.Dec(int(it.next.priority))
	}
}

// stopWaiting ends the item's wait for its due time or its deadline.
func (it *item) stopWaiting() {
	if it.timer != nil {
		it.timer.Stop()
		it.timer = nil
	}
	if it.parkedAt != nil {
		it.parkedAt.parked.Delete(it)
		it.parkedAt = nil
	}
}

// popLocked removes and returns the next item that may start, or nil. Those at gates go first,
// because they have already waited in the main line.
func (q *Queue) popLocked() (*item, *gate) {
	for {
		if it, g := q.popGatedLocked(); it != nil {
			return it, g
		}
		it := q.main.pop(&q.workers)
		if it == nil {
			return nil, nil
		}
		if turn := q.turnInUseLocked(it); turn != nil {
			q.parkLocked(it, turn)
			continue
		}
		object := q.describe(it.key)
		if !object.Large {
			return it, nil
		}
		q.largeGateLocked(object).push(it)
	}
}

// GetWithPriority blocks until an XR may start. The caller must pass it to Done.
//
// controller-runtime uses retryPriority for a requeue whose result names no priority.
func (q *Queue) GetWithPriority() (_ reconcile.Request, retryPriority int, shutDown bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for !q.shutDown {
		it, g := q.popLocked()
		if it == nil {
			q.startable.Wait()
			continue
		}
		it.running = &run{request: *it.next, started: time.Now(), followUntil: it.followUntil, gate: g}
		it.running.firstStart = earliest(it.running.firstStart, it.running.started)
		it.stopWaiting()
		it.next = nil
		it.deleted = false
		if g != nil {
			g.used++
		}
		q.workers.count(it.tenant, it.running.priority, 1)
		q.recordStartLocked(it.running)
		q.startable.Signal()
		return reconcile.Request{NamespacedName: it.key}, int(max(it.running.priority, priority.Bulk)), false
	}
	return reconcile.Request{}, 0, true
}

// Done ends the XR's running reconcile.
func (q *Queue) Done(req reconcile.Request) {
	q.withRunning(req.NamespacedName, func(it *item) {
		if g := it.running.gate; g != nil {
			g.used--
		}
		q.workers.count(it.tenant, it.running.priority, -1)
		q.recordEndLocked(it.running)
		it.running = nil
		if it.next == nil || q.shutDown {
			delete(q.items, it.key)
		} else {
			q.placeLocked(it)
		}
		q.startable.Signal()
	})
}

// ShutDown drops all requests, and wakes all workers.
func (q *Queue) ShutDown() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.shutDown = true
	// Timers and Writers refer to the Queue for a while, and must not keep its controller in memory.
	q.describe = func(types.NamespacedName) Object { return Object{} }
	for _, it := range q.items {
		q.withdrawLocked(it)
		it.next = nil
	}
	q.startable.Broadcast()
}

// withRunning calls f under the lock, if the XR is running.
func (q *Queue) withRunning(key types.NamespacedName, f func(*item)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if it, ok := q.items[key]; ok && it.running != nil {
		f(it)
	}
}

// Due returns when the XR's running reconcile became due.
func (q *Queue) Due(key types.NamespacedName) (due time.Time) {
	q.withRunning(key, func(it *item) { due = it.running.due })
	return due
}

// Waits returns how long each XR that is queued or running has been due. It takes linear time.
func (q *Queue) Waits() map[types.NamespacedName]time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	waits := map[types.NamespacedName]time.Duration{}
	for key, it := range q.items {
		switch {
		case it.running != nil:
			waits[key] = now.Sub(it.running.due)
		case it.line != nil:
			waits[key] = now.Sub(it.next.due)
		}
	}
	return waits
}

// MarkReady stops following the changes that users made before the XR's running reconcile started.
func (q *Queue) MarkReady(key types.NamespacedName) {
	q.withRunning(key, func(it *item) {
		if it.followUntil.Equal(it.running.followUntil) {
			it.followUntil = time.Time{}
		}
	})
}

// Postpone repeats the XR's running reconcile at its next event, or else after the delay. The XR
// keeps its priority, its fan-out and its deadline, and needs the same turn again. A routine event
// cannot delay it further.
func (q *Queue) Postpone(key types.NamespacedName, delay time.Duration) {
	q.withRunning(key, func(it *item) {
		again := it.running.request
		again.due = time.Now().Add(delay)
		if again.priority == priority.Periodic { // Other requests can have a deadline that they have met.
			again.due = earliest(again.due, again.deadline)
		}
		again.imminent = false
		q.repeatLocked(it, again)
	})
}

// FollowUp requests a bulk reconcile after the delay, in place of an event for a write of the XR's running
// reconcile. Like that event, it belongs to the reconcile's fan-out. An earlier reconcile replaces it.
func (q *Queue) FollowUp(key types.NamespacedName, delay time.Duration) {
	q.withRunning(key, func(it *item) {
		due := time.Now().Add(delay)
		q.addLocked(it, request{due: due, latestDue: due, priority: priority.Bulk, fanOut: it.running.fanOut})
	})
}

func (q *Queue) repeatLocked(it *item, r request) {
	if it.deleted {
		r.turn = nil // See Notify.
	}
	q.addLocked(it, r)
}

// Unfinished counts the XRs that are due, in a burst or running, by tenant. It omits those that wait
// for other timers, such as retries and throttled events. It takes linear time.
func (q *Queue) Unfinished() map[string]int {
	q.mu.Lock()
	defer q.mu.Unlock()
	byTenant := map[string]int{}
	for _, it := range q.items {
		switch {
		case it.line != nil, it.running != nil:
			byTenant[it.tenant]++
		case it.next != nil && it.next.imminent:
			byTenant[q.describe(it.key).Tenant]++
		}
	}
	return byTenant
}
