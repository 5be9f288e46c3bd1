// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package preview predicts what XRs would write if a set of proposed changes were made.
//
// A diff runs in the plugin, and has five stages:
//
//	propose   resolves the manifests into an overlay on the stored objects
//	track     previews XRs without the overlay, to find their dependencies
//	affected  lists the XRs that the overlay affects, grouped into trees of nested XRs
//	preview   reconciles the XRs of one tree, each in a Sandbox
//	react     previews the XRs that read what those would write
//
// It can also predict Crossplane; see crossplane.go.
//
// A rehearsal previews every XR and claim instead, without a proposal. See
// docs/migrate/check.md.
//
// A Trial previews single XRs on another revision, for rollouts. Only a Trial runs in the operator.
//
// A Sandbox runs the stages of package composer, or the claim controller's own code. Its reads see the overlay
// and are not tracked, and its writes are dry runs. See docs/plugin/diff.md.
package preview
