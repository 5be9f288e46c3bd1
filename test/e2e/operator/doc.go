// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package operator tests XRDs, RBAC, WatchPolicies, Usages, Operations, function runtimes and
// failures, and metrics with an operator for each test.
package operator
