// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// Every event enqueues its XRs at once, and has a deadline. The queue asks burstDelay when it is about to
// start an XR, and keeps it until the earliest one. This file therefore affects when an XR is reconciled,
// but not whether it is.

const (
	// DefaultMaxBurstDelay is the default of BurstOptions.MaxDelay.
	DefaultMaxBurstDelay = 5 * time.Second
	// BurstWindow is how long an Ordinary change waits.
	BurstWindow = 100 * time.Millisecond
)

// A Change classifies an event by how long it can wait for others.
type Change uint8

const (
	// Urgent never waits. It covers edits, and all objects that the XR does not control.
	Urgent Change = iota
	// Ordinary is a change to a composed resource, or a write of the XR itself.
	Ordinary
	// Progress is a write to a new composed resource that is not ready yet.
	Progress
)

// BurstOptions lets changes in quick succession share a reconcile. With the zero value, none waits.
type BurstOptions struct {
	// MaxDelay is how long Progress waits. It also limits BurstWindow.
	MaxDelay time.Duration
	// Classify receives the events of the objects that an XR controls. For a creation old is nil; for a
	// deletion, current is. It is called concurrently, and must not modify its arguments.
	Classify func(old, current *unstructured.Unstructured) Change
}

func (o BurstOptions) delayOf(change Change) time.Duration {
	switch change {
	case Ordinary:
		return min(BurstWindow, o.MaxDelay)
	case Progress:
		return o.MaxDelay
	default:
		return 0
	}
}

// classifyComposed classifies an event for the XR that controls the object. An update of a partial
// object is Ordinary, because the omitted fields may have changed in any way.
func (c *Controller) classifyComposed(event *store.Event) Change {
	latest := event.Latest()
	if latest.Relations().ParentKind != c.kind.GroupKind() {
		return Urgent
	}
	isPartialUpdate := event.Old != nil && event.Current != nil && latest.Partial()
	if c.bursts.Classify == nil || isPartialUpdate {
		return Ordinary
	}
	return c.bursts.Classify(event.Objects())
}

// pendingChanges describes the events since an XR's last reconcile started. Controller.mu guards it.
type pendingChanges struct {
	// first is when the first event arrived, and due is the earliest deadline. Both are zero without one.
	first, due time.Time
	// edited and written are resource versions of the XR: those of its edits, and those of the
	// reconcile's writes. Nothing else identifies the operator's own writes. An event can precede the
	// response to its write, so they are compared late.
	edited, written []string
	// waited is how long the events of the last reconcile were meant to wait.
	waited time.Duration
}

// maxPendingEdits exceeds the number of times that one reconcile writes its XR.
const maxPendingEdits = 16

func (p *pendingChanges) add(now time.Time, delay time.Duration, editVersion string) {
	if due := now.Add(delay); p.due.IsZero() || due.Before(p.due) {
		p.first = cmp.Or(p.first, now)
		p.due = due
	}
	if editVersion != "" && len(p.edited) < maxPendingEdits {
		p.edited = append(p.edited, editVersion)
	}
}

func (p *pendingChanges) hasUserEdit() bool {
	return slices.ContainsFunc(p.edited, func(version string) bool { return !slices.Contains(p.written, version) })
}

func (p *pendingChanges) start(now time.Time) {
	*p = pendingChanges{waited: min(now.Sub(p.first), p.due.Sub(p.first))}
}

// burstDelay returns how much longer the XR must wait for further changes, or zero.
func (c *Controller) burstDelay(request reconcile.Request) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[request.NamespacedName]
	if !ok || state.pending.hasUserEdit() {
		return 0
	}
	return max(0, state.pending.due.Sub(c.engine.clock.Now()))
}

// flushBursts keeps bursts from delaying the next reconcile of each XR.
func (c *Controller) flushBursts(xrs ...types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, xr := range xrs {
		if state, ok := c.states[xr]; ok {
			state.pending.add(c.engine.clock.Now(), 0, "")
		}
	}
}
