// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// Reasons of the events about an XRD's claim kind.
const (
	ReasonRenderCRD   = "RenderCRD"
	ReasonOfferClaim  = "OfferClaim"
	ReasonRedactClaim = "RedactClaim"
)

// ReasonClaimNamesRemoved means that the XRD has no claimNames, but still controls a claim CRD.
const ReasonClaimNamesRemoved = "ClaimNamesRemoved"

// offer establishes the claim kind, provided that this operator reconciles the XRs.
func (r *reconciler) offer(ctx context.Context, claims *kind, refused *refusal) (reconcile.Result, error) {
	xrd := claims.XRD
	if _, running := r.engine.Controller(engine.CompositeID(xrd.Name)); running {
		return r.establish(ctx, claims, refused)
	}
	r.engine.Stop(claims.id())
	if xrd.Status.GetCondition(commonv1.TypeEstablished).Status == corev1.ConditionFalse {
		claims.setFalse(commonv1.ReasonWaitingForCRD, "claims are offered once the XR kind is established: see the Established condition")
	}
	return reconcile.Result{}, nil
}

// withdrawOffer handles an XRD without claimNames. It keeps an existing claim CRD, because deleting
// claims would delete their XRs, and runs the claim controller until a user deletes that CRD.
func (r *reconciler) withdrawOffer(ctx context.Context, xrd *v1.CompositeResourceDefinition) error {
	kinds, err := r.claimKinds(ctx, xrd)
	if err != nil {
		return err
	}
	if _, running := r.engine.Controller(engine.CompositeID(xrd.Name)); running && len(kinds) > 0 {
		claims := kinds[0]
		claims.setFalse(ReasonClaimNamesRemoved, fmt.Sprintf("spec.claimNames was removed, so CRD %q is no longer updated; "+
			"its claims are still reconciled, and deleting one deletes its XR", claims.CRDName()))
		return setDenied(claims, r.startIfServed(ctx, claims))
	}
	r.engine.Remove(engine.ClaimID(xrd.Name))
	xrd.Status.Controllers.CompositeResourceClaimType = v1.TypeReference{}
	xrd.Status.Conditions = slices.DeleteFunc(xrd.Status.Conditions, func(c commonv1.Condition) bool {
		return c.Type == commonv1.TypeOffered
	})
	return nil
}

// claimKinds returns the kind in the XRD's claimNames, if any, followed by its former claim kinds.
func (r *reconciler) claimKinds(ctx context.Context, xrd *v1.CompositeResourceDefinition) ([]*kind, error) {
	former, err := r.formerClaimKinds(ctx, xrd)
	if err != nil || xrd.Spec.ClaimNames == nil {
		return former, err
	}
	current, err := r.getKind(ctx, xcrd.ClaimKind(xrd))
	return slices.Insert(former, 0, current), err
}

// formerClaimKinds returns the claim kinds that the XRD controls and no longer names, newest first.
func (r *reconciler) formerClaimKinds(ctx context.Context, xrd *v1.CompositeResourceDefinition) ([]*kind, error) {
	if !slices.Contains(xrd.Finalizers, v1.FinalizerOffered) {
		return nil, nil
	}
	cached := &metav1.PartialObjectMetadataList{}
	cached.SetGroupVersionKind(extv1.SchemeGroupVersion.WithKind("CustomResourceDefinitionList"))
	if err := r.client.List(ctx, cached, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list CRDs: %w", err)
	}
	var kinds []*kind
	for _, candidate := range cached.Items {
		if !xcrd.IsFormerClaimCRD(xrd, &candidate) {
			continue
		}
		crd := &extv1.CustomResourceDefinition{}
		if err := r.live.Get(ctx, client.ObjectKey{Name: candidate.Name}, crd); client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("cannot get CRD %q: %w", candidate.Name, err)
		}
		if xcrd.IsFormerClaimCRD(xrd, crd) {
			kinds = append(kinds, &kind{Kind: xcrd.FormerClaimKind(xrd, crd), crd: crd})
		}
	}
	slices.SortFunc(kinds, func(a, b *kind) int {
		return cmp.Or(b.crd.CreationTimestamp.Compare(a.crd.CreationTimestamp.Time), cmp.Compare(a.crd.Name, b.crd.Name))
	})
	return kinds, nil
}

// finalizeClaims advances the deletion of the claims and their CRD. It must be done before the XRs
// are deleted, so that each claim's delete policy applies.
func (r *reconciler) finalizeClaims(ctx context.Context, xrs *kind) (done bool, result reconcile.Result, err error) {
	xrd := xrs.XRD
	kinds, err := r.claimKinds(ctx, xrd)
	if err != nil {
		return false, result, err
	}
	for _, claims := range kinds {
		claims.setFalse(commonv1.ReasonTerminatingCompositeResourceClaim, "")
		if err := checkTransfer(xrs, claims); err != nil {
			return false, result, err
		}
		if err := checkTransfer(claims, xrs); err != nil {
			return false, result, err
		}
		if claims.controlsCRD() {
			// A claim with the Foreground policy waits for the XR controller to finalize its XR.
			if err := r.startIfServed(ctx, xrs); err != nil {
				return false, result, err
			}
			result, err = r.deleteKind(ctx, claims)
			return false, result, err
		}
	}
	r.engine.Remove(engine.ClaimID(xrd.Name))
	err = r.removeFinalizer(ctx, xrd, v1.FinalizerOffered)
	return err == nil, result, err
}

// checkTransfer returns an error if only one of the two CRDs was transferred to another
// owner. Deleting the objects of the other would destroy XRs that were meant to be moved.
func checkTransfer(kept, moved *kind) error {
	if !kept.controlsCRD() || moved.crd == nil || moved.controlsCRD() {
		return nil
	}
	owner := metav1.GetControllerOfNoCopy(moved.crd)
	unrelated := owner == nil || owner.Name != moved.XRD.Name
	if moved.IsClaim && unrelated {
		return nil // an unrelated CRD that the claim names collide with
	}
	return fmt.Errorf("this XRD controls CRD %q but not CRD %q, so nothing is deleted: give both CRDs the same owner",
		kept.CRDName(), moved.CRDName())
}

// recordOfferEvent records an event if the reason of the Offered condition changed.
func (r *reconciler) recordOfferEvent(before, xrd *v1.CompositeResourceDefinition) {
	c := xrd.Status.GetCondition(commonv1.TypeOffered)
	if c.Reason == before.Status.GetCondition(commonv1.TypeOffered).Reason {
		return
	}
	switch c.Reason {
	case "", commonv1.ReasonWaitingForCRD:
		// These states are not worth an event.
	case commonv1.ReasonWatchingCompositeResourceClaim:
		event.Record(r.events, xrd, corev1.EventTypeNormal, ReasonOfferClaim, "Offer", "Claims are served and reconciled")
	case commonv1.ReasonTerminatingCompositeResourceClaim:
		event.Record(r.events, xrd, corev1.EventTypeNormal, ReasonRedactClaim, "Offer", "Deleting the claims and their CRD")
	case commonv1.ReasonInvalidDefinition:
		event.Record(r.events, xrd, corev1.EventTypeWarning, ReasonRenderCRD, "Offer", c.Message)
	default:
		event.Record(r.events, xrd, corev1.EventTypeWarning, ReasonOfferClaim, "Offer", c.Message)
	}
}
