// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package safety tests that mistakes and tenants cannot destroy data. The tests share one operator
// that has the shipped defaults, and the garbage collector is running.
package integration
