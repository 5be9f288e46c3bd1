// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package managedkind recognizes the kinds of managed resources, compares their definitions, and
// counts their objects.
package managedkind

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	"k8s.io/utils/ptr"

	extv1alpha1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1alpha1"
)

var providerConfigKinds = []string{"ProviderConfig", "ClusterProviderConfig", "ProviderConfigUsage", "ClusterProviderConfigUsage"}

// IsManaged reports whether a kind of a provider's package is that of a managed resource.
func IsManaged(kind string) bool { return !slices.Contains(providerConfigKinds, kind) }

// Digest returns a hash of everything in an MRD's spec except its state. It does not normalize
// schemas, so equivalent specs can have different digests.
func Digest(spec extv1alpha1.ManagedResourceDefinitionSpec) (string, error) {
	spec.State = ""
	hash := sha256.New()
	err := json.NewEncoder(hash).Encode(spec)
	return string(hash.Sum(nil)), err
}

// OfMRD returns the resource to list. It prefers the storage version, which needs no conversion
// webhook. The version is empty if none is served.
func OfMRD(mrd *extv1alpha1.ManagedResourceDefinition) schema.GroupVersionResource {
	resource := schema.ParseGroupResource(mrd.Name).WithVersion("")
	for _, v := range mrd.Spec.Versions {
		isPreferred := v.Storage || resource.Version == ""
		if v.Served && isPreferred {
			resource.Version = v.Name
		}
	}
	return resource
}

// OfCRD is like OfMRD, for a CRD.
func OfCRD(crd *extv1.CustomResourceDefinition) schema.GroupVersionResource {
	mrd := &extv1alpha1.ManagedResourceDefinition{ObjectMeta: crd.ObjectMeta}
	for _, v := range crd.Spec.Versions {
		mrd.Spec.Versions = append(mrd.Spec.Versions, extv1alpha1.ManagedResourceVersion{Name: v.Name, Served: v.Served, Storage: v.Storage})
	}
	return OfMRD(mrd)
}

// Count returns the number of objects in all namespaces, from one request for a single object.
// Zero is exact, and any other count is the API server's estimate. The error wraps that of the API
// server, and is also returned for a resource without a version.
func Count(ctx context.Context, api metadata.Interface, resource schema.GroupVersionResource) (int64, error) {
	if resource.Version == "" {
		return 0, fmt.Errorf("cannot list %s: no version is served", resource.GroupResource())
	}
	list, err := api.Resource(resource).List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return 0, fmt.Errorf("cannot list %s: %w", resource.GroupResource(), err)
	}
	return int64(len(list.Items)) + ptr.Deref(list.RemainingItemCount, 0), nil
}
