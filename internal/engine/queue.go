// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// fairQueue is a client-go work queue that dequeues in a fairOrder. Like controller-runtime's
// priority queue, whose order cannot be changed, it holds a request once, with the earliest time
// and the highest priority requested for it.
type fairQueue struct {
	workqueue.TypedInterface[reconcile.Request]
	workqueue.TypedRateLimiter[reconcile.Request]

	order    *fairOrder
	tenantOf func(reconcile.Request) string
	// burstDelay returns how long to keep a request that is due. It is called without a lock.
	burstDelay func(reconcile.Request) time.Duration
	retries    workqueue.CounterMetric

	// mu serializes additions and removals. It is acquired before the locks of the work queue and of order.
	mu      sync.Mutex
	delayed map[reconcile.Request]*delayedRequest // guarded by mu; nil after ShutDown
	// startable wakes an idle worker. The work queue would do so only for a new request, but a promotion
	// or the end of a reconcile can also let one start.
	startable *sync.Cond
}

var _ priorityqueue.PriorityQueue[reconcile.Request] = &fairQueue{}

type delayedRequest struct {
	due      time.Time
	priority int
	timer    *time.Timer
	// inBurst is true if the request was due, and only waits for further changes.
	inBurst bool
}

func newQueue(
	name string, limiter workqueue.TypedRateLimiter[reconcile.Request], workers int,
	tenantOf func(reconcile.Request) string, burstDelay func(reconcile.Request) time.Duration,
) *fairQueue {
	order := newFairOrder(workers)
	config := workqueue.TypedQueueConfig[reconcile.Request]{Name: name, Queue: order, MetricsProvider: queueMetrics()}
	q := &fairQueue{
		TypedInterface:   workqueue.NewTypedWithConfig(config),
		TypedRateLimiter: limiter,
		order:            order,
		tenantOf:         tenantOf,
		burstDelay:       burstDelay,
		retries:          config.MetricsProvider.NewRetriesMetric(name),
		delayed:          map[reconcile.Request]*delayedRequest{},
	}
	q.startable = sync.NewCond(&q.mu)
	return q
}

// queueMetrics returns the provider of controller-runtime's workqueue_* metrics, which it exposes
// only as a default option. client-go's global provider is that of k8s.io/component-base, whose
// registry is not served.
func queueMetrics() workqueue.MetricsProvider {
	var defaults *priorityqueue.Opts[reconcile.Request]
	priorityqueue.New("", func(o *priorityqueue.Opts[reconcile.Request]) { defaults = o }).ShutDown()
	return defaults.MetricProvider
}

// Add implements priorityqueue.PriorityQueue.
func (q *fairQueue) Add(request reconcile.Request) { q.AddAfter(request, 0) }

// AddAfter implements priorityqueue.PriorityQueue.
func (q *fairQueue) AddAfter(request reconcile.Request, after time.Duration) {
	q.AddWithOpts(priorityqueue.AddOpts{After: after}, request)
}

// AddRateLimited implements priorityqueue.PriorityQueue.
func (q *fairQueue) AddRateLimited(request reconcile.Request) { q.AddAfter(request, q.When(request)) }

// AddWithOpts implements priorityqueue.PriorityQueue. RateLimited overrides After.
func (q *fairQueue) AddWithOpts(o priorityqueue.AddOpts, requests ...reconcile.Request) {
	for _, request := range requests {
		if o.RateLimited {
			o.After = q.When(request)
		}
		q.mu.Lock()
		q.addLocked(request, o.After, ptr.Deref(o.Priority, priorityHigh), false)
		q.mu.Unlock()
	}
}

func (q *fairQueue) addLocked(request reconcile.Request, after time.Duration, priority int, inBurst bool) {
	defer q.wakeLocked()
	if q.delayed == nil {
		return // The queue was shut down.
	}
	if alreadyDue := q.order.promote(request, priority); alreadyDue {
		return
	}
	now := time.Now()
	if earlier, ok := q.delayed[request]; ok {
		earlier.timer.Stop()
		delete(q.delayed, request)
		after = min(after, earlier.due.Sub(now))
		priority = max(priority, earlier.priority)
		inBurst = inBurst || earlier.inBurst
	}
	if after <= 0 {
		q.order.register(request, q.tenantOf(request), priority)
		q.TypedInterface.Add(request)
		return
	}
	if !inBurst {
		q.retries.Inc()
	}
	delayed := &delayedRequest{due: now.Add(after), priority: priority, inBurst: inBurst}
	q.delayed[request] = delayed
	delayed.timer = time.AfterFunc(after, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		if q.delayed[request] == delayed {
			q.addLocked(request, 0, priority, false)
		}
	})
}

func (q *fairQueue) wakeLocked() {
	if q.order.Len() > 0 {
		q.startable.Signal()
	}
}

// Get implements priorityqueue.PriorityQueue.
func (q *fairQueue) Get() (request reconcile.Request, shutdown bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.delayed != nil && q.order.Len() == 0 {
		q.startable.Wait()
	}
	if q.delayed == nil {
		return reconcile.Request{}, true
	}
	defer q.wakeLocked()
	return q.TypedInterface.Get() // does not block, because a request may start
}

// GetWithPriority implements priorityqueue.PriorityQueue. It does not drain the queue at shutdown.
func (q *fairQueue) GetWithPriority() (request reconcile.Request, priority int, shutdown bool) {
	for {
		request, shutdown = q.Get()
		if shutdown || q.ShuttingDown() {
			return reconcile.Request{}, 0, true
		}
		priority = q.order.priorityOf(request)
		wait := q.burstDelay(request)
		if wait == 0 {
			return request, priority, false
		}
		q.mu.Lock()
		q.addLocked(request, wait, priority, true)
		q.mu.Unlock()
		q.Done(request)
	}
}

// Done implements priorityqueue.PriorityQueue.
func (q *fairQueue) Done(request reconcile.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.order.finish(request)
	q.TypedInterface.Done(request)
	q.wakeLocked()
}

// Len returns the number of requests that are due and have not been started.
func (q *fairQueue) Len() int { return q.order.backlog() }

// ShutDown implements priorityqueue.PriorityQueue.
func (q *fairQueue) ShutDown() {
	q.mu.Lock()
	for _, delayed := range q.delayed {
		delayed.timer.Stop()
	}
	q.delayed = nil
	q.startable.Broadcast()
	q.mu.Unlock()
	q.TypedInterface.ShutDown()
}
