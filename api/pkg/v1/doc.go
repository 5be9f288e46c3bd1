// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1 contains the Provider, Configuration and Function API types and their revisions.
// +kubebuilder:object:generate=true
// +groupName=pkg.crossplane.io
package v1
