// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"cmp"
	"slices"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// A Kind is one of the kinds that an XRD defines: that of its XRs, or that of its claims.
type Kind struct {
	XRD *v1.CompositeResourceDefinition
	// IsClaim is true for the claim kind.
	IsClaim bool

	// formerNames is set for a claim kind that the XRD no longer names.
	formerNames *extv1.CustomResourceDefinitionNames
}

// CompositeKind returns the XRD's XR kind.
func CompositeKind(xrd *v1.CompositeResourceDefinition) Kind { return Kind{XRD: xrd} }

// ClaimKind returns the XRD's claim kind. The XRD must have claimNames.
func ClaimKind(xrd *v1.CompositeResourceDefinition) Kind { return Kind{XRD: xrd, IsClaim: true} }

// FormerClaimKind returns the kind of a CRD for which IsFormerClaimCRD is true. That CRD is no
// longer generated, so the kind's CRD method must not be called.
func FormerClaimKind(xrd *v1.CompositeResourceDefinition, crd *extv1.CustomResourceDefinition) Kind {
	return Kind{XRD: xrd, IsClaim: true, formerNames: &crd.Spec.Names}
}

// IsFormerClaimCRD reports whether the XRD controls the CRD, but no longer has its claimNames.
func IsFormerClaimCRD(xrd *v1.CompositeResourceDefinition, crd metav1.Object) bool {
	resource := schema.ParseGroupResource(crd.GetName())
	return resource.Group == xrd.Spec.Group && metav1.IsControlledBy(crd, xrd) && IsGrantable(resource) &&
		!slices.ContainsFunc(KindsOf(xrd), func(k Kind) bool { return k.CRDName() == crd.GetName() })
}

// KindsOf returns the XRD's XR kind, followed by its claim kind if it offers one.
func KindsOf(xrd *v1.CompositeResourceDefinition) []Kind {
	if xrd.Spec.ClaimNames == nil {
		return []Kind{CompositeKind(xrd)}
	}
	return []Kind{CompositeKind(xrd), ClaimKind(xrd)}
}

// Names returns the kind's names as the XRD specifies them.
func (k Kind) Names() extv1.CustomResourceDefinitionNames {
	if k.IsClaim {
		return *cmp.Or(k.formerNames, k.XRD.Spec.ClaimNames)
	}
	return k.XRD.Spec.Names
}

// Noun returns "XR" or "claim", for messages.
func (k Kind) Noun() string {
	if k.IsClaim {
		return "claim"
	}
	return "XR"
}

// CRDName returns the name of the kind's CRD.
func (k Kind) CRDName() string {
	if k.IsClaim {
		return k.Resource().GroupResource().String()
	}
	return k.XRD.Name
}

// GroupVersionKind returns the kind in the XRD's referenceable version.
func (k Kind) GroupVersionKind() schema.GroupVersionKind {
	return k.XRD.GetCompositeGroupVersionKind().GroupVersion().WithKind(k.Names().Kind)
}

// Resource returns the kind's resource in the XRD's referenceable version.
func (k Kind) Resource() schema.GroupVersionResource {
	return k.GroupVersionKind().GroupVersion().WithResource(k.Names().Plural)
}

// CRD returns the result of ForComposite or ForClaim.
func (k Kind) CRD() (*extv1.CustomResourceDefinition, error) {
	if k.IsClaim {
		return ForClaim(k.XRD)
	}
	return ForComposite(k.XRD)
}

// ValidateNames returns an error if the kind's names are malformed or reserved. Invalid claim names
// do not affect the XR kind.
func (k Kind) ValidateNames() error {
	if err := ValidateNames(k.XRD); err != nil || !k.IsClaim {
		return err
	}
	return validateClaimNames(k.Names(), k.XRD.Spec.Names)
}

func (k Kind) scope() extv1.ResourceScope {
	if k.IsClaim || k.XRD.GetScope() == v1.ScopeNamespaced {
		return extv1.NamespaceScoped
	}
	return extv1.ClusterScoped
}

// category returns the category for "kubectl get composite" or "kubectl get claim".
func (k Kind) category() string {
	if k.IsClaim {
		return "claim"
	}
	return "composite"
}

// specFields returns the reserved fields of the kind's spec.
func (k Kind) specFields() map[string]extv1.JSONSchemaProps {
	if k.IsClaim {
		return claimSpecFields(k.XRD.Spec.DefaultCompositeDeletePolicy)
	}
	return specFields(k.XRD.GetScope(), k.XRD.Spec.DefaultCompositionUpdatePolicy)
}
