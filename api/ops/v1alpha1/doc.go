// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 contains the Operation, CronOperation and WatchOperation API types.
// +kubebuilder:object:generate=true
// +groupName=ops.crossplane.io
package v1alpha1
