// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package packages tests the package manager with an operator for each test: upgrades, restarts,
// registry outages and options that are off by default.
package packages
