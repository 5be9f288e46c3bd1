// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package revision selects the Composition and the CompositionRevision of an XR, and hashes the
// content of a Composition. Its functions perform no I/O and do not modify their arguments, so
// callers can pass cached objects.
package revision
