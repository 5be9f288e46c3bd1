// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package composite reconciles composite resources (XRs). controllers/definition creates one
// Reconciler per XR kind when the kind's CRD is established.
//
// A paused XR only has its conditions updated. An XR that is being deleted has its finalizer
// removed, and no function is called. Any other XR goes through these phases:
//
//	selectRevision  resolves the Composition and its revision
//	initialize      writes the label, the finalizer and the selection to the XR
//	compose         calls internal/composer, then Track or Fail
//	writeStatus     writes the desired status and all conditions in one request
//	recordEvents    records events for new results and changed conditions
//	requeue         schedules the next retry, poll or resync
//
// Every reconcile ends in one outcome (outcome.go). An XR's state between reconciles is one xrState
// (state.go), which is dropped with the engine's entry.
//
// Except for finalizer removal, writes use server-side apply and are skipped if they would change
// nothing. Every write is reported to the engine. Requirements are stored only in the tracker and
// are never persisted.
//
// The engine enqueues an XR when the XR or a dependency changes. SetupWatches enqueues it when its
// XRD, Composition or Functions change.
package composite
