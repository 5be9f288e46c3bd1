// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const (
	// maxLargeReconciles bounds the memory that one tenant's objects of a kind can occupy, because a
	// reconcile holds several decoded copies of its object.
	maxLargeReconciles = 2
	// largeRetryDelay is the minimum delay of a reconcile that would exceed maxLargeReconciles.
	largeRetryDelay = 250 * time.Millisecond
)

// largeReconciles counts the running reconciles of large objects. Its zero value is ready for
// concurrent use.
type largeReconciles struct {
	mu      sync.Mutex
	running map[largeGroup]int // guarded by mu
}

// A largeGroup is a tenant's large objects, or the unreadable objects of all tenants. Those call no
// function, so they cannot delay each other for long.
type largeGroup struct {
	tenant     string
	unreadable bool
}

// add changes a group's count, unless that would exceed the maximum.
func (l *largeReconciles) add(group largeGroup, delta int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.running == nil {
		l.running = map[largeGroup]int{}
	}
	switch count := l.running[group] + delta; {
	case count > maxLargeReconciles:
		return false
	case count == 0:
		delete(l.running, group)
	default:
		l.running[group] = count
	}
	return true
}

// limitLarge reports whether the request may be reconciled now, which is always true for a small
// object. If so, the caller must call release. It does not wait, because that would occupy a worker.
func (c *Controller) limitLarge(request reconcile.Request) (release func(), admitted bool) {
	informer := c.syncedInformer.Load()
	if informer == nil {
		return func() {}, true
	}
	entry := informer.Entry(request.Namespace, request.Name)
	if entry == nil || !entry.Large() {
		return func() {}, true
	}
	group := largeGroup{unreadable: entry.Unreadable()}
	if !group.unreadable {
		group.tenant = c.tenantOf(request)
	}
	admitted = c.large.add(group, 1)
	return func() { c.large.add(group, -1) }, admitted
}
