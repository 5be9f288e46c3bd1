// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package composite reconciles composite resources (XRs). controllers/definition creates one
// Reconciler per XR kind when the kind's CRD is established.
//
// An XR goes through these phases:
//
//	migrate           takes over the fields that Crossplane managed
//	selectRevision    resolves the Composition and its revision, and records the deletion policy
//	initialize        writes the label, the finalizer and the selection to the XR
//	prepareDeletions  reads the settings of the deletion safeguards
//	compose           calls internal/composer, then Track or Fail
//	writeStatus       writes the desired status and all conditions in one request
//	recordEvents      records events for new results and changed conditions
//	requeue           schedules the next retry, poll or resync
//
// A paused XR only has its managed fields and conditions updated. A deleting XR follows its
// recorded deletion policy before its finalizer is removed (teardown.go): Background leaves the
// resources to the garbage collector, Foreground deletes them, and Pipeline keeps running the
// phases. Preview runs the methods of type phases in a sandbox.
//
// Every reconcile ends in one outcome (outcome.go). An XR's state between reconciles is one xrState
// (state.go), which is dropped with the engine's entry.
//
// The status, the resource references and composed resources are written with server-side apply.
// The label, the finalizer and the selection are not. A write is skipped if it would change
// nothing, and is otherwise reported to the engine. Requirements are stored only in the tracker.
//
// The engine enqueues an XR when the XR or a dependency changes. SetupWatches enqueues it when its
// XRD, Composition, policies or Functions change.
package composite
