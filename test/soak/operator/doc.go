// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package operator soak-tests the installed operator. Two replicas run as processes with the
// shipped RBAC, against a real API server behind a fault-injecting proxy. The test terminates and
// kills replicas, removes and restores CRDs and permissions, changes schemas, freezes watches and
// restores etcd. After each fault, it compares the XRs with consistent lists from the API server,
// and checks that no always-desired object was deleted.
//
// Resyncs are disabled. Retries stay enabled, because no event signals that a failed write can now
// succeed.
package operator
