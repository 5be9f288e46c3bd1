// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// ClaimRef returns the claim that a LegacyCluster XR is bound to, or zero values. It omits the
// version, because a binding outlasts a change of the XRD's referenceable version.
func (x XR) ClaimRef() (schema.GroupKind, types.NamespacedName) {
	ref, _ := nestedValue(x.Object, x.machinery("claimRef")...).(map[string]any)
	return schema.FromAPIVersionAndKind(nestedString(ref, "apiVersion"), nestedString(ref, "kind")).GroupKind(),
		types.NamespacedName{Namespace: nestedString(ref, "namespace"), Name: nestedString(ref, "name")}
}

// ClaimConditions returns the conditions in status.claimConditionTypes, except system conditions.
func (x XR) ClaimConditions() []commonv1.Condition {
	listed := nestedSlice(x.Object, "status", "claimConditionTypes")
	return slices.DeleteFunc(x.Conditions(), func(c commonv1.Condition) bool {
		return commonv1.IsSystemConditionType(c.Type) || !slices.Contains(listed, any(c.Type))
	})
}
