// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"cmp"
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// LacksStatus is a CEL expression that is true for the deletion of a reconciled XR or claim whose status has at
// most the defaults of its CRD. The admission policy may not see the data of such an object.
var LacksStatus = fmt.Sprintf(`(%s.exists(f, f in [%q, %q]) && !oldObject.?status.?conditions.hasValue())`,
	finalizers, v1.FinalizerComposite, v1.FinalizerClaim)

func hasReported(obj *unstructured.Unstructured) bool { return len(xr.Of(obj).Conditions()) > 0 }

// unreportedData is like protection.DeniedData for an XR or claim that LacksStatus. It is zero for any
// other object.
func (k *check) unreportedData(ctx context.Context, obj *unstructured.Unstructured, policy metav1.DeletionPropagation) (xr.ProtectedData, error) {
	if hasReported(obj) || protection.NeedsNoConfirmation(obj, policy) {
		return xr.ProtectedData{}, nil
	}
	return k.dataBelow(ctx, obj, sets.New[types.UID]())
}

// dataBelow returns the first data that it finds at any depth. Without a status, a resource counts by its kind,
// because its creation may be in flight. seen ends a cycle of owner references.
func (k *check) dataBelow(ctx context.Context, obj *unstructured.Unstructured, seen sets.Set[types.UID]) (xr.ProtectedData, error) {
	if hasReported(obj) {
		data := xr.Of(obj).Records().ProtectedData
		data.Orphans = false // The search ends here, and the XR's other resources may not orphan.
		return data, nil
	}
	if data := k.rules.ReferencedData(obj, k.rules.ProtectsKind); data.Count > 0 {
		return data, nil
	}
	seen.Insert(obj.GetUID())
	refs := xr.Of(obj).ResourceRefs()
	if bound, isClaim := xr.BoundXR(obj); isClaim {
		refs = []xr.Ref{bound}
	}
	for _, ref := range refs {
		child, err := k.readComposite(ctx, ref, obj.GetNamespace())
		if err != nil {
			return xr.ProtectedData{}, err
		}
		if child == nil || seen.Has(child.GetUID()) || !isDeletedWith(child, obj) {
			continue
		}
		if data, err := k.dataBelow(ctx, child, seen); data.Count > 0 || err != nil {
			return data, err
		}
	}
	return xr.ProtectedData{}, nil
}

// isDeletedWith needs a reference in both directions, because a tenant can name any XR.
func isDeletedWith(child, parent *unstructured.Unstructured) bool {
	kind, claim := xr.Of(child).ClaimRef()
	return metav1.IsControlledBy(child, parent) || kind == parent.GroupVersionKind().GroupKind() && claim == client.ObjectKeyFromObject(parent)
}

// readComposite returns the XR or claim that an object in the namespace references, or nil.
func (k *check) readComposite(ctx context.Context, ref xr.Ref, namespace string) (*unstructured.Unstructured, error) {
	var xrds v1.CompositeResourceDefinitionList
	if err := k.Cache.List(ctx, &xrds, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list XRDs: %w", err)
	}
	kind, defined := definedKind(xrds.Items, ref.GroupVersionKind().GroupKind())
	namespace = cmp.Or(namespace, ref.Namespace)
	namespaced := defined && (kind.IsClaim || kind.XRD.GetScope() == v1.ScopeNamespaced)
	if !namespaced {
		namespace = ""
	}
	// A request for an impossible object would fail instead of returning NotFound.
	isPossible := len(validation.IsDNS1123Subdomain(ref.Name)) == 0 && namespaced == (len(validation.IsDNS1123Label(namespace)) == 0)
	if !defined || !isPossible {
		return nil, nil
	}
	obj, err := k.Live.Resource(kind.Resource()).Namespace(namespace).Get(ctx, ref.Name, metav1.GetOptions{})
	if apierror.IsObjectNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, &ReadError{Subject: "kind " + ref.Kind, Err: apierror.Stable(err)}
	}
	return obj, nil
}

func definedKind(xrds []v1.CompositeResourceDefinition, wanted schema.GroupKind) (xcrd.Kind, bool) {
	for i := range xrds {
		for _, kind := range xcrd.KindsOf(&xrds[i]) {
			if kind.GroupVersionKind().GroupKind() == wanted {
				return kind, true
			}
		}
	}
	return xcrd.Kind{}, false
}
