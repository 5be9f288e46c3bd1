// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package render turns an XR, its observed resources and a pipeline's output into a Plan. It
// performs no I/O of its own.
//
// Rendering has two stages. Render names the desired resources and resolves their scopes, and
// Draft.Plan decides which objects to delete and to reference. The scope lookup can start new
// watches, so between the stages the operator checks their caches for unobserved objects.
package render
