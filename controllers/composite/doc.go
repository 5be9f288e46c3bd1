// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package composite is the controller of composite resources (XRs). controllers/definition creates one
// Reconciler per XR kind when the kind's CRD is established.
//
// It connects package composer, which reconciles one XR, to the engine: it provides the informers that the
// stages read (adapter.go), keeps each XR's state between reconciles (state.go), reads consistently during a
// turn to allocate (turn.go), and schedules the next reconcile (requeue.go).
//
// The engine enqueues an XR when the XR or a dependency changes. SetupWatches enqueues it when its
// XRD, Composition, policies or Functions change.
package composite
