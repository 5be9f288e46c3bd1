// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// CatchUp makes sure that later reads of the XR's references reflect every change that was made
// before the call. It also covers the references of the XR's claim and parent XRs in this process,
// because those pass what they read to the XR's spec.
//
// It sends one list request for each reference that this reconcile has not checked before. The
// error names a watch that is disconnected or behind, and is stable. A kind that is not served, or
// whose watch was never established, has no cache to check.
//
// parentPending is true if a parent XR has yet to pass on a change that it received before the given time.
func (r *Reconcile) CatchUp(ctx context.Context, before time.Time) (parentPending bool, err error) {
	if err := r.catchUpWatches(ctx); err != nil {
		return false, err
	}
	return r.flushParents(before), nil
}

func (r *Reconcile) catchUpWatches(ctx context.Context) error {
	watches := r.controller.engine.watches
	refs := r.controller.upstreamReferences(r.key)
	// All connections come first, so that retries during an outage make no request.
	for _, ref := range refs {
		s := watches.Snapshot(ref.GVK)
		if s.Informer == nil || s.Unserved {
			continue // There is no cache to check.
		}
		if !s.Live || !s.Informer.Connected() {
			return fmt.Errorf("the watch of %s %w", kindText(ref.GVK), store.ErrDisconnected)
		}
	}
	if r.caughtUp == nil {
		r.caughtUp = map[string]bool{}
	}
	for _, ref := range refs {
		s := watches.Snapshot(ref.GVK)
		if r.caughtUp[ref.String()] || !s.Live {
			continue
		}
		if err := s.Informer.CatchUp(ctx, ref.Namespace, ref.Name, ref.Labels); err != nil {
			return fmt.Errorf("the watch of %s %w", kindText(ref.GVK), err)
		}
		r.caughtUp[ref.String()] = true
	}
	return nil
}

// flushParents reports whether a parent XR in this process has yet to finish its reconcile for an
// event that arrived, or a response that expired, before the given time. It enqueues such a parent
// without throttling, and ahead of periodic work. Later events do not count, so that a busy parent
// cannot keep the caller waiting. A parent that has yielded always counts, because it has planned
// writes that may restore what the caller would delete.
func (r *Reconcile) flushParents(before time.Time) (waiting bool) {
	precedes := func(cause *Cause) bool { return cause != nil && cause.at.Before(before) }
	for _, parent := range r.controller.lineage(r.key)[1:] {
		if parent.controller.id.Role != RoleComposite {
			continue
		}
		queued, running := parent.controller.unfinishedCauses(parent.key)
		needsRun := precedes(queued) || parent.controller.expiredBefore(parent.key, before)
		if needsRun {
			parent.controller.Enqueue(parent.key)
		}
		waiting = waiting || needsRun || precedes(running) || parent.controller.hasYielded(parent.key)
	}
	return waiting
}

// upstreamReferences returns the object and its references, followed by those of its ancestors.
func (c *Controller) upstreamReferences(key types.NamespacedName) []dependency.Reference {
	lineage := c.lineage(key)
	refs := make([]dependency.Reference, 0, len(lineage))
	for _, o := range lineage {
		refs = append(refs, dependency.Reference{GVK: o.controller.kind, Namespace: o.key.Namespace, Name: o.key.Name})
		refs = append(refs, o.controller.tracker.References(o.key)...)
	}
	return refs
}

// A reconciled identifies an object and its controller.
type reconciled struct {
	controller *Controller
	key        types.NamespacedName
}

// lineage returns the object, followed by its ancestors.
func (c *Controller) lineage(key types.NamespacedName) []reconciled {
	var all []reconciled
	// Users can write cyclic owner references.
	for c != nil && !slices.Contains(all, reconciled{c, key}) {
		all = append(all, reconciled{c, key})
		obj := c.cached(key)
		if obj == nil {
			break
		}
		c, key = c.engine.parentOf(obj)
	}
	return all
}

// Lineage returns the cached XR, followed by its parent XRs and its claim. They must not be modified.
func (r *Reconcile) Lineage() (objects []*unstructured.Unstructured) {
	for _, o := range r.controller.lineage(r.key) {
		if obj := o.controller.cached(o.key); obj != nil {
			objects = append(objects, obj)
		}
	}
	return objects
}

func (c *Controller) cached(key types.NamespacedName) *unstructured.Unstructured {
	if informer := c.Informer(); informer != nil {
		return informer.Get(key.Namespace, key.Name)
	}
	return nil
}

// parentOf returns the controller and key of the XR or claim that writes the object's spec, or nil.
func (e *Engine) parentOf(obj *unstructured.Unstructured) (*Controller, types.NamespacedName) {
	kind, key := xr.New(obj, true).ClaimRef()
	if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
		kind = schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind()
		key = types.NamespacedName{Namespace: obj.GetNamespace(), Name: owner.Name}
	}
	for _, c := range e.allControllers() {
		if c.kind.GroupKind() != kind {
			continue
		}
		if informer := e.watches.Snapshot(c.kind).Informer; informer != nil && !informer.Kind().Namespaced {
			key.Namespace = ""
		}
		return c, key
	}
	return nil, key
}
