// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/history"
)

// messageHiddenFailure replaces an error that names an object that the caller cannot read.
const messageHiddenFailure = "cannot write an object that you are not allowed to read"

// hiddenTrigger replaces an event on an unreadable object in another namespace.
var hiddenTrigger = v1alpha1.Trigger{Reason: v1alpha1.TriggerChanged}

// Composites looks up cached XRs and claims, without authorization. See engine.Graph.
type Composites interface {
	XR(kind schema.GroupKind, key types.NamespacedName) (xr *unstructured.Unstructured, isXRKind bool)
	Claim(kind schema.GroupKind, key types.NamespacedName) (claim *unstructured.Unstructured, isClaimKind bool)
}

// History returns the endpoint for v1alpha1.HistoryQueries. store is nil if the history is disabled.
func History(composites Composites, store *history.Store) Endpoint {
	return newRoutedEndpoint(v1alpha1.HistoryQueries, func(ctx context.Context, caller *Caller, spec *v1alpha1.HistorySpec) (*v1alpha1.HistoryStatus, error) {
		if store == nil {
			return nil, apierrors.NewBadRequest("the reconcile history is disabled: set the operator's --history-bytes")
		}
		xr, err := findXR(ctx, caller, composites, spec.Object)
		if err != nil {
			return nil, err
		}
		ref := v1alpha1.NewObjectReference(xr.GroupVersionKind(), xr.GetNamespace(), xr.GetName())
		reconciles, err := visibleReconciles(ctx, caller, ref, store.Reconciles(xr.GetUID()))
		if err != nil {
			return nil, err
		}
		if spec.Limit > 0 {
			reconciles = reconciles[:min(spec.Limit, len(reconciles))]
		}
		return &v1alpha1.HistoryStatus{XR: ref, Reconciles: reconciles}, nil
	})
}

// findXR authorizes the caller and returns the referenced XR, or that of the referenced claim.
func findXR(ctx context.Context, caller *Caller, composites Composites, ref v1alpha1.ObjectReference) (*unstructured.Unstructured, error) {
	if err := caller.CheckGet(ctx, ref); err != nil {
		return nil, err
	}
	id := idOf(ref)
	claim, isClaimKind := composites.Claim(id.Kind, id.Key)
	if claim != nil {
		bound, _, _ := unstructured.NestedStringMap(claim.Object, "spec", "resourceRef")
		if bound["name"] == "" {
			return nil, apierrors.NewBadRequest("the claim is not bound to a composite resource: see its Synced condition")
		}
		// The claim's author can name any XR.
		ref = v1alpha1.ObjectReference{APIVersion: bound["apiVersion"], Kind: bound["kind"], Name: bound["name"]}
		if err := caller.CheckGet(ctx, ref); err != nil {
			return nil, err
		}
		id = idOf(ref)
	}
	xr, isXRKind := composites.XR(id.Kind, id.Key)
	switch {
	case !isXRKind && !isClaimKind:
		err := apierrors.NewBadRequest(fmt.Sprintf("the operator is not reconciling kind %q as a composite resource or claim", ref.Kind))
		err.ErrStatus.Details = &metav1.StatusDetails{Causes: []metav1.StatusCause{{Type: v1alpha1.CauseKindNotReconciled}}}
		return nil, err
	case xr == nil:
		return nil, apierrors.NewNotFound(schema.GroupResource{Group: id.Kind.Group, Resource: ref.Kind}, ref.Name)
	}
	return xr, nil
}

// visibleReconciles redacts a history. It omits the reconciles that would only reveal when an
// unreadable object in another namespace changed.
func visibleReconciles(ctx context.Context, caller *Caller, xr v1alpha1.ObjectReference, all []v1alpha1.Reconcile) ([]v1alpha1.Reconcile, error) {
	clusterWide, err := caller.CanList(ctx, xr.GroupVersionKind(), "")
	if err != nil {
		return nil, err
	}
	visible := make([]v1alpha1.Reconcile, 0, len(all))
	for _, r := range all {
		if err := redactReconcile(ctx, caller, xr.Namespace, &r); err != nil {
			return nil, err
		}
		if !clusterWide {
			r.Priority = "" // It depends on the number of XRs that an event concerns, in all namespaces.
		}
		if r.Trigger != hiddenTrigger || !history.ChangedNothing(&r) {
			visible = append(visible, r)
		}
	}
	if !clusterWide || len(visible) < len(all) {
		for i := range visible {
			visible[i].Number = 0 // The gaps would count the omitted reconciles.
		}
	}
	return visible, nil
}

// redactReconcile hides the objects that the caller is not allowed to read. namespace is the XR's.
func redactReconcile(ctx context.Context, caller *Caller, namespace string, r *v1alpha1.Reconcile) error {
	for i, write := range r.Writes {
		hidden, err := hideUnreadable(ctx, caller, &r.Writes[i].Object)
		if err != nil {
			return err
		}
		if hidden && write.Failure != "" && r.Error != "" {
			r.Error = messageHiddenFailure
		}
	}
	trigger := r.Trigger.Object
	if trigger.Kind == "" {
		return nil
	}
	hidden, err := hideUnreadable(ctx, caller, &r.Trigger.Object)
	if hidden {
		r.Priority = "" // It depends on how the object changed, and on which client wrote it.
	}
	if hidden && trigger.Namespace != "" && trigger.Namespace != namespace {
		// Even the kind and the type of event would describe another tenant's objects.
		r.Trigger = hiddenTrigger
	}
	return err
}

// hideUnreadable clears the namespace and name unless the caller can read the object.
func hideUnreadable(ctx context.Context, caller *Caller, ref *v1alpha1.ObjectReference) (hidden bool, err error) {
	allowed, err := caller.CanGet(ctx, *ref)
	if !allowed {
		ref.Namespace = ""
		ref.Name = ""
	}
	return !allowed, err
}
