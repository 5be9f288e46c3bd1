// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package shard

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/utils/ptr"
)

// AnnotationQueryAddress on a Lease is the host:port at which its holder serves the query API.
const AnnotationQueryAddress = "crosswatch.io/query-address"

// LeaseName returns the name of the shard's leader election Lease in the operator's namespace.
func (n Name) LeaseName() string {
	if n == Default {
		return "crosswatch-leader-election"
	}
	return "crosswatch-shard-" + string(n)
}

// LeaseDuration returns how long a renewal of the Lease is valid, or zero if that is not set.
func LeaseDuration(lease *coordinationv1.Lease) time.Duration {
	return time.Duration(ptr.Deref(lease.Spec.LeaseDurationSeconds, 0)) * time.Second
}

// IsLive reports whether the Lease is held and has not expired. It compares the clocks of two
// processes, so a handoff must not rely on it.
func IsLive(lease *coordinationv1.Lease, now time.Time) bool {
	if ptr.Deref(lease.Spec.HolderIdentity, "") == "" || lease.Spec.RenewTime == nil {
		return false
	}
	return lease.Spec.RenewTime.Add(LeaseDuration(lease)).After(now)
}
