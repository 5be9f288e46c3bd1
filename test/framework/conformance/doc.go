// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package conformance checks a composition engine against the API contract that existing XRDs,
// Compositions and functions rely on. Each case is a YAML document with initial objects, actions
// and expected outcomes. The cases need only an API server and a Function that runs
// cmd/function-scripted, so they can test any implementation of the API.
//
// TestConformance in test/integration runs them on the shared operator, the one in test/e2e/interop on
// Crossplane and Crosswatch, and cmd/conformance on any cluster.
package conformance
