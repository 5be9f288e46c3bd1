// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// An XRD in an API group of the operator or of Kubernetes would escalate the privileges of the
// operator and of users who can edit XRs. Keep these lists in sync with the admission policy in
// config/rbac-manager.
var (
	reservedGroups = []string{
		v1.Group, pkgv1.GroupVersion.Group, v1alpha1.GroupVersion.Group,
		"ops.crossplane.io", "protection.crossplane.io", "query.crosswatch.io",
	}
	reservedDomains = []string{"k8s.io", "kubernetes.io"}
)

// ValidateNames returns an error if the XRD's name, plural or group is malformed or reserved. No
// CRD or RBAC rule is created for such an XRD.
func ValidateNames(xrd *v1.CompositeResourceDefinition) error {
	group := xrd.Spec.Group
	plural := xrd.Spec.Names.Plural
	switch {
	case xrd.Name != plural+"."+group:
		return fmt.Errorf("the XRD's name must be %q (<spec.names.plural>.<spec.group>)", plural+"."+group)
	case len(validation.IsDNS1035Label(plural)) > 0:
		return fmt.Errorf("spec.names.plural %q must be a DNS label", plural)
	case len(validation.IsDNS1123Subdomain(group)) > 0 || !strings.Contains(group, "."):
		return fmt.Errorf("spec.group %q must be a DNS subdomain with at least one dot", group)
	case isReserved(group):
		return fmt.Errorf("spec.group %q is reserved for Kubernetes or the operator: use a group in your own domain", group)
	}
	return nil
}

// IsGrantable reports whether an XRD or a package may be granted access to the resource: it must be
// a well-formed custom resource outside the reserved API groups.
func IsGrantable(r schema.GroupResource) bool {
	return len(validation.IsDNS1035Label(r.Resource)) == 0 && len(validation.IsDNS1123Subdomain(r.Group)) == 0 &&
		strings.Contains(r.Group, ".") && !isReserved(r.Group)
}

func isReserved(group string) bool {
	return slices.Contains(reservedGroups, group) || slices.ContainsFunc(reservedDomains, func(domain string) bool {
		return group == domain || strings.HasSuffix(group, "."+domain)
	})
}

func validateClaimNames(claim, composite extv1.CustomResourceDefinitionNames) error {
	if len(validation.IsDNS1035Label(claim.Plural)) > 0 {
		return fmt.Errorf("spec.claimNames.plural %q must be a DNS label", claim.Plural)
	}
	for _, name := range []struct{ field, claim, composite string }{
		{"kind", claim.Kind, composite.Kind},
		{"plural", claim.Plural, composite.Plural},
		{"singular", cmp.Or(claim.Singular, strings.ToLower(claim.Kind)), cmp.Or(composite.Singular, strings.ToLower(composite.Kind))},
		{"listKind", cmp.Or(claim.ListKind, claim.Kind+"List"), cmp.Or(composite.ListKind, composite.Kind+"List")},
	} {
		if name.claim == name.composite {
			return fmt.Errorf("spec.claimNames.%s %q must differ from spec.names.%s", name.field, name.claim, name.field)
		}
	}
	return nil
}
