// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

// subscriber adapts a Controller to watch.Subscriber.
type subscriber struct{ *Controller }

func (s subscriber) References(gvk schema.GroupVersionKind) bool { return s.tracker.HasKind(gvk) }

func (s subscriber) Joined(gvk schema.GroupVersionKind) {
	starts, _ := s.watchCounters(gvk)
	starts.Inc()
}

func (s subscriber) Left(gvk schema.GroupVersionKind) {
	_, stops := s.watchCounters(gvk)
	stops.Inc()
}

func (s subscriber) OnEvent(gvk schema.GroupVersionKind, policy *store.Policy, event *store.Event) {
	matchedXR := false
	if s.kind == gvk {
		matchedXR = s.onXR(event.Objects())
	}
	matchedDependents := s.onDependency(gvk, policy, event)
	if matchedXR || matchedDependents {
		s.metrics.matched.Inc()
	}
}

func (s subscriber) OnSynced(gvk schema.GroupVersionKind, informer *store.Informer, waiting sets.Set[types.NamespacedName]) {
	if s.kind == gvk {
		s.enqueueAll(informer)
	}
	s.Enqueue(slices.DeleteFunc(s.tracker.DependentsOfKind(nil, gvk), waiting.Has)...)
}

func (s subscriber) OnFailed(gvk schema.GroupVersionKind, waiting sets.Set[types.NamespacedName]) {
	s.recheck(slices.DeleteFunc(s.tracker.DependentsOfKind(nil, gvk), waiting.Has)...)
}

// SetPolicies replaces the WatchPolicies. It relists the kinds whose policy changed and retries the
// reconciles that were forbidden.
func (e *Engine) SetPolicies(p *store.Policies) {
	previous := e.watches.Policies()
	e.watches.SetPolicies(p)
	e.enqueueFiltered(previous, p)
	e.retryForbidden()
}

// RBACChanged retries failed watches and forbidden reconciles. Call it when the operator's RBAC
// permissions change.
func (e *Engine) RBACChanged() {
	e.watches.RetryFailed()
	e.retryForbidden()
}

func (e *Engine) retryForbidden() {
	for _, c := range e.allControllers() {
		c.retryForbidden()
	}
}

// KindChanged notifies the watches that a CRD was created, updated or deleted.
func (e *Engine) KindChanged(crd schema.GroupResource) { e.watches.KindChanged(crd) }

// Sweep stops the watches that no controller needs, and waits for them.
func (e *Engine) Sweep() { e.watches.Sweep() }

// Watches describes all watches, sorted by kind.
func (e *Engine) Watches() []watch.Info { return e.watches.Watches() }

// Watch describes the kind's watch. The state is Starting if there is none.
func (e *Engine) Watch(gvk schema.GroupVersionKind) watch.Info { return e.watches.Watch(gvk) }

// Usage returns the cache usage of each kind to which the named WatchPolicy applies.
func (e *Engine) Usage(policy string) map[schema.GroupVersionKind]store.Usage {
	return e.watches.Usage(policy)
}

// Referenced returns the resources that XRs depend on. See [watch.Manager.Referenced].
func (e *Engine) Referenced() (resources []schema.GroupResource, changed <-chan struct{}) {
	return e.watches.Referenced()
}
