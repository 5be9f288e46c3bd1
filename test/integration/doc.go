// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package integration tests one operator, with the shipped defaults, RBAC and admission webhooks, on
// one control plane. Each test has its own namespace, Functions and Compositions, and counts only its
// own requests and calls.
//
// Tests are parallel, except for a few that restart a process or overload the API server. Those
// finish before the parallel tests start. A test that needs other options belongs in test/e2e. See
// docs/development/testing.md.
package integration
