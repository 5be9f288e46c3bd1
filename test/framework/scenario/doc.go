// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package scenario has the fixtures that suites with a shared operator have in common, such as two
// data-driven functions: a [Script] in the Composition, and resources [Declared] in the XR's spec.
package scenario
