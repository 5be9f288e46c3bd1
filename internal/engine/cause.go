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

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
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
	// byUser is true if the XR's spec or annotations changed, possibly by a user's edit. The
	// circuit breaker treats such events as unrelated to a loop.
	byUser bool

	// editVersion is the XR's resource version if its spec or metadata changed.
	editVersion string
	// forOwner classifies the event for owner. For any other XR, it is Urgent.
	forOwner Change
}

func (c *Controller) causeOf(kind schema.GroupVersionKind, old, current *unstructured.Unstructured) *Cause {
	obj := cmp.Or(current, old)
	return &Cause{
		Kind: kind, Object: nameOf(obj), Created: old == nil, Deleted: current == nil,
		at: c.engine.clock.Now(), owner: controllerOf(obj),
	}
}

// Time returns when the first of the coalesced events arrived.
func (c *Cause) Time() time.Time { return c.at }

// controllerOf returns the name of the object's controller, with the object's namespace. The kind
// is ignored: a mix-up needs a same-named XR of another kind that also depends on the object.
func controllerOf(obj *unstructured.Unstructured) types.NamespacedName {
	if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
		return types.NamespacedName{Namespace: obj.GetNamespace(), Name: owner.Name}
	}
	return types.NamespacedName{}
}

// causeOnXR returns the cause for an event on an XR itself.
func (c *Controller) causeOnXR(old, current *unstructured.Unstructured) *Cause {
	cause := c.causeOf(c.kind, old, current)
	cause.owner = cause.Object
	switch {
	case old == nil || current == nil || old.GetUID() != current.GetUID():
		cause.exempt = true
	case current.GetDeletionTimestamp() != nil && old.GetDeletionTimestamp() == nil:
		cause.exempt = true
	default:
		cause.byUser = old.GetGeneration() != current.GetGeneration() ||
			!maps.Equal(old.GetAnnotations(), current.GetAnnotations())
		cause.forOwner = Ordinary
		if cause.byUser || !reflect.DeepEqual(metadataOf(old), metadataOf(current)) {
			cause.editVersion = current.GetResourceVersion()
		}
	}
	return cause
}

// isChargeable reports whether the reconcile's writes count against the circuit breaker. A
// reconcile that no event triggered (c is nil) is not charged.
func (c *Cause) isChargeable() bool { return c != nil && !c.exempt }

// isOwnedBy reports whether the event is on the XR or on an object that it controls, and is not exempt.
func (c *Cause) isOwnedBy(xr types.NamespacedName) bool {
	inScope := xr.Namespace == "" || c.owner.Namespace == xr.Namespace
	return !c.exempt && c.owner.Name == xr.Name && inScope
}

func (c *Cause) changeFor(xr types.NamespacedName) Change {
	if c.isOwnedBy(xr) {
		return c.forOwner
	}
	return Urgent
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

// EnqueueForChange enqueues XRs for a change to an object that is watched outside the engine, such
// as a Composition. It bypasses the circuit breaker, because a new revision may fix an update loop.
func (c *Controller) EnqueueForChange(kind schema.GroupVersionKind, object types.NamespacedName, xrs ...types.NamespacedName) {
	c.trigger(&Cause{Kind: kind, Object: object, at: c.engine.clock.Now(), exempt: true}, xrs...)
}

// trigger records the cause and enqueues the XRs.
func (c *Controller) trigger(cause *Cause, xrs ...types.NamespacedName) {
	c.causes.add(cause, xrs...)
	c.enqueueFor(cause, xrs)
}

// Cause returns and clears the XR's pending cause. Call it once, before other reads. It returns
// nil if no event triggered the reconcile: at startup, after an informer sync, or on a requeue.
func (r *Reconcile) Cause() *Cause {
	c := r.controller
	cause, waited := c.startCause(r.key)
	r.cause = cause
	if cause == nil {
		return nil
	}
	now := c.engine.clock.Now()
	if !r.Circuit().Open { // The delays of throttling and of bursts are intentional.
		c.metrics.latency.Observe(max(0, now.Sub(cause.at)-waited).Seconds())
	}
	if cause.minInterval > 0 {
		c.recordTriggered(r.key, cause, now)
	}
	return cause
}

// startCause moves the XR's pending cause to its state, where it stays until finishCause. It also
// returns how long the XR has waited for a burst.
func (c *Controller) startCause(xr types.NamespacedName) (cause *Cause, waited time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	cause = c.causes.take(xr)
	if state, ok := c.states[xr]; ok {
		state.runningCause = cause
		waited = state.pending.waited
	}
	return cause, waited
}

func (c *Controller) finishCause(xr types.NamespacedName, aborted bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if state, ok := c.states[xr]; ok {
		state.runningCause = nil
		if !aborted {
			state.finished = true
		}
	}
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
	// The creation can be the later event, because other handlers can find a new XR in the store.
	createsXR := later.Created && later.exempt
	isFirstUnowned := earlier.isOwnedBy(xr) && !later.isOwnedBy(xr)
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
