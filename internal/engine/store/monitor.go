// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/sets"
)

// ErrInvalidated means that all caches, and all state derived from them, must be discarded.
var ErrInvalidated = errors.New("the caches do not match the API server")

// Monitor detects informers that are stale although their requests succeed, as after an etcd
// restore or behind a proxy that drops events. It is safe for concurrent use.
type Monitor struct {
	ctx        context.Context
	invalidate context.CancelCauseFunc

	mu     sync.Mutex
	probes sets.Set[*probe] // guarded by mu
}

// NewMonitor returns a Monitor, and a context that it cancels when the caches become invalid. The
// caller must eventually cancel the parent context.
func NewMonitor(parent context.Context) (*Monitor, context.Context) {
	m := &Monitor{probes: sets.New[*probe]()}
	m.ctx, m.invalidate = context.WithCancelCause(parent)
	return m, m.ctx
}

// Err returns an error that wraps ErrInvalidated once the caches are invalid, and nil before.
func (m *Monitor) Err() error {
	if err := context.Cause(m.ctx); errors.Is(err, ErrInvalidated) {
		return err
	}
	return nil
}

// CheckVersion invalidates the caches if a consistent read of the subject returned a lower resource
// version than one observed before the read began. It ignores versions that are not comparable.
func (m *Monitor) CheckVersion(subject, observed, current string) {
	if order, err := resourceversion.CompareResourceVersion(current, observed); err == nil && order < 0 {
		m.invalidate(fmt.Errorf("%w: the resourceVersion of %s decreased from %s to %s, as after an etcd restore",
			ErrInvalidated, subject, observed, current))
	}
}

// CheckRollback returns an error unless an etcd restore can be ruled out for the informers created
// by Informers. It makes no request while their watches are connected.
func (m *Monitor) CheckRollback(ctx context.Context) error {
	var checks errgroup.Group
	for _, p := range m.synced() {
		// A failing dependency watch must not affect unrelated XRs. See Informer.CheckRollback.
		if !p.dynamic {
			checks.Go(func() error {
				// A deleted CRD, as during removal, must not block the finalizers of other kinds.
				if err := p.checkRollback(ctx); !apierrors.IsNotFound(err) {
					return err
				}
				return nil
			})
		}
	}
	return checks.Wait()
}

// Relist lists every kind and waits until its cache has caught up. It invalidates the caches if
// that takes longer than the timeout.
func (m *Monitor) Relist(ctx context.Context, timeout time.Duration) error {
	var lists errgroup.Group
	for _, p := range m.synced() {
		lists.Go(func() error { return p.awaitCurrent(ctx, timeout) })
	}
	return errors.Join(lists.Wait(), m.Err())
}

// add monitors an informer that has not started yet.
func (m *Monitor) add(p *probe) {
	p.monitor = m
	p.client.probe = p
	m.mu.Lock()
	defer m.mu.Unlock()
	m.probes.Insert(p)
}

func (m *Monitor) remove(p *probe) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.probes.Delete(p)
}

// synced returns the probes of the running informers that have completed their initial list.
func (m *Monitor) synced() []*probe {
	m.mu.Lock()
	all := m.probes.UnsortedList()
	m.mu.Unlock()
	return slices.DeleteFunc(all, func(p *probe) bool { return !p.informer.HasSynced() || p.informer.IsStopped() })
}
