// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// addClaimConditionTypes lists the conditions that target the claim in the status. Like the
// conditions themselves, the types that earlier reconciles listed are kept.
func (s *scope) addClaimConditionTypes(status map[string]any) {
	if s.config.Scope == v1.ScopeLegacyCluster {
		listed, _, _ := unstructured.NestedStringSlice(s.xr.Object, "status", "claimConditionTypes")
		render.AddClaimConditionTypes(status, append(listed, s.out.ClaimConditionTypes...))
	}
}

// recordClaimEvent records a result on the XR's claim, if the result targets it.
func (s *scope) recordClaimEvent(result pipeline.Result) {
	_, key := s.xr.ClaimRef()
	if result.Target != fnv1.Target_TARGET_COMPOSITE_AND_CLAIM || key.Name == "" {
		return
	}
	if claim := s.config.Claim(key); claim != nil {
		event.Record(s.config.Events, claim, result.EventType(), result.Reason, actionCompose, result.Message)
	}
}

// isLegacyXR reports whether a cached LegacyCluster XRD defines the resource.
func (p *phases) isLegacyXR(ctx context.Context, resource schema.GroupResource) bool {
	xrd := &v1.CompositeResourceDefinition{}
	err := p.deps.Client.Get(ctx, client.ObjectKey{Name: resource.String()}, xrd, client.UnsafeDisableDeepCopy)
	return err == nil && xrd.GetScope() == v1.ScopeLegacyCluster
}

// claimMissingCondition returns the ClaimMissing condition, or nil. Such an XR is only reported,
// never deleted: removing a claim's finalizer is a way to keep its XR.
func (s *scope) claimMissingCondition(ctx context.Context) *commonv1.Condition {
	kind, key := s.xr.ClaimRef()
	previous := findCondition(s.xr.Conditions(), commonv1.TypeClaimMissing)
	switch {
	case key.Name == "", metav1.GetControllerOfNoCopy(s.xr) != nil:
		return nil // A nested XR can have a copy of its parent's claimRef.
	case s.definition == nil, s.definition.Spec.ClaimNames == nil, s.definition.Spec.ClaimNames.Kind != kind.Kind:
		return previous
	}
	reason := s.xr.ClaimMissing(s.config.Claim(key))
	if reason != "" && (previous == nil || previous.Reason != reason) {
		// The cache of the claims may be starting, or older than that of the XRs.
		claims := s.config.Dynamic.Resource(s.resource.GroupVersion().WithResource(s.definition.Spec.ClaimNames.Plural))
		claim, err := claims.Namespace(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
		if err != nil && !apierror.IsObjectNotFound(err) {
			return previous
		}
		reason = s.xr.ClaimMissing(claim)
	}
	if reason == "" {
		return nil
	}
	c := commonv1.True(commonv1.TypeClaimMissing, reason)
	c.Message = fmt.Sprintf("%s %q %s, so no claim updates or deletes this XR. Apply that claim with spec.resourceRef.name %q, or delete the XR.",
		kind.Kind, key, claimProblems[reason], s.key.Name)
	return &c
}

var claimProblems = map[string]string{
	commonv1.ReasonClaimNotFound:       "does not exist",
	commonv1.ReasonClaimNamesAnotherXR: "names another XR",
}
