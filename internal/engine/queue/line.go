// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"container/list"
	"time"
)

const (
	// maxUrgentStreak is how many urgent XRs may overtake the next XR of bulk work.
	maxUrgentStreak = 4
	// maxOvertaken is how much earlier an XR can have become due than one that overtakes it. Otherwise
	// XRs that never become Ready could starve the others.
	maxOvertaken = 5 * time.Second
	// workersPerIdleWorker limits a tenant's workers to a multiple of the idle ones. Reconciles
	// cannot be preempted, so some workers must stay idle for tenants that have no requests yet.
	workersPerIdleWorker = 3
	// workersPerReservedWorker sets the number of workers that only urgent XRs may use.
	workersPerReservedWorker = 16
)

// TenantShare returns how many of a controller's workers a single tenant can occupy, rounded down.
func TenantShare(workers int) int { return workers * workersPerIdleWorker / (workersPerIdleWorker + 1) }

// A pool counts the workers that run reconciles.
type pool struct {
	size, busy, urgent int
	byTenant           map[string]int
}

// admits reports whether a reconcile of the tenant may take a worker.
func (p *pool) admits(tenant string, priority int) bool {
	idle := p.size - p.busy
	if priority == Bulk {
		idle -= max(0, p.size/workersPerReservedWorker-p.urgent)
	}
	withinShare := tenant == "" || p.byTenant[tenant] < workersPerIdleWorker*idle
	return idle > 0 && withinShare
}

func (p *pool) count(tenant string, priority, delta int) {
	p.busy += delta
	if priority != Bulk {
		p.urgent += delta
	}
	p.byTenant[tenant] += delta
	if p.byTenant[tenant] == 0 {
		delete(p.byTenant, tenant)
	}
}

// A line orders XRs that are due. The zero value is empty.
type line struct {
	urgent, bulk roundRobin
	// streak counts the XRs that have overtaken the next XR of bulk work.
	streak int
}

func (l *line) level(priority int) *roundRobin {
	if priority == Bulk {
		return &l.bulk
	}
	return &l.urgent
}

func (l *line) push(it *item) {
	it.line = l
	l.level(it.next.priority).push(it)
}

func (l *line) remove(it *item) {
	it.line = nil
	l.level(it.next.priority).remove(it)
}

func (l *line) isEmpty() bool { return l.urgent.order.Len()+l.bulk.order.Len() == 0 }

// pop removes and returns the next item that may take a worker, or nil.
func (l *line) pop(workers *pool) *item {
	next := l.urgent.first(workers)
	if next == nil || l.streak >= maxUrgentStreak {
		if bulk := l.bulk.first(workers); bulk != nil {
			next = bulk
		}
	}
	if next == nil {
		return nil
	}
	l.remove(next)
	l.streak++
	if next.next.priority == Bulk || l.bulk.order.Len() == 0 {
		l.streak = 0
	}
	return next
}

// roundRobin holds a queue for each tenant that has items.
type roundRobin struct {
	order    list.List // of *tenantQueue, least recently served first
	byTenant map[string]*tenantQueue
}

type tenantQueue struct {
	// Both lists are FIFO queues of *item. A change often comes as several events, so an XR that is not
	// Ready must also overtake what is left of the previous fan-out.
	first, others list.List
	element       *list.Element // in roundRobin.order
}

func (t *tenantQueue) listOf(it *item) *list.List {
	if it.next.first {
		return &t.first
	}
	return &t.others
}

// head returns the next item. The queue must not be empty.
func (t *tenantQueue) head() *item {
	if t.first.Len() == 0 {
		return t.others.Front().Value.(*item)
	}
	first := t.first.Front().Value.(*item)
	if t.others.Len() == 0 {
		return first
	}
	other := t.others.Front().Value.(*item)
	if first.next.due.Sub(other.next.due) > maxOvertaken {
		return other
	}
	return first
}

func (r *roundRobin) push(it *item) {
	if r.byTenant == nil {
		r.byTenant = map[string]*tenantQueue{}
	}
	queue, ok := r.byTenant[it.tenant]
	if !ok {
		queue = &tenantQueue{}
		queue.element = r.order.PushBack(queue)
		r.byTenant[it.tenant] = queue
	}
	it.element = queue.listOf(it).PushBack(it)
}

// first returns the next item of the first tenant that may take a worker, or nil.
func (r *roundRobin) first(workers *pool) *item {
	for tenant := r.order.Front(); tenant != nil; tenant = tenant.Next() {
		it := tenant.Value.(*tenantQueue).head()
		if workers.admits(it.tenant, it.next.priority) {
			return it
		}
	}
	return nil
}

// remove removes the item, and moves its tenant to the back.
func (r *roundRobin) remove(it *item) {
	queue := r.byTenant[it.tenant]
	queue.listOf(it).Remove(it.element)
	it.element = nil
	if queue.first.Len()+queue.others.Len() > 0 {
		r.order.MoveToBack(queue.element)
		return
	}
	r.order.Remove(queue.element)
	delete(r.byTenant, it.tenant)
}
