// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package plugin tests kubectl crosswatch and the query API through the aggregation layer of a real
// API server, with the shipped RBAC. All tests share one operator.
package plugin
