// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package preview predicts what XRs would write if a set of proposed changes were made.
//
// A request has three stages:
//
//	propose   resolves the manifests into an overlay on the operator's caches
//	affected  lists the XRs that the overlay affects, grouped into trees of nested XRs
//	preview   reconciles the XRs of one tree, each in a Sandbox
//
// With several shards, each lists its own affected XRs. The shard of a tree's root previews the
// whole tree, including nested XRs of other shards.
//
// Outside the operator, no tracker knows which XRs a proposal affects. DiffStandalone finds out by previewing the
// XRs without it. It can also predict Crossplane; see crossplane.go.
//
// A rehearsal previews every XR and claim instead, without a proposal and outside the operator. See
// docs/migrate/rehearsal.md.
//
// A Trial previews single XRs on another revision, for rollouts.
//
// A Sandbox runs the stages of package composer, or the claim controller's own code. Its reads see the overlay
// and are not tracked, and its writes are dry runs. No state outlives a request. See docs/plugin/diff.md.
package preview
