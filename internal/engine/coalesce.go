// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/engine/burst"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// Every event enqueues its XRs at once. The queue asks burstDelay when it is about to start one, and
// keeps it if a burst is in progress. This file therefore affects when an XR is reconciled, but not
// whether it is.

// BurstOptions lets changes in quick succession share a reconcile. With the zero value, none waits.
type BurstOptions struct {
	// MaxDelay limits how long a change waits.
	MaxDelay time.Duration
	// OfXR classifies an update of an XR, and OfComposed an event on an object that an XR controls.
	OfXR, OfComposed Classifier
}

// A Classifier tells how long an event can wait. For a creation old is nil; for a deletion, current is.
// It is called concurrently, and must not modify its arguments. Without one, all events are Ordinary.
type Classifier func(old, current *unstructured.Unstructured) burst.Change

func (f Classifier) classify(old, current *unstructured.Unstructured) burst.Change {
	if f == nil {
		return burst.Ordinary
	}
	return f(old, current)
}

// classifyComposed classifies an event for the XR that controls the object. An update of a partial
// object is Ordinary, because the omitted fields may have changed in any way.
func (c *Controller) classifyComposed(event *store.Event) burst.Change {
	isUpdate := event.Old != nil && event.Current != nil
	if latest := event.Latest(); latest.Relations().ParentKind != c.kind.GroupKind() || isUpdate && latest.Partial() {
		return burst.Ordinary
	}
	return c.bursts.OfComposed.classify(event.Objects())
}

// pendingChanges describes the events since an XR's last reconcile started. Controller.mu guards it.
type pendingChanges struct {
	burst burst.Burst
	// edited and written are resource versions of the XR: those of its edits, and those of the
	// reconcile's writes. An event can precede the response to its write, so they are compared late.
	edited, written []string
	// postponed is when the queue first kept the XR for this burst, and due is when it last meant
	// to release it. Both are zero if it has not kept the XR.
	postponed, due time.Time
	// waited is how long the queue kept the XR before the last reconcile.
	waited time.Duration
}

// maxPendingEdits exceeds the number of times that one reconcile writes its XR.
const maxPendingEdits = 16

func (p *pendingChanges) add(xr types.NamespacedName, cause *Cause, now time.Time) {
	switch {
	case cause.exempt:
		p.burst.Add(now, burst.Urgent)
	case cause.mayBeOwnWrite(xr):
		p.burst.Add(now, cause.forOwner)
	default:
		p.burst.Add(now, burst.Ordinary)
	}
	if cause.editVersion != "" && len(p.edited) < maxPendingEdits {
		p.edited = append(p.edited, cause.editVersion)
	}
}

func (p *pendingChanges) hasUserEdit() bool {
	return slices.ContainsFunc(p.edited, func(version string) bool { return !slices.Contains(p.written, version) })
}

func (p *pendingChanges) start(now time.Time) {
	p.burst.Start()
	*p = pendingChanges{burst: p.burst, waited: min(now.Sub(p.postponed), p.due.Sub(p.postponed))}
}

// burstDelay returns how much longer the XR must wait for the end of a burst, or zero.
func (c *Controller) burstDelay(request reconcile.Request) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[request.NamespacedName]
	if !ok || state.pending.hasUserEdit() {
		return 0
	}
	now := c.engine.clock.Now()
	wait := state.pending.burst.Wait(now, c.bursts.MaxDelay)
	if wait > 0 {
		state.pending.due = now.Add(wait)
		c.observer.postponed(request.NamespacedName, state.pending.due)
		if state.pending.postponed.IsZero() {
			state.pending.postponed = now
		}
	}
	return wait
}

// flushBursts keeps bursts from delaying the next reconcile of each XR.
func (c *Controller) flushBursts(xrs ...types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, xr := range xrs {
		if state, ok := c.states[xr]; ok {
			state.pending.burst.Flush()
		}
	}
}

// finishBurst records the outcome of the XR's reconcile.
func (c *Controller) finishBurst(xr types.NamespacedName, o Outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[xr]
	if !ok {
		return
	}
	result := burst.Result{Writes: len(state.pending.written), Unready: o.Unready}
	for _, w := range o.Writes {
		if object := writtenObject(w); object.Kind != c.kind || object.Name != xr {
			result.Writes++
		}
		result.Reverted = result.Reverted || w.DriftCorrected
	}
	state.pending.burst.Finish(c.engine.clock.Now(), result)
	if o.Urgent {
		state.pending.burst.Flush()
	}
}
