// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package claim tests claims against a real API server and garbage collector.
package claim
