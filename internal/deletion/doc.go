// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package deletion decides when a composed resource that is no longer desired may be deleted.
//
// A deletion first waits for a grace period and is then counted against the XRD's DeletionBudget.
// Only the budget is persistent. Losing the other state restarts the grace period and drops
// exemptions, so a restart can delay a deletion but never allow one. See
// docs/deletion-safeguards.md.
package deletion
