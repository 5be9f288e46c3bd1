// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package revision reconciles the revisions of Providers, Configurations and Functions. It reads a
// revision's image, records it in the Lock, checks its dependencies, and establishes (creates or
// replaces) the objects that it contains. It never deletes an object and does not run pods.
package revision
