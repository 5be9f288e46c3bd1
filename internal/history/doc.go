// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package history records what the reconciles of XRs do. The same calls feed an in-memory Store,
// which "kubectl crosswatch why" reads, and OpenTelemetry spans.
//
// A Recording travels in the reconcile's context. StartStep and StartWrite do nothing in a context
// without one, so code that is shared with previews and other controllers calls them
// unconditionally.
//
// The Store is not built on a span processor, because it must not depend on sampling or pay for
// spans while tracing is off.
package history
