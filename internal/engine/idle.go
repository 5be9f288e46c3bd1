// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// Unfinished returns the number of requests that are due, in a burst or being reconciled, by tenant
// (see v1.TenantOf). It omits requests that wait for other timers, such as retries and throttled events.
func (e *Engine) Unfinished() map[string]int {
	byTenant := map[string]int{}
	for _, c := range e.allControllers() {
		select {
		case <-c.queueReady:
			c.queue.countUnfinished(byTenant)
		default:
			byTenant[""]++ // The controller is about to enqueue all of its objects.
		}
	}
	return byTenant
}

// Informers returns the informer of each kind that is readable or is being listed again.
func (e *Engine) Informers() []*store.Informer { return e.watches.SyncedInformers() }

func (q *fairQueue) countUnfinished(byTenant map[string]int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for request, delayed := range q.delayed {
		if delayed.inBurst {
			byTenant[q.tenantOf(request)]++
		}
	}
	q.order.countUnfinished(byTenant)
}

func (o *fairOrder) countUnfinished(byTenant map[string]int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, item := range o.due {
		byTenant[item.tenant]++
	}
	for tenant, running := range o.occupied {
		byTenant[tenant] += running
	}
}
