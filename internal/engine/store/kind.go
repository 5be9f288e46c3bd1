// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
)

// Kind holds the discovery information of a kind.
type Kind struct {
	GVK        schema.GroupVersionKind
	Resource   schema.GroupVersionResource
	Namespaced bool
	// Listable and Watchable are true if the kind supports the list and watch verbs.
	Listable, Watchable bool
	// Composite is true for a kind of XR or claim, regardless of which shard reconciles it.
	Composite bool
}

// Discovery is the subset of the discovery client that this package uses.
type Discovery interface {
	RESTClient() rest.Interface
	ServerResourcesForGroupVersionWithContext(ctx context.Context, groupVersion string) (*metav1.APIResourceList, error)
}

// Resolve looks up the kind in discovery. Results are not cached, because a CRD can be recreated
// with a different resource name or scope. It returns a NotFound error if the kind is not served.
func Resolve(ctx context.Context, d Discovery, gvk schema.GroupVersionKind) (Kind, error) {
	list, err := d.ServerResourcesForGroupVersionWithContext(ctx, gvk.GroupVersion().String())
	if err != nil {
		return Kind{}, fmt.Errorf("cannot discover %s: %w", gvk.GroupVersion(), err)
	}
	for _, r := range list.APIResources {
		if r.Kind != gvk.Kind || strings.Contains(r.Name, "/") {
			continue
		}
		return Kind{
			GVK:        gvk,
			Resource:   gvk.GroupVersion().WithResource(r.Name),
			Namespaced: r.Namespaced,
			Listable:   slices.Contains(r.Verbs, "list"),
			Watchable:  slices.Contains(r.Verbs, "watch"),
			Composite:  slices.Contains(r.Categories, "composite") || slices.Contains(r.Categories, "claim"),
		}, nil
	}
	return Kind{}, apierrors.NewNotFound(schema.GroupResource{Group: gvk.Group, Resource: gvk.Kind}, gvk.Version)
}

// OtherVersion returns another served version of the kind, trying the preferred version first, or
// "" if there is none.
func OtherVersion(ctx context.Context, d Discovery, gvk schema.GroupVersionKind) (string, error) {
	if gvk.Group == "" {
		return "", nil // the core group has only one version
	}
	group := &metav1.APIGroup{}
	err := d.RESTClient().Get().AbsPath("apis", gvk.Group).Do(ctx).Into(group)
	if apierrors.IsNotFound(err) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("cannot discover API group %q: %w", gvk.Group, err)
	}
	for _, v := range append([]metav1.GroupVersionForDiscovery{group.PreferredVersion}, group.Versions...) {
		if v.Version == gvk.Version {
			continue
		}
		_, err := Resolve(ctx, d, gvk.GroupKind().WithVersion(v.Version))
		if err == nil {
			return v.Version, nil
		}
		if !apierrors.IsNotFound(err) {
			return "", err
		}
	}
	return "", nil
}
