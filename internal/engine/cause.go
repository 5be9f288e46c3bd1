// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/engine/queue"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

// A Cause is the event that triggered a reconcile. If several events share a reconcile, mergeCauses
// selects one.
type Cause struct {
	// Kind and Object identify the changed object, which may be the XR itself.
	Kind   schema.GroupVersionKind
	Object types.NamespacedName
	// Created and Deleted are both false for an update, and for an event from outside the engine.
	Created, Deleted bool

	at time.Time

	// owner is the XR that controls the object or, for an event on an XR, that XR. It is zero if
	// there is none.
	owner types.NamespacedName

	// minInterval is the minimum time between an XR's reconciles for events of this kind.
	minInterval time.Duration

	// exempt is true for events that cannot be part of an update loop: the XR's creation or
	// deletion, or a Composition or Function change. They bypass the circuit breaker.
	exempt bool
	// editsSpec is true if the XR's spec or annotations changed. The circuit breaker treats such
	// events as unrelated to a loop.
	editsSpec bool

	// version is the object's resource version or queue.VersionDeleted. It is empty for an event from
	// outside the engine.
	version string
	// forOwner classifies the event for owner. For any other XR, it is queue.Peer if ofPeer is true, and
	// otherwise queue.Required.
	forOwner queue.Change
	ofPeer   bool
}

func (c *Controller) causeOf(kind schema.GroupVersionKind, old, current *unstructured.Unstructured) *Cause {
	obj := cmp.Or(current, old)
	cause := &Cause{
		Kind: kind, Object: nameOf(obj), Created: old == nil, Deleted: current == nil,
		at: c.engine.clock.Now(), version: obj.GetResourceVersion(),
	}
	startsDeletion := old != nil && old.GetDeletionTimestamp() == nil && obj.GetDeletionTimestamp() != nil
	if cause.Deleted || startsDeletion {
		cause.version = queue.VersionDeleted
	}
	return cause
}

// Time returns when the first of the coalesced events arrived.
func (c *Cause) Time() time.Time { return c.at }

// causeOnXR returns the cause for an event on an XR itself.
func (c *Controller) causeOnXR(old, current *unstructured.Unstructured) *Cause {
	cause := c.causeOf(c.kind, old, current)
	cause.owner = cause.Object
	switch {
	case cause.version == queue.VersionDeleted:
		cause.forOwner = queue.XRDeleted
		cause.exempt = true
	case old == nil || old.GetUID() != current.GetUID():
		cause.forOwner = queue.XREdited
		cause.exempt = true
	case old.GetGeneration() != current.GetGeneration() || !maps.Equal(old.GetAnnotations(), current.GetAnnotations()):
		cause.forOwner = queue.XREdited
		cause.editsSpec = true
	case !reflect.DeepEqual(metadataOf(old), metadataOf(current)):
		cause.forOwner = queue.XREdited
	case health.IsReady(current) && !health.IsReady(old):
		cause.forOwner = queue.XRReady
	default:
		cause.forOwner = queue.XRStatus
	}
	return cause
}

// isChargeable reports whether the reconcile's writes count against the circuit breaker. A
// reconcile that no event triggered (c is nil) is not charged.
func (c *Cause) isChargeable() bool { return c != nil && !c.exempt }

// isOwnedBy reports whether the event is on the XR or on an object that it controls.
func (c *Cause) isOwnedBy(xr types.NamespacedName) bool {
	inScope := xr.Namespace == "" || c.owner.Namespace == xr.Namespace
	return c.owner.Name == xr.Name && inScope
}

func (c *Cause) changeFor(xr types.NamespacedName) queue.Change {
	if c.isOwnedBy(xr) {
		return c.forOwner
	}
	if c.ofPeer {
		return queue.Peer
	}
	return queue.Required
}

// String returns "Kind namespace/name", or "Kind name" for a cluster-scoped object.
func (c *Cause) String() string {
	name := c.Object.Name
	if c.Object.Namespace != "" {
		name = c.Object.String()
	}
	return fmt.Sprintf("%s %s", c.Kind.Kind, name)
}

// Describe is like String, for the events and conditions of an XR in the namespace. It does not name
// an object in another namespace, which the XR's readers may not be allowed to see.
func (c *Cause) Describe(namespace string) string {
	if namespace != "" && c.Object.Namespace != "" && c.Object.Namespace != namespace {
		return c.Kind.Kind + " in another namespace"
	}
	return c.String()
}

// Cause returns and clears the XR's pending cause. Call it once, before other reads. It returns
// nil if no event triggered the reconcile: at startup, after an informer sync, or on a requeue.
func (r *Reconcile) Cause() *Cause {
	c := r.controller
	cause := c.startCause(r.key)
	r.cause = cause
	if cause == nil {
		return nil
	}
	r.due = c.startWait(r.key, cause)
	if cause.minInterval > 0 {
		c.recordTriggered(r.key, cause, c.engine.clock.Now())
	}
	return cause
}

// startCause moves the XR's pending cause to its state, where it stays until Finish.
func (c *Controller) startCause(xr types.NamespacedName) *Cause {
	c.mu.Lock()
	defer c.mu.Unlock()
	cause := c.causes.take(xr)
	if state, ok := c.states[xr]; ok {
		state.runningCause = cause
	}
	return cause
}

// unfinishedCauses returns the causes of the XR's next and current reconciles. Each may be nil.
func (c *Controller) unfinishedCauses(xr types.NamespacedName) (queued, running *Cause) {
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[xr]
	if !ok {
		return nil, nil
	}
	return c.causes.peek(xr), state.runningCause
}

func (c *Controller) recordTriggered(xr types.NamespacedName, cause *Cause, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[xr]
	if !ok {
		return
	}
	if state.lastTriggeredByKind == nil {
		state.lastTriggeredByKind = map[schema.GroupVersionKind]time.Time{}
	}
	state.lastTriggeredByKind[cause.Kind] = now
}

// minIntervalDelay returns the time left of the minimum interval for the cause's kind.
func (state *objectState) minIntervalDelay(cause *Cause, now time.Time) time.Duration {
	last, ok := state.lastTriggeredByKind[cause.Kind]
	if !ok || cause.minInterval == 0 {
		return 0
	}
	return max(0, cause.minInterval-now.Sub(last))
}

// causesShrinkThreshold is the peak size above which an emptied map is released.
const causesShrinkThreshold = 1024

// causes holds the cause of each pending reconcile. XRs enqueued by one event share a Cause.
type causes struct {
	mu   sync.Mutex
	byXR map[types.NamespacedName]*Cause // guarded by mu
	peak int                             // largest size of byXR; guarded by mu
}

func (c *causes) add(cause *Cause, xrs ...types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byXR == nil {
		c.byXR = map[types.NamespacedName]*Cause{}
	}
	for _, xr := range xrs {
		c.byXR[xr] = mergeCauses(xr, c.byXR[xr], cause)
	}
	c.peak = max(c.peak, len(c.byXR))
}

// mergeCauses selects the cause to report for two coalesced events. It prefers the XR's creation,
// then an event on an object that the XR does not own, and then the earlier event. The result has
// the earlier timestamp.
func mergeCauses(xr types.NamespacedName, earlier, later *Cause) *Cause {
	if earlier == nil {
		return later
	}
	if later.at.Before(earlier.at) { // An aborted reconcile returns its cause.
		return mergeCauses(xr, later, earlier)
	}
	// The creation can be the later event, because other handlers can find a new XR in the store.
	createsXR := later.Created && later.exempt
	mayBeEcho := func(c *Cause) bool { return c.isOwnedBy(xr) && !c.exempt }
	isFirstUnowned := mayBeEcho(earlier) && !mayBeEcho(later)
	if !createsXR && !isFirstUnowned {
		return earlier
	}
	out := *later
	out.at = earlier.at
	return &out
}

func (c *causes) peek(xr types.NamespacedName) *Cause {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byXR[xr]
}

func (c *causes) take(xr types.NamespacedName) *Cause {
	c.mu.Lock()
	defer c.mu.Unlock()
	cause := c.byXR[xr]
	delete(c.byXR, xr)
	if len(c.byXR) == 0 && c.peak > causesShrinkThreshold {
		// Go maps do not shrink.
		c.byXR = nil
		c.peak = 0
	}
	return cause
}
