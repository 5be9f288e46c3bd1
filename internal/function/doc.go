// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package function calls composition functions over gRPC.
//
// Connections is a pipeline.Caller with one connection per function. A pipeline.Evaluator that uses
// it directly sends each request at most once, as functions with side effects require. Package
// runner adds response caching and seeding for XRs.
//
// # Failure isolation
//
// A call that may have reached its function is never retried. An unreachable function is probed by
// one call at a time (see connection), and a hung function can block only some of the workers (see
// limiter), so XRs that use other functions keep reconciling.
//
// # Errors
//
// Errors appear in XR conditions, so the same cause always produces the same text. Messages name
// the function, endpoint and step, and omit local addresses and timestamps.
package function
