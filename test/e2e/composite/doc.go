// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package composite tests XRs and claims with an operator for each test: applies, response caching,
// deletion safeguards and tenant isolation.
package composite
