// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package plugin tests kubectl crosswatch and the query API through the aggregation layer of a real
// API server, with the shipped RBAC. All tests share one operator.
//
// A test that runs diff on the shared cluster must not be parallel, because diff calls the functions
// of all XRs.
package plugin
