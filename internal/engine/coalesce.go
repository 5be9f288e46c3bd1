// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/burst"
)

// Every event enqueues its XRs at once. The queue asks burstDelay when it is about to start one, and
// keeps it if a burst is in progress. This file therefore affects when an XR is reconciled, but not
// whether it is.

// pendingChanges describes the events since an XR's last reconcile started. Controller.mu guards it.
type pendingChanges struct {
	burst burst.Burst
	// edited and written are resource versions of the XR: those of its edits, and those of the
	// reconcile's writes. An event can precede the response to its write, so they are compared late.
	edited, written []string
	// postponed is when the queue first kept the XR for this burst, or zero.
	postponed time.Time
	// waited is how long the queue kept the XR before the last reconcile.
	waited time.Duration
}

// maxPendingEdits exceeds the number of times that one reconcile writes its XR.
const maxPendingEdits = 16

func (p *pendingChanges) add(xr types.NamespacedName, cause *Cause, now time.Time) {
	p.burst.Add(now)
	if cause.exempt || cause.drift && cause.mayBeOwnWrite(xr) {
		p.burst.Flush()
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
	next := pendingChanges{burst: p.burst}
	if !p.postponed.IsZero() {
		next.waited = now.Sub(p.postponed)
	}
	*p = next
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
	wait := state.pending.burst.Wait(now, c.maxBurstDelay)
	if wait > 0 {
		c.observer.postponed(request.NamespacedName, now.Add(wait))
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

// finishBurstLocked records the writes of a finished reconcile, each of which causes an event.
func (c *Controller) finishBurstLocked(xr types.NamespacedName, state *objectState, writes []dependency.Write, now time.Time) {
	count, reverted := len(state.pending.written), false
	for _, w := range writes {
		if object := writtenObject(w); object.Kind != c.kind || object.Name != xr {
			count++
		}
		reverted = reverted || w.DriftCorrected
	}
	state.pending.burst.Finish(now, count, reverted)
}

// mayBeDrift reports whether an event changed the set of fields that an XR has applied to the object.
// The API server removes a field from that set when another client changes its value.
func mayBeDrift(old, current *unstructured.Unstructured) bool {
	return old != nil && (current == nil || !reflect.DeepEqual(composedFields(old), composedFields(current)))
}

func composedFields(obj *unstructured.Unstructured) (sets []any) {
	value, _, _ := unstructured.NestedFieldNoCopy(obj.Object, "metadata", "managedFields")
	entries, _ := value.([]any)
	for _, e := range entries {
		entry, _ := e.(map[string]any)
		if manager, _ := entry["manager"].(string); strings.HasPrefix(manager, v1.ComposedFieldManagerPrefix) {
			sets = append(sets, entry["fieldsV1"])
		}
	}
	return sets
}
