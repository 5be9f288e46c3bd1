// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// CatchUp makes sure that later reads of the XR's references reflect every change that was made
// before the call. It also covers the references of the XR's claim and parent XRs in this process,
// because those pass what they read to the XR's spec.
//
// It sends one list request for each reference that this reconcile has not checked before. The
// error names a watch that is disconnected or behind, and is stable. A kind that is not served, or
// whose watch was never established, has no cache to check.
//
// parentPending is true if an ancestor may have yet to pass on a change from before the given time.
func (r *Reconcile) CatchUp(ctx context.Context, before time.Time) (parentPending bool, err error) {
	if err := r.catchUpWatches(ctx); err != nil {
		return false, err
	}
	return r.flushParents(ctx, before)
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

// upstreamReferences returns the object and its references, followed by those of its ancestors.
func (c *Controller) upstreamReferences(key types.NamespacedName) []dependency.Reference {
	lineage := c.lineage(key)
	refs := make([]dependency.Reference, 0, len(lineage))
	for _, o := range lineage {
		if o.controller == nil {
			continue
		}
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
