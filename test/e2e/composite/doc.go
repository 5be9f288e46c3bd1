// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package composite tests XR reconciliation against a real API server: requirements, applies,
// ownership, response caching and loop protection.
package composite
