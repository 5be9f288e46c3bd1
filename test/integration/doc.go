// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package integration tests one operator, with the shipped defaults, RBAC and admission webhooks, on
// one control plane. All tests are parallel. Each has its own namespace, Functions and Compositions,
// and counts only its own requests and calls. A test that needs other options, restarts a process or
// affects other tests belongs in test/exclusive. See docs/development/testing.md.
package integration
