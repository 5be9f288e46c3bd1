// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package operator tests XRDs, RBAC, WatchPolicies, function runtimes and failures, metrics and
// shutdown against a real API server.
package operator
