// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package safety applies random sequences of mistakes, prunes, rollouts and faults to a platform, and checks
// that protected data is lost only with consent. See docs/development/testing.md.
package safety
