// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package engine has the tests of the watch engine that need a real API server: RBAC, changes to
// CRDs, aggregated APIs and measurements. The others are in internal/engine.
package engine
