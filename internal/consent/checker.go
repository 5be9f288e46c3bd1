// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package consent decides whether an explicit deletion would destroy protected data, and therefore needs
// the annotation crosswatch.io/allow-deletion on its target. The rule is published in
// docs/composition/data-loss.md.
//
// The admission webhooks and the replay of Usages share a Checker. It reads what package protect needs
// for the decision.
package consent

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// A Checker applies the rule to stored objects. All fields except Providers are required. It is safe
// for concurrent use.
type Checker struct {
	// Cache reads XRDs and ProtectionPolicies.
	Cache client.Reader
	// Live reads XRs and namespaces from the API server, so that a check covers all shards and needs no
	// converged operator.
	Live dynamic.Interface
	// ObjectsIn returns the XRs and claims in a namespace, and the objects in it that XRs outside it compose.
	// An error makes the check fail, unless one of the returned objects already denies the deletion.
	ObjectsIn func(ctx context.Context, namespace string) ([]*unstructured.Unstructured, error)
	// Providers is nil if the deletions of Providers, their revisions and MRDs are not checked.
	Providers *Providers
}

// maxNamedObjects limits the objects that the denial of a namespace's deletion names.
const maxNamedObjects = 3

var namespaceKind = schema.GroupKind{Kind: "Namespace"}

// Denial returns the message with which a user's deletion of the object is denied, or "". It returns an
// error if that cannot be decided. The policy may be empty.
func (c *Checker) Denial(ctx context.Context, obj *unstructured.Unstructured, policy metav1.DeletionPropagation) (string, error) {
	if protect.IsConfirmed(obj) {
		return "", nil
	}
	var policies v1alpha1.ProtectionPolicyList
	if err := c.Cache.List(ctx, &policies, client.UnsafeDisableDeepCopy); err != nil {
		return "", fmt.Errorf("cannot list ProtectionPolicies: %w", err)
	}
	k := &check{Checker: c, rules: protect.NewRules(policies.Items), parents: map[types.UID]*unstructured.Unstructured{}}
	denial, err := k.denial(ctx, obj, policy)
	if denial != "" && obj.GetNamespace() != "" {
		namespace, err := c.Live.Resource(corev1.SchemeGroupVersion.WithResource("namespaces")).Get(ctx, obj.GetNamespace(), metav1.GetOptions{})
		if err == nil && namespace.GetDeletionTimestamp() != nil {
			return "", nil
		}
	}
	return denial, err
}

// A check holds what one call of Denial has read.
type check struct {
	*Checker

	rules *protect.Rules
	// parents has the XRs that were read, and nil for those that are gone.
	parents map[types.UID]*unstructured.Unstructured
}

func (k *check) denial(ctx context.Context, obj *unstructured.Unstructured, policy metav1.DeletionPropagation) (string, error) {
	parent, isComposed, err := k.parentOf(ctx, obj)
	if err != nil || isComposed && (parent == nil || protect.IsCascading(parent)) {
		return "", err
	}
	if denial := k.rules.Denial(obj, parent, policy); denial != "" {
		return denial, nil
	}
	switch obj.GroupVersionKind().GroupKind() {
	case namespaceKind:
		return k.namespaceDenial(ctx, obj)
	case crdKind:
		return crdDenial(obj), nil
	}
	if k.Providers != nil {
		return k.Providers.Denial(ctx, obj, policy), nil
	}
	return "", nil
}

// parentOf reports whether the object's controller is an XR, and returns that XR unless it is gone.
func (k *check) parentOf(ctx context.Context, obj *unstructured.Unstructured) (parent *unstructured.Unstructured, isComposed bool, err error) {
	owner := metav1.GetControllerOfNoCopy(obj)
	if owner == nil {
		return nil, false, nil
	}
	if parent, ok := k.parents[owner.UID]; ok {
		return parent, true, nil
	}
	xrs, _, err := ClientFor(ctx, k.Cache, k.Live, schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind(), obj.GetNamespace())
	if xrs == nil {
		return nil, false, err
	}
	parent, err = xrs.Get(ctx, owner.Name, metav1.GetOptions{})
	if err != nil && !apierror.IsObjectNotFound(err) {
		return nil, true, fmt.Errorf("cannot read %s %q: %w", owner.Kind, owner.Name, apierror.Stable(err))
	}
	if err != nil || parent.GetUID() != owner.UID {
		parent = nil
	}
	k.parents[owner.UID] = parent
	return parent, true, nil
}

// ClientFor returns the client for the XRs of a kind that can compose objects in the namespace, and their
// scope. The client is nil if no XRD defines the kind.
func ClientFor(ctx context.Context, cache client.Reader, live dynamic.Interface, kind schema.GroupKind, namespace string) (dynamic.ResourceInterface, v1.Scope, error) {
	var xrds v1.CompositeResourceDefinitionList
	if err := cache.List(ctx, &xrds, client.UnsafeDisableDeepCopy); err != nil {
		return nil, "", fmt.Errorf("cannot list XRDs: %w", err)
	}
	for i := range xrds.Items {
		xrd := &xrds.Items[i]
		// The status has a kind only if the XRD has had a controller, unlike a rejected duplicate.
		running := xrd.Status.Controllers.CompositeResourceType
		gvk := schema.FromAPIVersionAndKind(running.APIVersion, running.Kind)
		if gvk.GroupKind() != kind {
			continue
		}
		if xrd.GetScope() != v1.ScopeNamespaced {
			namespace = ""
		}
		return live.Resource(gvk.GroupVersion().WithResource(xrd.Spec.Names.Plural)).Namespace(namespace), xrd.GetScope(), nil
	}
	return nil, "", nil
}

// namespaceDenial skips the resources of the XRs in the namespace. Such an XR stands for them, so that its
// confirmation covers them.
func (k *check) namespaceDenial(ctx context.Context, namespace *unstructured.Unstructured) (string, error) {
	if namespace.GetDeletionTimestamp() != nil {
		return "", nil
	}
	objects, failure := k.ObjectsIn(ctx, namespace.GetName())
	denied := sets.New[string]()
	for _, obj := range objects {
		if parent, _, _ := k.parentOf(ctx, obj); parent != nil && parent.GetNamespace() != "" {
			continue
		}
		denial, err := k.denial(ctx, obj, "")
		if failure = cmp.Or(failure, err); denial != "" {
			denied.Insert(xr.IDOf(obj).String())
		}
	}
	if denied.Len() == 0 {
		return "", failure
	}
	data := xr.ProtectedData{Count: denied.Len(), Resources: sets.List(denied)[:min(denied.Len(), maxNamedObjects)]}
	return fmt.Sprintf("deleting Namespace %q would destroy the protected data of %s. %s. "+
		"To keep the data, follow the advice that the deletion of each of these objects prints, and then copy the volumes and Secrets out of the namespace",
		namespace.GetName(), data, protect.HowToConfirm(namespaceKind.Kind)), nil
}
