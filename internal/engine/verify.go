// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

// verifier is the observer behind --verify-interval. It periodically compares the objects that each
// XR last read with the caches, and reports and enqueues the XRs that missed a change.
type verifier struct {
	observations

	controller *Controller
	interval   time.Duration
}

func newVerifier(c *Controller, interval time.Duration) *verifier {
	return &verifier{observations: observations{byXR: map[types.NamespacedName]*observation{}}, controller: c, interval: interval}
}

func (v *verifier) run(ctx context.Context) {
	select {
	case <-v.controller.queueReady:
	case <-ctx.Done():
		return
	}
	for {
		select {
		case <-v.controller.engine.clock.After(v.interval): // a ticker could shorten the interval
			v.verify()
		case <-ctx.Done():
			return
		}
	}
}

// verify reports and enqueues idle XRs whose dependencies changed, and XRs that the queue lost.
func (v *verifier) verify() {
	c := v.controller
	for name, all := range v.idle(c.XRs()) {
		found := v.findMismatch(name, all)
		if v.recordCheck(name, found) {
			v.reportMissed(name, "XR missed a change, enqueuing it now; please report this.", "changed", found.kind.String())
		}
	}
	if c.queue.Len() > 0 { // due XRs may be waiting for a worker
		return
	}
	for _, name := range v.overdue(c.engine.clock.Now()) {
		v.reportMissed(name, "XR was enqueued but not reconciled, enqueuing it again; please report this.")
	}
}

// reportMissed logs and counts a missed change, and enqueues the XR.
func (v *verifier) reportMissed(name types.NamespacedName, message string, details ...any) {
	c := v.controller
	c.metrics.missed.Inc()
	c.log.Error(nil, message, append([]any{"xr", name.String()}, details...)...)
	c.Enqueue(name)
}

// findMismatch compares the XR and its reads with the caches. It returns nil if they match.
func (v *verifier) findMismatch(name types.NamespacedName, all []resolvedReference) *mismatch {
	c := v.controller
	if own := v.snapshot(c.kind); own.informer != nil && !v.isUpToDate(name, own.informer.Get(name.Namespace, name.Name)) {
		return own.mismatch()
	}
	for _, s := range all {
		snapshot := v.snapshot(s.reference.GVK)
		if !snapshot.watched || snapshot.informer != nil && !sameObjects(snapshot.informer.Policy(), s.objects, cachedObjects(snapshot.informer, s.reference)) {
			return snapshot.mismatch()
		}
	}
	return nil
}

// isUpToDate reports whether the XR (nil if deleted) is unchanged since its last reconcile, or the
// event for its last write is still pending.
func (v *verifier) isUpToDate(name types.NamespacedName, obj *unstructured.Unstructured) bool {
	c := v.controller
	c.mu.Lock()
	r, ok := c.states[name]
	if !ok || obj == nil {
		c.mu.Unlock()
		return !ok && obj == nil
	}
	uid, hash, isBehind := r.uid, r.hash, !r.staleSince.IsZero()
	c.mu.Unlock()
	return isBehind || uid == obj.GetUID() && hash == c.hash(obj)
}

// watchSnapshot is the state of a kind's watch at the time of a check.
type watchSnapshot struct {
	kind      schema.GroupVersionKind
	watched   bool
	informer  *store.Informer // nil unless live
	delivered string
}

func (v *verifier) snapshot(gvk schema.GroupVersionKind) watchSnapshot {
	watches := v.controller.engine.watches
	s := watches.Snapshot(gvk)
	out := watchSnapshot{kind: gvk, watched: s.Watched, delivered: watches.LastDelivered(gvk)}
	if s.Live {
		out.informer = s.Informer
	}
	return out
}

func (w watchSnapshot) mismatch() *mismatch {
	s := &mismatch{kind: w.kind, delivered: w.delivered}
	if w.informer != nil {
		s.version = w.informer.Version()
	}
	return s
}

func cachedObjects(informer *store.Informer, r dependency.Reference) []*store.Entry {
	if r.Name == "" {
		return informer.Entries(r.Namespace, r.Labels)
	}
	if obj := informer.Entry(r.Namespace, r.Name); obj != nil {
		return []*store.Entry{obj}
	}
	return nil
}

// sameObjects compares objects like the event filter, which ignores resource versions.
func sameObjects(policy *store.Policy, a, b []*store.Entry) bool {
	return slices.EqualFunc(a, b, func(x, y *store.Entry) bool { return x == y || !policy.Differ(x.Object(), y.Object()) })
}

// ReportStaleCache counts a missed change for each controller that watches the kind. Any other kind
// is one of the operator's own, such as Composition, and counts for all controllers.
func (e *Engine) ReportStaleCache(kind schema.GroupKind) {
	watches := e.watches.Subscribers(kind)
	subscribers := slices.Concat(slices.Collect(maps.Values(watches))...)
	for _, c := range e.allControllers() {
		if len(watches) == 0 || slices.Contains(subscribers, watch.Subscriber(subscriber{c})) {
			c.metrics.missed.Inc()
		}
	}
}
