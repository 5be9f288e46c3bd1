// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
)

// Limits for the queries of one tenant to one endpoint.
const (
	maxRunning = 2
	maxWaiting = 50
)

// A tenantLimiter bounds the CPU, memory and access reviews that one tenant's queries use. It is
// safe for concurrent use.
type tenantLimiter struct {
	mu      sync.Mutex // guards tenants and each tenantQueue.admitted
	tenants map[string]*tenantQueue
}

// A tenantQueue exists while its tenant has a query.
type tenantQueue struct {
	running  chan struct{} // holds one value for each running query
	admitted int           // running and waiting queries
}

func newTenantLimiter() *tenantLimiter {
	return &tenantLimiter{tenants: map[string]*tenantQueue{}}
}

// tenantOf groups ServiceAccounts by namespace, because a tenant can create any number of them.
func tenantOf(u user.Info) string {
	if namespace, _, err := serviceaccount.SplitUsername(u.GetName()); err == nil {
		return serviceaccount.MakeNamespaceGroupName(namespace)
	}
	return u.GetName()
}

// acquire waits until the user may run a query. It fails if the tenant's queue is full.
func (l *tenantLimiter) acquire(ctx context.Context, u user.Info) (release func(), err error) {
	tenant := tenantOf(u)
	queue, admitted := l.add(tenant, 1)
	if admitted > maxRunning+maxWaiting {
		l.add(tenant, -1)
		return nil, apierrors.NewTooManyRequests("you have too many queries in progress: send fewer at a time", 1)
	}
	select {
	case queue.running <- struct{}{}:
		return func() {
			<-queue.running
			l.add(tenant, -1)
		}, nil
	case <-ctx.Done():
		l.add(tenant, -1)
		return nil, ctx.Err()
	}
}

func (l *tenantLimiter) add(tenant string, delta int) (queue *tenantQueue, admitted int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	queue = l.tenants[tenant]
	if queue == nil {
		queue = &tenantQueue{running: make(chan struct{}, maxRunning)}
		l.tenants[tenant] = queue
	}
	queue.admitted += delta
	if queue.admitted == 0 {
		delete(l.tenants, tenant)
	}
	return queue, queue.admitted
}
