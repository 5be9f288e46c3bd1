// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package deletion decides when a composed resource that is no longer desired may be deleted.
//
// Every deletion waits for the grace period, is confirmed by the caller with current data, and is
// then counted against the XRD's DeletionBudget, unless a user's edit is its only possible cause.
// Only the budget is persistent. Losing the other state restarts the grace period and counts the
// deletion, so a restart can delay a deletion but never allow one. See
// docs/composition/deletion-safeguards.md.
package deletion
