// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package leader adds to client-go's leader election what keeps two replicas from writing at once:
// a fence for a leader whose Lease may have expired, and a cache check before a standby leads.
package leader
