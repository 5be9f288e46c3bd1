// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// GetScope returns the scope of the XR kind. It defaults to LegacyCluster.
func (d *CompositeResourceDefinition) GetScope() Scope {
	if d.Spec.Scope == nil {
		return ScopeLegacyCluster
	}
	return *d.Spec.Scope
}

// GetCompositeGroupVersionKind returns the XR's GVK at the referenceable version. The version is
// empty if no version is referenceable.
func (d *CompositeResourceDefinition) GetCompositeGroupVersionKind() schema.GroupVersionKind {
	gvk := schema.GroupVersionKind{Group: d.Spec.Group, Kind: d.Spec.Names.Kind}
	if i := slices.IndexFunc(d.Spec.Versions, isReferenceable); i >= 0 {
		gvk.Version = d.Spec.Versions[i].Name
	}
	return gvk
}

func isReferenceable(v CompositeResourceDefinitionVersion) bool { return v.Referenceable }

// IsEstablished reports whether the XR kind is served with the XRD's current spec. It is false while a
// change is refused or has yet to be checked.
func (d *CompositeResourceDefinition) IsEstablished() bool {
	c := d.Status.GetCondition(commonv1.TypeEstablished)
	return c.Status == corev1.ConditionTrue && c.ObservedGeneration == d.Generation
}

// HasPendingChange reports whether the XRD's spec may not have reached its CRD.
func (d *CompositeResourceDefinition) HasPendingChange() bool {
	switch c := d.Status.GetCondition(commonv1.TypeEstablished); c.Reason {
	case commonv1.ReasonWaitingForCRD, commonv1.ReasonWaitingForWatch, commonv1.ReasonWaitingForInstances, commonv1.ReasonTerminatingCompositeResource:
		return c.ObservedGeneration != d.Generation
	default:
		return !d.IsEstablished()
	}
}
