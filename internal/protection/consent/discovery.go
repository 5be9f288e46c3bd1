// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/kube/managedkind"
)

// Served is a result of API discovery.
type Served struct {
	// Kinds has the kinds that can be listed and deleted.
	Kinds []Kind
	// Failed has the API groups whose kinds are unknown or incomplete.
	Failed sets.Set[string]
}

// A Kind is a served kind in its preferred version.
type Kind struct {
	schema.GroupKind

	Resource schema.GroupVersionResource

	namespaced bool
	// composite is true for XRs and claims.
	composite bool
	// onlyKept limits a search to the objects with xr.KeptFor.
	onlyKept bool
}

// Discover asks the API server for its kinds. The failure of single API groups is not an error.
func Discover(ctx context.Context, api discovery.DiscoveryInterfaceWithContext) (Served, error) {
	lists, err := discovery.ServerPreferredResourcesWithContext(ctx, api)
	failed, isPartial := discovery.GroupDiscoveryFailedErrorGroups(err)
	if err != nil && !isPartial {
		return Served{}, fmt.Errorf("cannot discover the served kinds: %w", err)
	}
	served := Served{Failed: sets.New[string]()}
	for version := range failed {
		served.Failed.Insert(version.Group)
	}
	for _, list := range discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list", "delete"}}, lists) {
		for _, r := range list.APIResources {
			gvk := schema.FromAPIVersionAndKind(list.GroupVersion, r.Kind)
			served.Kinds = append(served.Kinds, Kind{
				GroupKind: gvk.GroupKind(), Resource: gvk.GroupVersion().WithResource(r.Name), namespaced: r.Namespaced,
				composite: isComposite(r.Categories),
			})
		}
	}
	slices.SortFunc(served.Kinds, func(a, b Kind) int {
		return cmp.Or(strings.Compare(a.Group, b.Group), strings.Compare(a.Resource.Resource, b.Resource.Resource))
	})
	return served, nil
}

func isComposite(categories []string) bool {
	return slices.Contains(categories, "composite") || slices.Contains(categories, "claim")
}

// discover adds the kinds of the CRDs that discovery lacks. An API server that has just started
// accepts requests before it publishes them, and reports no error.
func (c *Checker) discover(ctx context.Context) (Served, error) {
	served, err := Discover(ctx, c.Discovery)
	if err != nil {
		return Served{}, err
	}
	missing, err := CustomResources(ctx, c.Cache)
	if err != nil {
		return Served{}, err
	}
	for _, kind := range served.Kinds {
		missing.Delete(kind.Resource.GroupResource())
	}
	for resource := range missing {
		kind, isServed, err := c.readKind(ctx, resource)
		if err != nil {
			return Served{}, &ReadError{Subject: "CRD " + resource.String(), Err: err}
		}
		if isServed {
			served.Kinds = append(served.Kinds, kind)
		}
	}
	return served, nil
}

func (c *Checker) readKind(ctx context.Context, resource schema.GroupResource) (kind Kind, isServed bool, err error) {
	stored, err := c.Live.Resource(crdResource).Get(ctx, resource.String(), metav1.GetOptions{})
	if err != nil {
		return Kind{}, false, client.IgnoreNotFound(err)
	}
	crd := &extv1.CustomResourceDefinition{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(stored.Object, crd); err != nil {
		return Kind{}, false, err
	}
	kind = Kind{
		Group: resource.Group, Kind: crd.Spec.Names.Kind, Resource: managedkind.OfCRD(crd),
		namespaced: crd.Spec.Scope == extv1.NamespaceScoped, composite: isComposite(crd.Spec.Names.Categories),
	}
	return kind, kind.Resource.Version != "" && apihelpers.IsCRDConditionTrue(crd, extv1.Established), nil
}

// CustomResources returns the resources of all CRDs, from a cache of their metadata.
func CustomResources(ctx context.Context, cache client.Reader) (sets.Set[schema.GroupResource], error) {
	crds := &metav1.PartialObjectMetadataList{}
	crds.SetGroupVersionKind(crdResource.GroupVersion().WithKind(crdKind.Kind + "List"))
	if err := cache.List(ctx, crds, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list CRDs: %w", err)
	}
	resources := sets.New[schema.GroupResource]()
	for i := range crds.Items {
		resources.Insert(schema.ParseGroupResource(crds.Items[i].Name))
	}
	return resources, nil
}

// GroupsOf returns the API groups of the resources, sorted.
func GroupsOf(resources sets.Set[schema.GroupResource]) []string {
	groups := sets.New[string]()
	for resource := range resources {
		groups.Insert(resource.Group)
	}
	return sets.List(groups)
}
