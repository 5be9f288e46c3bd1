// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package composition creates, validates and garbage collects CompositionRevisions.
//
// The Composition controller creates one revision for each distinct content of a Composition. The
// current revision has the highest number, so a rollback renumbers an existing revision. The
// CompositionRevision controller sets the ValidPipeline condition from the capabilities of the
// pipeline's functions.
//
// Neither controller enqueues XRs. Package composite does so from cache events, which guarantees
// that the reconcile sees the change.
//
// The collector deletes unused revisions. No transaction spans a revision and its XRs, so an XR can
// pin a revision between the last list and the deletion. Such an XR waits, and keeps its resources.
package composition
