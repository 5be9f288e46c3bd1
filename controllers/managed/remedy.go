// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package managed

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
)

// Remedy returns how to get the CRD of a kind that an MRD defines, or "" if none does. The reader
// should be a cache.
func Remedy(ctx context.Context, reader client.Reader, kind schema.GroupKind) string {
	list := &extv1alpha1.ManagedResourceDefinitionList{}
	if err := reader.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		// A process that does not run the package manager may not cache MRDs.
		return "install its CRD, activate its ManagedResourceDefinition with a ManagedResourceActivationPolicy, or correct the apiVersion and kind"
	}
	for i := range list.Items {
		switch mrd := &list.Items[i]; {
		case mrd.Spec.Group != kind.Group || mrd.Spec.Names.Kind != kind.Kind:
			continue
		case mrd.IsActive():
			return fmt.Sprintf("ManagedResourceDefinition %q is active, but its CRD is not established: check its conditions", mrd.Name)
		default:
			return fmt.Sprintf("ManagedResourceDefinition %q is inactive: add it to spec.activate of a ManagedResourceActivationPolicy", mrd.Name)
		}
	}
	return ""
}
