// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package engine

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// This file gives the tests in test/exclusive/engine access to internals. It is in no binary.

// For returns a handle without starting a reconcile, so that a test can perform a single step.
func (c *Controller) For(key types.NamespacedName) *Reconcile {
	return &Reconcile{controller: c, key: key}
}

// OnXR delivers an XR event and reports whether it enqueued the XR.
func OnXR(c *Controller, old, current *unstructured.Unstructured) bool { return c.onXR(old, current) }

// HavePendingCauses reports whether an event has enqueued each XR since its last reconcile started.
func HavePendingCauses(c *Controller, xrs []types.NamespacedName) bool {
	c.causes.mu.Lock()
	defer c.causes.mu.Unlock()
	return !slices.ContainsFunc(xrs, func(xr types.NamespacedName) bool {
		_, ok := c.causes.byXR[xr]
		return !ok
	})
}
