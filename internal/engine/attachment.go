// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "k8s.io/apimachinery/pkg/types"

// An Attachment is the state that a reconciler keeps for one object between reconciles. The engine
// keeps it for as long as the object has the same UID. Reconciles of one object never overlap, so it
// needs no lock.
type Attachment interface {
	// Release frees the object's data in stores outside the Attachment. The engine calls it once,
	// when the object was deleted or recreated, or when its controller is removed. It does not
	// overlap with another reconcile of the object, and must neither block nor call the engine.
	Release()
}

// Attach returns the object's Attachment. The object must exist.
//
// It calls create in the object's first reconcile by this controller. If the controller was
// restarted, the result replaces the previous controller's Attachment, which is not released: data
// in process-wide stores, such as cached responses, survives an edit of the XRD.
func (r *Reconcile) Attach(create func() Attachment) Attachment {
	c := r.controller
	c.mu.Lock()
	state := c.states[r.key]
	c.mu.Unlock()
	if !state.attached {
		state.attachment = create()
		state.attached = true
	}
	return state.attachment
}

// replaceState drops the object's state, dependencies and Attachment, if it has any. next is the new
// state, or nil if the object was deleted. Only the object's reconcile may call it.
func (c *Controller) replaceState(name types.NamespacedName, next *objectState) {
	c.mu.Lock()
	state, ok := c.states[name]
	if ok {
		c.markUntrackedLocked(state)
		if state.isOpen() {
			c.countOpenLocked(-1)
		}
	}
	if next == nil {
		delete(c.states, name)
	} else {
		c.states[name] = next
	}
	c.mu.Unlock()

	c.forbidden.drop(name)
	c.tracker.Forget(name)
	if ok {
		state.release()
	}
}

func (state *objectState) release() {
	if state.attachment != nil {
		state.attachment.Release()
	}
}
