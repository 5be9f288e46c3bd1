// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package pipeline runs a pipeline of composition functions and resolves their requirements. It
// needs neither an XR nor a Kubernetes client: a Caller calls the functions, and a Fetcher provides
// the resources that they require.
//
// # Iterations and seeds
//
// The first request of a step contains the bootstrap requirements. The function is called again
// until a request satisfies all requirements of its response. Iterations are compared by
// selectors, not by the selected objects, so a frequently updated object cannot keep a step from
// finishing. The XR depends on the requirements of every iteration.
//
// Seeding skips to the final iteration by sending the requirements of the XR's previous reconcile
// with the first request. See SeedHint for the conditions. If the response does not match the
// seeds, it is discarded and the step starts again without them.
package pipeline
