// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"container/list"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

const (
	// maxHighPriorityStreak is how many high-priority requests may overtake a low-priority one.
	maxHighPriorityStreak = 4
	// workersPerIdleWorker limits a tenant's workers to a multiple of the idle ones. Reconciles
	// cannot be preempted, so some workers must stay idle for tenants that have no requests yet.
	workersPerIdleWorker = 3
	// workersPerReservedWorker sets the number of workers that only high-priority requests may use.
	workersPerReservedWorker = 16
)

// TenantShare returns how many of a controller's workers a single tenant can occupy, rounded down.
func TenantShare(workers int) int { return workers * workersPerIdleWorker / (workersPerIdleWorker + 1) }

// tenantOf returns the tenant of the requested object; see v1.TenantOf.
func (c *Controller) tenantOf(request reconcile.Request) string {
	if informer := c.syncedInformer.Load(); informer != nil && request.Namespace == "" {
		if entry := informer.Entry("", request.Name); entry != nil {
			return v1.TenantOf(&metav1.ObjectMeta{Labels: entry.GetLabels()})
		}
	}
	return request.Namespace
}

// fairOrder is a workqueue.Queue that serves tenants round-robin within each priority, and skips
// those that occupy their share of the workers. It is safe for concurrent use.
type fairOrder struct {
	workers int

	mu sync.Mutex // guards the fields below
	// A request that is added during its reconcile is both due and running.
	due, running map[reconcile.Request]*queueItem
	occupied     map[string]int // running requests by tenant
	runningHigh  int            // running requests of high priority
	high, low    roundRobin
	streak       int // requests that have overtaken the next one of low priority
}

type queueItem struct {
	request  reconcile.Request
	tenant   string
	priority int
	element  *list.Element // in a tenantQueue; nil until Push
}

func newFairOrder(workers int) *fairOrder {
	return &fairOrder{
		workers:  workers,
		due:      map[reconcile.Request]*queueItem{},
		running:  map[reconcile.Request]*queueItem{},
		occupied: map[string]int{},
		high:     roundRobin{byTenant: map[string]*tenantQueue{}},
		low:      roundRobin{byTenant: map[string]*tenantQueue{}},
	}
}

// register marks a request as due. It must precede Push.
func (o *fairOrder) register(request reconcile.Request, tenant string, priority int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.due[request] = &queueItem{request: request, tenant: tenant, priority: priority}
}

// promote reports whether the request is already due, and if so, raises it to the priority.
func (o *fairOrder) promote(request reconcile.Request, priority int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	item, ok := o.due[request]
	if !ok || priority <= item.priority {
		return ok
	}
	if item.element != nil {
		o.level(item.priority).remove(item)
		o.level(priority).push(item)
	}
	item.priority = priority
	return true
}

// Touch implements workqueue.Queue. Duplicates are handled by promote instead.
func (*fairOrder) Touch(reconcile.Request) {}

// Push implements workqueue.Queue.
func (o *fairOrder) Push(request reconcile.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	item := o.due[request]
	o.level(item.priority).push(item)
}

// Len implements workqueue.Queue. It is zero while no request may start, which blocks the workers.
func (o *fairOrder) Len() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.nextLocked() == nil {
		return 0
	}
	return len(o.due)
}

// Pop implements workqueue.Queue.
func (o *fairOrder) Pop() reconcile.Request {
	o.mu.Lock()
	defer o.mu.Unlock()
	item := o.nextLocked()
	o.level(item.priority).remove(item)
	delete(o.due, item.request)
	o.running[item.request] = item
	o.occupied[item.tenant]++
	if item.priority > PriorityLow {
		o.runningHigh++
	}
	o.streak++
	if item.priority <= PriorityLow || o.low.turns.Len() == 0 {
		o.streak = 0
	}
	return item.request
}

func (o *fairOrder) nextLocked() *queueItem {
	idle := o.workers - len(o.running)
	reserved := max(0, o.workers/workersPerReservedWorker-o.runningHigh)
	high := o.firstLocked(&o.high, idle)
	low := o.firstLocked(&o.low, idle-reserved)
	lowIsOverdue := low != nil && o.streak >= maxHighPriorityStreak
	if high == nil || lowIsOverdue {
		return low
	}
	return high
}

// firstLocked returns the level's first request that may use one of the idle workers, or nil.
func (o *fairOrder) firstLocked(level *roundRobin, idle int) *queueItem {
	if idle <= 0 {
		return nil
	}
	return level.first(func(tenant string) bool {
		return tenant == "" || o.occupied[tenant] < workersPerIdleWorker*idle
	})
}

func (o *fairOrder) level(priority int) *roundRobin {
	if priority > PriorityLow {
		return &o.high
	}
	return &o.low
}

// priorityOf returns the priority of a running request.
func (o *fairOrder) priorityOf(request reconcile.Request) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.running[request].priority
}

// isBulk reports whether the request is running at low priority, and is not due at high priority.
func (o *fairOrder) isBulk(request reconcile.Request) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if next, ok := o.due[request]; ok && next.priority > PriorityLow {
		return false
	}
	current, ok := o.running[request]
	return ok && current.priority <= PriorityLow
}

// finish releases the worker of a running request.
func (o *fairOrder) finish(request reconcile.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	tenant := o.running[request].tenant
	if o.running[request].priority > PriorityLow {
		o.runningHigh--
	}
	delete(o.running, request)
	o.occupied[tenant]--
	if o.occupied[tenant] == 0 {
		delete(o.occupied, tenant)
	}
}

func (o *fairOrder) backlog() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.due)
}

// roundRobin holds a FIFO queue for each tenant that has items.
type roundRobin struct {
	turns    list.List // of *tenantQueue, least recently served first
	byTenant map[string]*tenantQueue
}

type tenantQueue struct {
	items list.List // of *queueItem
	turn  *list.Element
}

func (r *roundRobin) push(item *queueItem) {
	queue, ok := r.byTenant[item.tenant]
	if !ok {
		queue = &tenantQueue{}
		queue.turn = r.turns.PushBack(queue)
		r.byTenant[item.tenant] = queue
	}
	item.element = queue.items.PushBack(item)
}

// first returns the oldest item of the first eligible tenant, or nil.
func (r *roundRobin) first(eligible func(tenant string) bool) *queueItem {
	for turn := r.turns.Front(); turn != nil; turn = turn.Next() {
		if item := turn.Value.(*tenantQueue).items.Front().Value.(*queueItem); eligible(item.tenant) {
			return item
		}
	}
	return nil
}

// remove removes the item and ends its tenant's turn.
func (r *roundRobin) remove(item *queueItem) {
	queue := r.byTenant[item.tenant]
	queue.items.Remove(item.element)
	if queue.items.Len() > 0 {
		r.turns.MoveToBack(queue.turn)
		return
	}
	r.turns.Remove(queue.turn)
	delete(r.byTenant, item.tenant)
}
