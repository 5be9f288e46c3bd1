// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/engine/queue"
)

// A FanOut collects the XRs that one event concerns, in all controllers. Their number decides the
// event's priority and its place in the queue, so none is enqueued before all are known.
//
// Each role has its own number. A claim, a Usage or a WatchOperation therefore never makes an event
// larger for the XRs. The zero value is empty. It is not safe for concurrent use.
type FanOut struct{ parts []fanOutPart }

// A fanOutPart has distinct XRs of one controller.
type fanOutPart struct {
	controller *Controller
	xrs        []types.NamespacedName
	// cause is set only for the event of a watch, which means something else to each controller.
	cause *Cause
}

// Add adds the XRs of a controller, and ignores duplicates among them. Call it once for each controller.
func (f *FanOut) Add(c *Controller, xrs ...types.NamespacedName) {
	part := fanOutPart{controller: c}
	seen := sets.New[types.NamespacedName]()
	for _, xr := range xrs {
		if !seen.Has(xr) {
			seen.Insert(xr)
			part.xrs = append(part.xrs, xr)
		}
	}
	if len(part.xrs) > 0 {
		f.parts = append(f.parts, part)
	}
}

// EnqueueForChange enqueues the XRs for a change to an object that is watched outside the engine, such
// as a Composition. It bypasses the circuit breaker, because a new revision may fix an update loop.
func (f *FanOut) EnqueueForChange(kind schema.GroupVersionKind, object types.NamespacedName) {
	f.each(func(p fanOutPart, size int) {
		cause := &Cause{Kind: kind, Object: object, at: p.controller.engine.clock.Now(), exempt: true}
		p.controller.trigger(cause, size, p.xrs...)
	})
}

// trigger enqueues the XRs of each part for its cause.
func (f *FanOut) trigger() {
	f.each(func(p fanOutPart, size int) { p.controller.trigger(p.cause, size, p.xrs...) })
}

// enqueue enqueues the XRs without a cause and without throttling.
func (f *FanOut) enqueue(change queue.Change) {
	f.each(func(p fanOutPart, size int) { p.controller.notify(queue.Event{Change: change, FanOut: size}, p.xrs) })
}

// each passes each part to send, with the size of the fan-out for its role.
func (f *FanOut) each(send func(p fanOutPart, size int)) {
	sizes := map[Role]int{}
	for _, p := range f.parts {
		sizes[p.controller.id.Role] += len(p.xrs)
	}
	for _, p := range f.parts {
		send(p, sizes[p.controller.id.Role])
	}
}
