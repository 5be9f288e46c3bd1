// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"context"
	"errors"
	"time"

	"golang.org/x/time/rate"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// backoffResetAfter is how long an attempt must last to reset the backoff. A flapping watch must
// back off, because each sync enqueues every XR that references the kind.
const backoffResetAfter = 10 * time.Second

// failureLogInterval limits the errors that each watch logs during an outage.
const failureLogInterval = 30 * time.Second

// runWatch watches the kind until ctx is canceled, retrying failures with backoff.
func (m *Manager) runWatch(ctx context.Context, w *watch) {
	defer close(w.done)
	select {
	case <-m.policiesLoaded:
	case <-ctx.Done():
		return
	}
	backoff := store.Backoff()
	failures := rate.Sometimes{Interval: failureLogInterval}
	for {
		start := time.Now()
		err := m.watchOnce(ctx, w)
		if ctx.Err() != nil {
			return
		}
		if time.Since(start) > backoffResetAfter || errors.Is(err, errReplaced) {
			backoff = store.Backoff()
		}
		if state, _ := classify(w.gvk, "", err); state == Failed {
			// The state's message is that of the first failure, and omits network errors.
			failures.Do(func() { w.log.Error(err, "Watch failed") })
		} else {
			w.log.V(1).Info("Watch failed", "error", err.Error())
		}
		timer := time.NewTimer(backoff.Step())
		select {
		case <-ctx.Done():
			timer.Stop()
			return
		case <-w.recheck:
			timer.Stop()
			backoff = store.Backoff()
		case <-timer.C:
		}
	}
}

// watchOnce discovers the kind and runs one informer until it fails or ctx is canceled.
func (m *Manager) watchOnce(ctx context.Context, w *watch) error {
	resource := w.gvk.Kind
	kind, err := m.resolve(ctx, w)
	if err == nil {
		w.kind.Store(&kind)
	}
	switch {
	case err != nil:
		w.kind.Store(nil)
	case !kind.Listable:
		err = errUnlistable
	default:
		resource = kind.Resource.Resource
		err = m.runInformer(ctx, w, kind)
	}
	if apierrors.IsNotFound(err) {
		err = m.checkOtherVersions(ctx, w.gvk, err)
	}
	m.fail(ctx, w, resource, err)
	return err
}

// checkOtherVersions returns a *movedError if the kind is served in another version, and notFound
// if it is not. Callers treat a plain NotFound as proof that the kind's objects were deleted.
func (m *Manager) checkOtherVersions(ctx context.Context, gvk schema.GroupVersionKind, notFound error) error {
	ctx, cancel := context.WithTimeout(ctx, m.timing.Response)
	defer cancel()
	version, err := store.OtherVersion(ctx, m.discovery, gvk)
	switch {
	case err != nil:
		return err
	case version == "":
		return notFound
	}
	return &movedError{version}
}

// resolve looks up the kind in discovery, with a timeout.
func (m *Manager) resolve(ctx context.Context, w *watch) (store.Kind, error) {
	ctx, cancel := context.WithTimeout(ctx, m.timing.Response)
	defer cancel()
	return store.Resolve(ctx, m.discovery, w.gvk)
}

// runInformer runs an informer for the kind and returns the reason it stopped.
func (m *Manager) runInformer(ctx context.Context, w *watch, kind store.Kind) error {
	events := w.crdEvents.Load()
	crd, err := m.getCRDRevision(ctx, kind)
	if err != nil {
		return err
	}
	w.crdEventsChecked.Store(events)

	h := &informerHandler{watch: w, ch: make(chan error, 1)}
	policy := m.policy(kind)
	w.policy.Store(policy)
	clients := m.clients
	clients.Log = w.log
	clients.UnorderedVersions = crd == crdRevision{} && !scheme.Scheme.IsGroupRegistered(w.gvk.Group)
	informer, err := store.Start(ctx, clients, kind, policy, h, m.timing)
	if err != nil {
		return err
	}
	defer informer.Stop()

	for _, done := range []<-chan struct{}{informer.Synced(), informer.Watching()} {
		select {
		case <-done:
		case err := <-h.ch:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if w.crd != crd && crd == (crdRevision{}) {
		// The API server still served the kind of a deleted CRD, and may never end this watch.
		w.requestRecheck()
	}
	m.activate(w, informer, crd)
	if m.policy(kind) != informer.Policy() {
		return errReplaced // the policy changed during the initial sync
	}
	return m.monitor(ctx, w, informer, h.ch)
}

// recheckSteps is how many times a live watch rechecks its kind after a notification. The checks
// span about 20 seconds, because API servers load CRD changes at different times.
const recheckSteps = 8

// monitor blocks until a live informer must be replaced or ctx is canceled, and returns the reason.
// A short outage only delays events. The informer is replaced if its kind changes or is removed, if
// access is revoked, or if it fails without progress for longer than the tolerance.
func (m *Manager) monitor(ctx context.Context, w *watch, informer *store.Informer, failed <-chan error) error {
	tracker := failureTracker{watch: w, informer: informer, tolerance: m.failureTolerance}
	backoff := store.Backoff()
	var recheck <-chan time.Time
	interrupted := informer.Interrupted()
	for {
		select {
		case err := <-failed:
			if tracker.isFatal(err, time.Now()) {
				return err
			}
		case <-w.recheck:
			backoff = store.Backoff()
			backoff.Steps = recheckSteps
			recheck = time.After(0)
		case <-interrupted:
			if w.suspectsSchemaLag() {
				return errReplaced
			}
			interrupted = nil
		case <-recheck:
			if m.isObsolete(ctx, w, informer) {
				return errReplaced
			}
			recheck = nil
			if backoff.Steps > 0 || w.hasUncheckedCRDEvent() {
				recheck = time.After(backoff.Step())
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// failureTracker measures how long a live informer has been failing without progress.
type failureTracker struct {
	watch     *watch
	informer  *store.Informer
	tolerance time.Duration

	since   time.Time // first failure after the last progress
	version string    // informer's resource version at that time
	watches int64     // informer's watch count at that time
}

// isFatal records a failure and reports whether the informer must be replaced.
func (t *failureTracker) isFatal(err error, now time.Time) bool {
	version := t.informer.Version()
	watches := t.informer.Watches()
	if t.since.IsZero() || version != t.version || watches != t.watches {
		t.since = now
		t.version = version
		t.watches = watches
	}
	state, _ := classify(t.watch.gvk, t.informer.Kind().Resource.Resource, err)
	if state != Failed || now.Sub(t.since) > t.tolerance {
		return true
	}
	t.watch.metrics.failures.WithLabelValues(string(state)).Inc()
	return false
}

// informerHandler passes an informer's events to the watch, and its failures to ch.
type informerHandler struct {
	*watch
	ch chan error
}

func (h *informerHandler) OnFailure(err error) {
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		return // the informer relists
	}
	select {
	case h.ch <- err:
	default: // a failure is already pending
	}
}

// fail records why the kind cannot be watched, and notifies subscribers if the reason changed.
func (m *Manager) fail(ctx context.Context, w *watch, resource string, err error) {
	if ctx.Err() != nil {
		return
	}
	state, message := classify(w.gvk, resource, err)
	if message == messageUnserved {
		message = m.explainUnserved(ctx, w.gvk.GroupKind())
	}
	if state != Starting {
		m.metrics.failures.WithLabelValues(string(state)).Inc()
	}
	m.mu.Lock()
	if w.state == Stopping {
		m.mu.Unlock()
		return
	}
	if w.live {
		w.live = false
		w.invalidatedAt = time.Now()
	}
	if state == Failed && w.state == Failed && !apierrors.IsUnauthorized(err) {
		message = w.message // keep conditions stable during an outage
	}
	w.served = servedVersion(err)
	changed := w.setLocked(state, message)
	waiters := w.waitersLocked()
	subscribers := *w.subscribers.Load()
	m.mu.Unlock()

	if !changed || state == Starting {
		return
	}
	m.handler.OnFailed(subscribers, w.gvk, waiters)
}

// activate publishes a synced informer and notifies subscribers.
func (m *Manager) activate(w *watch, informer *store.Informer, crd crdRevision) {
	m.mu.Lock()
	if w.state == Stopping {
		m.mu.Unlock()
		return
	}
	waiters := w.waitersLocked()
	subscribers := *w.subscribers.Load()
	w.informer = informer
	w.live = true
	w.crd = crd
	w.syncedAt = time.Now()
	m.notifyReferencedLocked()
	if informer.Kind().Watchable {
		w.setLocked(Active, "")
	} else {
		w.setLocked(Unwatchable, messagePolled)
	}
	m.mu.Unlock()

	m.handler.OnSynced(subscribers, w.gvk, informer, waiters)
}
