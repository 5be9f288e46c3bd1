// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// observer is notified of one controller's activity. Its methods are called concurrently.
type observer interface {
	// run does background work until ctx is canceled.
	run(ctx context.Context)
	// enqueued is called before XRs are added to the queue, to be reconciled at the given time.
	enqueued(xrs []types.NamespacedName, at time.Time)
	// postponed is called, with Controller.mu held, when the queue keeps an XR until the given time.
	postponed(xr types.NamespacedName, until time.Time)
	// started and finished are called before and after each reconcile.
	started(xr types.NamespacedName)
	finished(xr types.NamespacedName)
	// read is called when a reconcile resolves a reference.
	read(xr types.NamespacedName, resolved resolvedReference)
	// tracked is called when a reconcile has replaced the XR's dependencies.
	tracked(xr types.NamespacedName, composed []dependency.Reference, required []dependency.Requirement)
	// forgotten is called when a reconcile finds that the XR was deleted.
	forgotten(xr types.NamespacedName)
}

// noopObserver is the observer unless Config.VerifyInterval is set.
type noopObserver struct{}

func (noopObserver) run(context.Context)                          {}
func (noopObserver) enqueued([]types.NamespacedName, time.Time)   {}
func (noopObserver) postponed(types.NamespacedName, time.Time)    {}
func (noopObserver) started(types.NamespacedName)                 {}
func (noopObserver) finished(types.NamespacedName)                {}
func (noopObserver) read(types.NamespacedName, resolvedReference) {}
func (noopObserver) forgotten(types.NamespacedName)               {}

func (noopObserver) tracked(types.NamespacedName, []dependency.Reference, []dependency.Requirement) {}

// Verifies reports whether RecordRead has any effect, so callers can skip computing its arguments.
func (r *Reconcile) Verifies() bool { return r.controller.observer != noopObserver{} }

// RecordRead reports the objects to which a reference resolved in the XR's current reconcile. Nil
// objects are ignored.
func (r *Reconcile) RecordRead(ref dependency.Reference, objects ...*store.Entry) {
	r.controller.observer.read(r.key, resolvedReference{ref, slices.DeleteFunc(objects, func(o *store.Entry) bool { return o == nil })})
}
