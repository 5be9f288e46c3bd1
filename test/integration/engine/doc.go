// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package engine tests the watch engine against an API server, with a test reconciler in place of
// the operator.
package engine
