// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1beta1

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// UsageKinds returns Usage, ClusterUsage and the legacy Usage.
func UsageKinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{
		GroupVersion.WithKind("Usage"),
		GroupVersion.WithKind("ClusterUsage"),
		{Group: "apiextensions.crossplane.io", Version: "v1beta1", Kind: "Usage"},
	}
}

// IsUsage reports whether kind is one of UsageKinds.
func IsUsage(kind schema.GroupKind) bool {
	return slices.ContainsFunc(UsageKinds(), func(k schema.GroupVersionKind) bool { return k.GroupKind() == kind })
}
