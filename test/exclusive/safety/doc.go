// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package safety tests that the operator destroys nothing, in the cases that restart a process,
// depend on all XRs, or starve the API server. Its operator has the shipped defaults.
package safety
