// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"time"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/priority"
)

// Priority returns that with which the reconcile started.
func (r *Reconcile) Priority() priority.Level { return r.controller.queue.Priority(r.key) }

// CallPriority returns the current priority of the reconcile's function calls, which rises while other
// work waits for the reconcile. Any goroutine may call it.
func (r *Reconcile) CallPriority() priority.Level { return r.controller.queue.CallPriority(r.key) }

// FirstStart returns when the reconcile started or, after Postpone, when its first attempt did.
func (r *Reconcile) FirstStart() time.Time { return r.controller.queue.FirstStart(r.key) }

// Postpone repeats the reconcile with the same priority and fan-out, at the next event or after the delay.
func (r *Reconcile) Postpone(delay time.Duration) { r.controller.queue.Postpone(r.key, delay) }

// SetDeadline requests a bulk reconcile after the delay, in addition to the reconcile's result. An
// earlier reconcile replaces it.
func (r *Reconcile) SetDeadline(delay time.Duration) {
	r.controller.queue.AddAfter(reconcile.Request{NamespacedName: r.key}, delay)
}

// FollowUp requests a bulk reconcile after the delay, for a write that may cause no event. It waits in
// this reconcile's fan-out, so that a release does not fill the queue of deadlines.
func (r *Reconcile) FollowUp(delay time.Duration) { r.controller.queue.FollowUp(r.key, delay) }
