// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package manager reconciles Providers, Configurations and Functions. It resolves a package's image
// to a digest, creates and activates a revision for it, prunes old revisions, and reports the
// current revision's health. Only it writes the spec of a revision that is not external.
package manager
