// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package safeguards tests deletion safeguards, serial reconciliation and tenant isolation against
// a real API server.
package safeguards
