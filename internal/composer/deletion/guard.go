// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"k8s.io/utils/clock"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Guard counts the pending deletions of all XRs of one XRD. It is safe for concurrent use for
// different XRs.
type Guard struct {
	budget BudgetStore
	clock  clock.PassiveClock

	// held is the sum of Queue.held.
	held atomic.Int64
	// spending counts the XRs that may have started a hold and have yet to update held.
	spending atomic.Int64

	// mu guards queues, and makes a queue's creation or release atomic with its change of held.
	mu     sync.Mutex
	queues int // created and not yet released
}

// NewGuard returns a Guard without pending deletions.
func NewGuard(budget BudgetStore, c clock.PassiveClock) *Guard {
	return &Guard{budget: budget, clock: c}
}

// NewQueue returns an XR's empty queue. The caller keeps it between reconciles, and must call Release
// when the XR no longer exists.
func (g *Guard) NewQueue(x xr.XR) *Queue {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.queues++
	q := &Queue{guard: g}
	// After a restart, the exact number is unknown until the XR's pipeline completes.
	if slices.ContainsFunc(x.Conditions(), func(c commonv1.Condition) bool {
		return c.Type == commonv1.TypeDeletionsHeld && c.Reason == commonv1.ReasonBudgetExceeded
	}) {
		q.setHeld(1)
	}
	return q
}

// Release removes the queue and its held deletions from the Guard's counts. Call it once.
func (q *Queue) Release() {
	q.guard.mu.Lock()
	defer q.guard.mu.Unlock()
	q.guard.queues--
	q.setHeld(0)
}

// Held returns the number of deletions that wait for approval.
func (g *Guard) Held() int { return int(g.held.Load()) }

// ReleaseHold ends the budget's hold if no deletion is held. It does nothing until each of the XRD's
// xrCount XRs has a queue.
func (g *Guard) ReleaseHold(ctx context.Context, xrCount int) error {
	_, err := g.budget.Update(ctx, func(budget *v1alpha1.DeletionBudget) bool {
		if budget.Status.Hold == nil || !g.isIdle(xrCount) {
			return false
		}
		budget.Status.Hold = nil
		return true
	})
	return err
}

func (g *Guard) isIdle(xrCount int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.queues >= xrCount && g.spending.Load() == 0 && g.held.Load() == 0
}

// mayGrant reports, without a request, whether a charge could allow a deletion or start a hold.
func (g *Guard) mayGrant(ctx context.Context) bool {
	exhausted := false
	_, err := g.budget.Update(ctx, func(budget *v1alpha1.DeletionBudget) bool {
		exhausted = budget.Status.Hold != nil && Remaining(budget, g.clock.Now()) == 0
		return false
	})
	return err != nil || !exhausted
}

// charge allows as many of the deletions as the budget grants, and holds the others.
func (g *Guard) charge(ctx context.Context, due []*Pending) error {
	var granted int
	found, err := g.budget.Update(ctx, func(budget *v1alpha1.DeletionBudget) (changed bool) {
		granted, changed = spend(budget, len(due), g.clock.Now())
		return changed
	})
	if err != nil {
		return err
	}
	for i, p := range due {
		p.paid = !found || i < granted
		p.Held = !p.paid
	}
	return nil
}
