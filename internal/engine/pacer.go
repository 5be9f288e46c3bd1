// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"sync"
	"time"
)

const (
	// contentionWindow is how long a tenant's reconcile causes other tenants to be paced.
	contentionWindow = time.Minute
	// slotTimeout frees the slot of a reconcile that is probably waiting rather than causing load.
	slotTimeout = 200 * time.Millisecond
	// A tenant has one slot for every workersPerSlot workers of a controller, and at least minSlots.
	workersPerSlot, minSlots = 8, 4
)

// A pacer limits each tenant to a few concurrent reconciles, across all controllers, while another
// tenant is active. An idle worker is not enough to keep latency low: its requests would queue
// behind those of the other workers in the API server and in functions.
//
// The zero value is ready and safe for concurrent use.
type pacer struct {
	mu       sync.Mutex // guards the fields below
	byTenant map[string]*tenantSlots
	// latest is the tenant of the latest reconcile, which started at latestAt. otherAt is when the
	// latest reconcile of any other tenant started.
	latest            string
	latestAt, otherAt time.Time
}

type tenantSlots struct {
	taken chan struct{}
	users int // reconciles between join and leave; guarded by pacer.mu
}

// acquire blocks until the tenant may start a reconcile or ctx ends. The caller must call release.
func (p *pacer) acquire(ctx context.Context, tenant string, workers int) (release func()) {
	slots := p.join(tenant, workers)
	if slots == nil {
		return func() {}
	}
	select {
	case slots.taken <- struct{}{}:
	case <-ctx.Done():
		return func() { p.leave(tenant, slots) }
	}
	free := sync.OnceFunc(func() {
		<-slots.taken
		p.leave(tenant, slots)
	})
	timer := time.AfterFunc(slotTimeout, free)
	return func() {
		timer.Stop()
		free()
	}
}

// join records a reconcile and returns the tenant's slots, or nil if it is not paced. A single
// worker is never paced, because all tenants would wait for it.
func (p *pacer) join(tenant string, workers int) *tenantSlots {
	if tenant == "" {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if tenant != p.latest {
		p.latest, p.otherAt = tenant, p.latestAt
	}
	p.latestAt = time.Now()
	if workers == 1 || p.latestAt.Sub(p.otherAt) > contentionWindow {
		return nil
	}
	if p.byTenant == nil {
		p.byTenant = map[string]*tenantSlots{}
	}
	if p.byTenant[tenant] == nil {
		p.byTenant[tenant] = &tenantSlots{taken: make(chan struct{}, max(minSlots, workers/workersPerSlot))}
	}
	p.byTenant[tenant].users++
	return p.byTenant[tenant]
}

func (p *pacer) leave(tenant string, slots *tenantSlots) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if slots.users--; slots.users == 0 {
		delete(p.byTenant, tenant)
	}
}
