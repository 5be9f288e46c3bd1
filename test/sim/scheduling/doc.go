// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package scheduling tests when XRs are reconciled: their turns to allocate, and their priorities.
package scheduling
