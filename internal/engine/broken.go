// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build brokenordering

package engine

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// This file deliberately violates record-before-read, to prove that the soak test detects it.

// Peek returns the kind's live informer, or nil, without recording a dependency.
func (c *Controller) Peek(gvk schema.GroupVersionKind) *store.Informer {
	if s := c.engine.watches.Snapshot(gvk); s.Live {
		return s.Informer
	}
	return nil
}

// SweepInTwoSteps is a racy Sweep: it releases the lock and calls wait between selecting the
// unneeded watches and stopping them.
func (e *Engine) SweepInTwoSteps(wait func()) { e.watches.SweepInTwoSteps(wait) }
