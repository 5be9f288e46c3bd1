// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package gitops runs examples/gitops under real Argo CD. It does not run in CI. See README.md.
package gitops
