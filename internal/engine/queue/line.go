// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"cmp"
	"container/list"
	"time"

	"github.com/crosswatch-io/crosswatch/internal/priority"
)

const (
	// maxUrgentStreak is how many urgent XRs may overtake the next XR of bulk work.
	maxUrgentStreak = 4
	// maxOvertaken is how much earlier an XR can have become due than one that overtakes it. Otherwise
	// XRs that never become Ready could starve the others.
	maxOvertaken = 5 * time.Second
)

// A line orders XRs that are due. The zero value is empty.
type line struct {
	urgent, bulk, periodic roundRobin
	// These count the XRs that have overtaken the next bulk XR, and the next periodic one.
	aheadOfBulk, aheadOfPeriodic int
}

func (l *line) listFor(level priority.Level) *roundRobin {
	switch level {
	case priority.Periodic:
		return &l.periodic
	case priority.Bulk:
		return &l.bulk
	default:
		return &l.urgent
	}
}

func (l *line) push(it *item) {
	it.line = l
	l.listFor(it.next.priority).push(it)
}

func (l *line) remove(it *item) {
	it.line = nil
	l.listFor(it.next.priority).remove(it)
}

func (l *line) hasChanges() bool { return !l.urgent.isEmpty() || !l.bulk.isEmpty() }

func (l *line) isEmpty() bool { return !l.hasChanges() && l.periodic.isEmpty() }

// pop removes and returns the next item that may take a worker, or nil.
func (l *line) pop(workers *pool) *item {
	it := l.urgent.first(workers)
	if it == nil || l.aheadOfBulk >= maxUrgentStreak {
		it = cmp.Or(l.bulk.first(workers), it)
	}
	if it == nil || l.aheadOfPeriodic >= priority.PeriodicShare-1 {
		it = cmp.Or(l.periodic.first(workers), it)
	}
	if it == nil {
		return nil
	}
	l.remove(it)
	if it.next.priority == priority.Periodic {
		l.aheadOfPeriodic = 0
		return it
	}
	if !l.periodic.isEmpty() {
		l.aheadOfPeriodic++
	}
	l.aheadOfBulk++
	if it.next.priority == priority.Bulk || l.bulk.isEmpty() {
		l.aheadOfBulk = 0
	}
	return it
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

func (r *roundRobin) isEmpty() bool { return r.order.Len() == 0 }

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
