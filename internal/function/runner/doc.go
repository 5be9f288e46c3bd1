// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package runner avoids function calls for XRs. Runner wraps a pipeline.Caller with a response
// cache, and stores the hints that allow seeding.
//
// A request's tag is a hash of its content. Responses holds the final response of each XR's
// step until its TTL expires, and returns it for a request with the same tag. Required resources
// are part of the request, so a change to one is a cache miss.
package runner
