// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// Record calls track, starts the kind's watch for the subscriber, waits up to Timing.Sync for it to
// sync, and returns its informer. The key names the object being reconciled. The error is an
// *apierror.WatchError or the context's.
//
// The track function must make References(gvk) true. It runs under the lock that Sweep holds, so it
// must not block or call the Manager. It is not called after Unsubscribe.
func (m *Manager) Record(ctx context.Context, s Subscriber, key types.NamespacedName, gvk schema.GroupVersionKind, track func()) (*store.Informer, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.isSubscribedLocked(s) {
		// An in-flight reconcile of a stopped controller must not leak a watch.
		return nil, &apierror.WatchError{GVK: gvk, State: Failed, Message: "the controller has stopped"}
	}
	track()
	w := m.ensureWatchLocked(gvk, s)
	m.markReferencedLocked(w)
	return m.awaitLocked(ctx, w, waiter{s, key})
}

// awaitLocked returns the watch's informer, waiting if the watch is Starting. A timeout and
// activate are serialized by Manager.mu, which must be held and is released while waiting.
func (m *Manager) awaitLocked(ctx context.Context, w *watch, x waiter) (*store.Informer, error) {
	if w.state == Starting {
		if err := m.waitForSyncLocked(ctx, w, x); err != nil {
			return nil, err
		}
	}
	if w.live {
		return w.informer, nil
	}
	return nil, &apierror.WatchError{GVK: w.gvk, State: w.state, Message: w.message, Served: w.served}
}

// waitForSyncLocked blocks until the watch leaves Starting or Timing.Sync expires. It returns
// ctx.Err() unless the watch became live.
func (m *Manager) waitForSyncLocked(ctx context.Context, w *watch, x waiter) error {
	timeout := time.NewTimer(m.timing.Sync)
	defer timeout.Stop()
	w.waiting[x]++
	defer func() {
		w.waiting[x]--
		if w.waiting[x] == 0 {
			delete(w.waiting, x)
		}
	}()
	for waiting := true; waiting && w.state == Starting; {
		changed := w.changed
		m.mu.Unlock()
		select {
		case <-changed:
		case <-timeout.C:
			waiting = false
		case <-ctx.Done():
			waiting = false
		}
		m.mu.Lock()
	}
	if w.live {
		return nil
	}
	w.overdue = w.overdue || w.state == Starting
	return ctx.Err()
}
