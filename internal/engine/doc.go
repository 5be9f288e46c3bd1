// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package engine starts and stops XR controllers at run time. Controllers share one watch per kind;
// see package watch.
//
// # Why no change is missed
//
// A change is missed if an XR depends on the object, did not read the change in its last reconcile,
// and is not enqueued. These ordering guarantees rule that out:
//
//	(a) An informer updates its cache before it delivers an event, and delivers events serially.
//	(b) The event handler loads the watch's subscribers, then looks up dependents in each
//	    subscriber's tracker, under the tracker's lock.
//	(c) A reconcile records a reference and subscribes to the watch, both under Manager.mu,
//	    before it gets the informer (Manager.Record).
//	(d) Sweep removes a subscriber or stops a watch only if the tracker has no reference to the
//	    kind. It checks and acts in one critical section of Manager.mu.
//	(e) Only an XR's own reconcile removes its references: when it ends without having used
//	    them, or when the XR was deleted.
//	(f) An XR that is enqueued during its reconcile is reconciled again afterwards.
//
// Suppose a reconcile records a reference, reads the object and keeps the reference. If a change
// was cached before the read, the reconcile saw it. Otherwise its event is delivered after the
// reference was recorded (a, c). The reference and the subscription still exist (d, e), so the
// handler finds the XR (b), which is reconciled again (f).
//
// # Restarts
//
// A restarted controller reconciles all its XRs. An informer is replaced after a watch failure,
// after a CRD or WatchPolicy change, or when a swept kind is referenced again:
//
//   - The watch is not readable until the new informer has synced. Manager.activate publishes the
//     informer under Manager.mu, then enqueues every XR that references the kind. By (c), this
//     includes XRs that read an earlier informer or timed out waiting.
//   - XRs that are blocked on a watch's first informer are skipped. They leave watch.waiting and
//     get the informer in one critical section, so they read it after (c).
//   - Events delivered before activation are handled normally.
//   - Manager.fail publishes a failure under Manager.mu before it enqueues the XRs, so their
//     reconciles report it. Blocked reconciles see it directly.
//
// # Events on XRs
//
// An event on an XR is compared with the hash that its last reconcile started from. Begin
// invalidates the hash before it reads the XR and sets it afterwards, under Controller.mu. An event
// is therefore dropped only if a reconcile started from the same content. When an XR informer
// syncs, all XRs are enqueued, including those deleted while the watch was down.
//
// A write may be reverted while a watch is disconnected, so that no event shows it. After a write
// to an XR, any event therefore enqueues it (Wrote). After a write to a composed resource, the XR
// is requeued, and reads from the API server if the cache is still stale.
//
// As a backstop, every XR is also reconciled once per sync interval. Package queue can delay a
// reconcile, but never drops it.
//
// # State of an XR
//
// The controller has one objectState per XR, to which the reconciler attaches its own (Attach). The
// state is dropped, and the attachment released, when a reconcile finds the XR deleted or recreated
// (replaceState), and when the controller is removed (Remove).
//
// # Locks
//
// Locks nest in these orders:
//
//	Engine.mu, Manager.mu, a tracker's lock
//	Engine.mu, Controller.mu, causes.mu
//	queue.Pool.mu, the lock of the XR informer's cache
//
// The queues of all controllers share Pool.mu, and call Controller.describe under it, so that takes
// no lock of the engine. forbiddenSet.mu and Writes.mu are leaf locks. None of these locks is held
// while waiting for a request, a sync or a channel.
package engine
