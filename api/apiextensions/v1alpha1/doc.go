// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 contains the v1alpha1 API types of the apiextensions.crossplane.io group.
// +kubebuilder:object:generate=true
// +groupName=apiextensions.crossplane.io
package v1alpha1
