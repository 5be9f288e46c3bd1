// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// holdRecheckInterval is the minimum time between two evaluations of all holds.
const holdRecheckInterval = time.Second

// A Protection describes how WatchPolicies affect an XR's deletion of one of its resources.
type Protection struct {
	// Policy names a WatchPolicy that denies deletions, and covers the resource or an object that is
	// deleted with it. If it is empty, the other fields are false.
	Policy string
	// Required is true if another XR requires such an object.
	Required bool
	// Incomplete is true if another XR has not succeeded since its controller started.
	Incomplete bool
}

// holdSet holds the XRs whose undesired resources a WatchPolicy covers. A change to another XR's
// requirements is no event for these XRs, so the engine enqueues them.
type holdSet struct {
	byXR     sync.Map      // from holder to *hold
	outdated chan struct{} // has capacity 1
}

type holder struct {
	controller *Controller
	key        types.NamespacedName
}

// A hold is the immutable argument and result of a call of Protections.
type hold struct {
	objects     []*unstructured.Unstructured
	protections []Protection
}

func (s *holdSet) invalidate() {
	select {
	case s.outdated <- struct{}{}:
	default:
	}
}

// Protections returns the Protection of each undesired resource of the XR, and enqueues the XR when
// the result changes. It makes no request. The objects must not be modified afterwards.
func (r *Reconcile) Protections(undesired []*unstructured.Unstructured) []Protection {
	h, holds := holder{r.controller, r.key}, &r.controller.engine.holds
	protections := h.evaluate(undesired)
	if slices.ContainsFunc(protections, func(p Protection) bool { return p.Policy != "" }) {
		holds.byXR.Store(h, &hold{undesired, protections}) // Finish rechecks it
	} else {
		holds.byXR.Delete(h)
	}
	return protections
}

func (h holder) evaluate(objects []*unstructured.Unstructured) []Protection {
	if len(objects) == 0 {
		return nil
	}
	e := h.controller.engine
	protections := make([]Protection, len(objects))
	isIncomplete := sync.OnceValue(h.othersAreIncomplete)
	for i, obj := range objects {
		var effects Effects
		switch e.protect(context.Background(), &effects, e.rootOf(obj.GroupVersionKind().GroupKind(), obj)); {
		case effects.DeniedBy != "":
			protections[i] = Protection{Policy: effects.DeniedBy, Required: true}
		case effects.CoveredBy != "":
			protections[i] = Protection{Policy: effects.CoveredBy, Incomplete: isIncomplete()}
		}
	}
	return protections
}

func (h holder) othersAreIncomplete() bool {
	c := h.controller
	count := c.engine.IncompleteXRs()
	c.mu.Lock()
	defer c.mu.Unlock()
	if state, ok := c.states[h.key]; ok && !state.succeeded {
		count--
	}
	return count > 0
}

// recheckHolds evaluates the holds after reconciles and policy changes, until the engine stops.
func (e *Engine) recheckHolds() {
	for {
		select {
		case <-e.holds.outdated:
		case <-e.ctx.Done():
			return
		}
		e.holds.byXR.Range(func(key, value any) bool {
			h, last := key.(holder), value.(*hold)
			current, _ := e.Controller(h.controller.id)
			if current != h.controller {
				e.holds.byXR.Delete(h) // The next controller reconciles every XR.
			} else if !slices.Equal(h.evaluate(last.objects), last.protections) && e.holds.byXR.CompareAndDelete(h, last) {
				h.controller.Enqueue(h.key)
			}
			return e.ctx.Err() == nil
		})
		select {
		case <-time.After(holdRecheckInterval):
		case <-e.ctx.Done():
			return
		}
	}
}
