// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/store"
)

// CatchUp makes sure that later reads of the XR's references reflect every change that was made
// before the call. It also covers the references of the XR's claim and parent XRs in this process,
// because those pass what they read to the XR's spec.
//
// It sends one list request for each reference that this reconcile has not checked before. The
// error names a watch that is disconnected or behind, and is stable. A kind that is not served, or
// whose watch was never established, has no cache to check.
func (r *Reconcile) CatchUp(ctx context.Context) error {
	watches := r.controller.engine.watches
	refs := r.controller.upstreamReferences(r.key)
	// All connections come first, so that retries during an outage make no request.
	for _, ref := range refs {
		if s := watches.Snapshot(ref.GVK); s.Informer != nil && !s.Unserved && (!s.Live || !s.Informer.Connected()) {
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

// upstreamReferences returns the object and its references, followed by those of its ancestors.
func (c *Controller) upstreamReferences(key types.NamespacedName) []dependency.Reference {
	var refs []dependency.Reference
	var seen []types.UID // users can write cyclic owner references
	for c != nil {
		refs = append(refs, dependency.Reference{GVK: c.kind, Namespace: key.Namespace, Name: key.Name})
		refs = append(refs, c.tracker.References(key)...)
		obj := c.cached(key)
		if obj == nil || slices.Contains(seen, obj.GetUID()) {
			break
		}
		seen = append(seen, obj.GetUID())
		c, key = c.engine.parentOf(obj)
	}
	return refs
}

func (c *Controller) cached(key types.NamespacedName) *unstructured.Unstructured {
	if informer := c.Informer(); informer != nil {
		return informer.Get(key.Namespace, key.Name)
	}
	return nil
}

// parentOf returns the controller and key of the XR or claim that writes the object's spec, or nil.
func (e *Engine) parentOf(obj *unstructured.Unstructured) (*Controller, types.NamespacedName) {
	ref, _, _ := unstructured.NestedStringMap(obj.Object, "spec", "claimRef")
	kind := schema.FromAPIVersionAndKind(ref["apiVersion"], ref["kind"]).GroupKind()
	key := types.NamespacedName{Namespace: ref["namespace"], Name: ref["name"]}
	if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
		kind, key = schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind(), controllerOf(obj)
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
