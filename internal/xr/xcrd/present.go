// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"cmp"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ServedVersion returns the preferred version if the CRD serves it, or else the storage version, or
// else any served version. It returns "" if the CRD serves none.
func ServedVersion(crd *extv1.CustomResourceDefinition, preferred string) string {
	var stored, other string
	for _, v := range crd.Spec.Versions {
		switch {
		case !v.Served:
		case v.Name == preferred:
			return v.Name
		case v.Storage:
			stored = v.Name
		default:
			other = v.Name
		}
	}
	return cmp.Or(stored, other)
}

// WithReservedStatus returns a copy of the kind's present CRD that has the status fields which the
// operator writes. A CRD that Crossplane generated lacks some of them.
func (k Kind) WithReservedStatus(present *extv1.CustomResourceDefinition) *extv1.CustomResourceDefinition {
	crd := present.DeepCopy()
	for _, v := range crd.Spec.Versions {
		if v.Schema == nil || v.Schema.OpenAPIV3Schema == nil || v.Schema.OpenAPIV3Schema.Properties["status"].Type == "" {
			continue
		}
		root := v.Schema.OpenAPIV3Schema
		status := root.Properties["status"]
		status.Properties = withProperties(status.Properties, statusFields(k.XRD.GetScope()))
		root.Properties["status"] = status
		if _, ok := status.Properties[xr.FieldObservedGeneration]; !ok && !DefinesObservedGeneration(k.XRD) {
			addObservedGeneration(root)
		}
	}
	return crd
}
