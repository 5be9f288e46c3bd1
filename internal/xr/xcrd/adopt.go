// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"slices"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// IsAdoptable reports whether the CRD of the kind's name was generated from this XRD, by Crosswatch
// or by Crossplane, and has no owner other than a deleted XRD of the same name. The XRD's schema may
// have changed since then.
//
// Adoption grants access to the CRD's objects and deletes them with the XRD, so an XRD must not be
// able to match a CRD that was not generated for XRs or claims.
func (k Kind) IsAdoptable(crd *extv1.CustomResourceDefinition) bool {
	isForeign := func(owner metav1.OwnerReference) bool {
		return owner.Name != k.XRD.Name ||
			schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind() != k.XRD.GroupVersionKind().GroupKind()
	}
	if slices.ContainsFunc(crd.OwnerReferences, isForeign) || k.ValidateNames() != nil {
		return false
	}
	return crd.Spec.Names.Kind == k.Names().Kind &&
		crd.Spec.Scope == k.scope() &&
		slices.Contains(crd.Spec.Names.Categories, k.category()) &&
		slices.ContainsFunc(crd.Spec.Versions, func(v extv1.CustomResourceDefinitionVersion) bool {
			return v.Storage && isGeneratedVersion(v, k)
		})
}

// isGeneratedVersion reports whether the XRD defines the version, and its schema has the
// composition fields where the XRD's scope puts them.
func isGeneratedVersion(version extv1.CustomResourceDefinitionVersion, k Kind) bool {
	defined := slices.ContainsFunc(k.XRD.Spec.Versions, func(v v1.CompositeResourceDefinitionVersion) bool { return v.Name == version.Name })
	if !defined || version.Schema == nil || version.Schema.OpenAPIV3Schema == nil {
		return false
	}
	fields := version.Schema.OpenAPIV3Schema.Properties["spec"].Properties
	if k.IsClaim {
		return fields["compositionRef"].Type == typeObject && fields["resourceRef"].Type == typeObject
	}
	if k.XRD.GetScope() != v1.ScopeLegacyCluster {
		fields = fields["crossplane"].Properties
	}
	return fields["compositionRef"].Type == typeObject && fields["resourceRefs"].Type == "array"
}
