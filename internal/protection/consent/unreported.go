// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// LacksStatus is a CEL expression that is true for the deletion of a reconciled XR or claim without a
// status. The admission policy cannot see the data of such an object.
var LacksStatus = fmt.Sprintf(`(!has(oldObject.status) && oldObject.metadata.?finalizers.orValue([]).exists(f, f in [%q, %q]))`,
	v1.FinalizerComposite, v1.FinalizerClaim)

// unreportedData is like protection.DeniedData for an XR or claim without a status. It is zero for any
// other object.
func (k *check) unreportedData(ctx context.Context, obj *unstructured.Unstructured, policy metav1.DeletionPropagation) (xr.ProtectedData, error) {
	if obj.Object["status"] != nil || protection.NeedsNoConfirmation(obj, policy) {
		return xr.ProtectedData{}, nil
	}
	if !slices.Contains(obj.GetFinalizers(), v1.FinalizerClaim) {
		return k.rules.DataBelow(obj), nil
	}
	return k.claimedData(ctx, obj)
}

// claimedData is zero unless the claim and an XR reference each other. A tenant can name any XR.
func (k *check) claimedData(ctx context.Context, claim *unstructured.Unstructured) (xr.ProtectedData, error) {
	ref, _, _ := unstructured.NestedStringMap(claim.Object, "spec", "resourceRef")
	kind := schema.FromAPIVersionAndKind(ref["apiVersion"], ref["kind"]).GroupKind()
	xrs, _, err := ClientFor(ctx, k.Cache, k.Live, kind, claim.GetNamespace(), ref["name"])
	if xrs == nil {
		return xr.ProtectedData{}, err
	}
	x, err := xrs.Get(ctx, ref["name"], metav1.GetOptions{})
	if apierror.IsObjectNotFound(err) {
		return xr.ProtectedData{}, nil
	}
	if err != nil {
		return xr.ProtectedData{}, &ReadError{Subject: "kind " + kind.Kind, Err: apierror.Stable(err)}
	}
	if _, key := xr.Of(x).ClaimRef(); key != client.ObjectKeyFromObject(claim) {
		return xr.ProtectedData{}, nil
	}
	return k.rules.DataBelow(x), nil
}
