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
	urgent, bulk, periodic fanOutQueues
	// These count the XRs that have overtaken the next bulk XR, and the next periodic one.
	aheadOfBulk, aheadOfPeriodic int
}

// A ticket is the position of an item in one fan-out of a line.
type ticket struct {
	*item

	fanOut  int
	number  int           // increases with each ticket of a priority
	element *list.Element // in a tenantQueue
}

func (l *line) queuesFor(level priority.Level) *fanOutQueues {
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
	for _, fanOut := range it.next.fanOuts() {
		t := &ticket{item: it, fanOut: fanOut}
		l.queuesFor(it.next.priority).push(t)
		it.tickets = append(it.tickets, t)
	}
}

func (l *line) remove(it *item) {
	for _, t := range it.tickets {
		l.queuesFor(it.next.priority).remove(t)
	}
	it.line = nil
	it.tickets = nil
}

func (l *line) hasChanges() bool { return !l.urgent.isEmpty() || !l.bulk.isEmpty() }

func (l *line) isEmpty() bool { return !l.hasChanges() && l.periodic.isEmpty() }

// pop removes and returns the next item that may take a worker, or nil. From then on, the item's
// request belongs to the fan-out that has served it.
func (l *line) pop(workers *pool) *item {
	t := l.urgent.first(workers)
	if t == nil || l.aheadOfBulk >= maxUrgentStreak {
		t = cmp.Or(l.bulk.first(workers), t)
	}
	if t == nil || l.aheadOfPeriodic >= priority.PeriodicShare-1 {
		t = cmp.Or(l.periodic.first(workers), t)
	}
	if t == nil {
		return nil
	}
	it := t.item
	it.next.fanOut = t.fanOut
	l.queuesFor(it.next.priority).rotate(t, workers)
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

// fanOutQueues holds the work of one priority. It rotates among fan-outs, so that a small change does
// not wait for a large one, and within a fan-out among tenants. Fan-outs of the same size share a queue.
//
// The fan-out that has waited longest is never overtaken twice in a row. A large change thus keeps half
// of the starts, however many small ones arrive after it.
type fanOutQueues struct {
	rotation[int, tenantQueues]

	issued int // the number of the last ticket
	// overtaken is true if the last start has overtaken the oldest fan-out.
	overtaken bool
}

// first returns the next ticket that may take a worker, or nil.
func (f *fanOutQueues) first(workers *pool) *ticket {
	if f.overtaken {
		return f.oldest(workers)
	}
	for tenants := range f.queues() {
		if t := tenants.first(workers); t != nil {
			return t
		}
	}
	return nil
}

// oldest is like first, but takes the ticket from the fan-out that has waited longest.
func (f *fanOutQueues) oldest(workers *pool) (oldest *ticket) {
	for tenants := range f.queues() {
		t := tenants.first(workers)
		if t != nil && (oldest == nil || t.number < oldest.number) {
			oldest = t
		}
	}
	return oldest
}

// rotate moves the fan-out and the tenant of a ticket that is about to start to the back.
func (f *fanOutQueues) rotate(t *ticket, workers *pool) {
	f.overtaken = t != f.oldest(workers)
	f.queue(t.fanOut).moveToBack(t.tenant)
	f.moveToBack(t.fanOut)
}

func (f *fanOutQueues) push(t *ticket) {
	f.issued++
	t.number = f.issued
	t.element = f.queue(t.fanOut).queue(t.tenant).listOf(t).PushBack(t)
}

func (f *fanOutQueues) remove(t *ticket) {
	tenants := f.queue(t.fanOut)
	queue := tenants.queue(t.tenant)
	queue.listOf(t).Remove(t.element)
	if queue.isEmpty() {
		tenants.remove(t.tenant)
	}
	if tenants.isEmpty() {
		f.rotation.remove(t.fanOut)
	}
}

// tenantQueues holds a queue for each tenant that has tickets in one fan-out.
type tenantQueues struct{ rotation[string, tenantQueue] }

// first returns the next ticket of the first tenant that may take a worker, or nil.
func (q *tenantQueues) first(workers *pool) *ticket {
	for queue := range q.queues() {
		t := queue.head()
		if workers.admits(t.tenant, t.next.priority) {
			return t
		}
	}
	return nil
}

type tenantQueue struct {
	// Both lists are FIFO queues of *ticket. A change often comes as several events, so an XR that is not
	// Ready must also overtake what is left of the previous fan-out.
	first, others list.List
}

func (q *tenantQueue) isEmpty() bool { return q.first.Len()+q.others.Len() == 0 }

func (q *tenantQueue) listOf(t *ticket) *list.List {
	if t.next.first {
		return &q.first
	}
	return &q.others
}

// head returns the next ticket. The queue must not be empty.
func (q *tenantQueue) head() *ticket {
	if q.first.Len() == 0 {
		return q.others.Front().Value.(*ticket)
	}
	first := q.first.Front().Value.(*ticket)
	if q.others.Len() == 0 {
		return first
	}
	other := q.others.Front().Value.(*ticket)
	if first.next.due.Sub(other.next.due) > maxOvertaken {
		return other
	}
	return first
}
