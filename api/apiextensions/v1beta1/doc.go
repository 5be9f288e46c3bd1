// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1beta1 contains the EnvironmentConfig and legacy Usage API types.
// +kubebuilder:object:generate=true
// +groupName=apiextensions.crossplane.io
package v1beta1
