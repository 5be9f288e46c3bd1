// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1beta1 contains the Usage and ClusterUsage API types.
// +kubebuilder:object:generate=true
// +groupName=protection.crossplane.io
package v1beta1
