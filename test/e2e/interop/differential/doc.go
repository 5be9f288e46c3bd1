// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package differential compares Crosswatch with Crossplane on random sequences of edits, revisions,
// mistakes and deletions. TestSameObjectsAsCrossplane in the parent package runs it.
//
// A seed determines one XR or claim, its Compositions, and ten steps. Record performs the steps
// under Crossplane and takes a snapshot after each. Replay performs them under Crosswatch, which
// must reach the same objects and field ownership after each step, apart from the list in
// differences.go.
//
// Crossplane notices some changes only when it polls, so Record requests reconciles until they
// change nothing. Crosswatch must match without that help, and again after a requested reconcile.
package differential
