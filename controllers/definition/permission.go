// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"errors"
	"fmt"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/xcrd"
)

// ReasonWaitingForPermission means that the operator lacks RBAC permissions for the XRD's XRs.
const ReasonWaitingForPermission = "WaitingForPermission"

// labelAggregate aggregates a ClusterRole into the operator's permissions.
const labelAggregate = `crosswatch.io/aggregate-to-crosswatch: "true"`

// RBAC changes take a moment to reach the authorizer, so access is polled quickly after a grant. A
// denial that outlasts the grace period needs an administrator and is polled slowly.
const (
	grantGracePeriod  = 2 * time.Second
	grantRecheck      = 50 * time.Millisecond
	permissionRecheck = 5 * time.Second
)

// accessError means that the operator cannot access an XRD's XRs. The XRD is requeued after a fixed
// interval instead of with backoff.
type accessError struct {
	reason, message string // for the Established condition
	// transient is true during a grace period, in which the error is not reported in status.
	transient bool
}

func (e *accessError) Error() string { return e.message }

func (e *accessError) requeueAfter() time.Duration {
	if e.transient {
		return grantRecheck
	}
	return permissionRecheck
}

// ensureAccess grants the operator access to the XRD's XRs and returns an *accessError if it still
// lacks access. crd must be controlled by the XRD, or nil. If it is nil, no other API may serve the
// resource.
//
// A failed grant is not fatal: another role may provide access, and the RBAC controller logs and
// retries the failure. Checking with an access review keeps forbidden requests out of the audit
// log.
func (r *reconciler) ensureAccess(ctx context.Context, xrd *v1.CompositeResourceDefinition, crd *extv1.CustomResourceDefinition) error {
	if _, running := r.engine.Controller(engine.CompositeID(xrd.Name)); running {
		return nil
	}
	if crd != nil {
		r.conflicts.approve(xrd) // the cache may not have the CRD yet
	} else if err := r.conflicts.check(ctx, xrd); err != nil {
		return err
	}
	grantErr := r.access.Grant(ctx)
	allowed, err := r.canList(ctx, xrd)
	if err != nil || allowed {
		return err
	}
	ruleErr := xcrd.ValidateNames(xrd)
	role, rules := r.access.Describe(xcrd.CompositeKind(xrd))
	cause := fmt.Sprintf("ClusterRole %q has these rules: check that it is bound to the operator's ServiceAccount", role)
	switch {
	case ruleErr != nil:
		cause = fmt.Sprintf("the operator cannot grant itself these rules: %s; while XRs exist, grant them in a ClusterRole with the label %s",
			ruleErr, labelAggregate)
	case grantErr != nil:
		cause = "cannot update the operator's ClusterRole: " + apierror.Text(grantErr)
	}
	return &accessError{
		reason: ReasonWaitingForPermission,
		message: fmt.Sprintf("the operator is forbidden to list %q in API group %q; it needs %s; %s",
			xrd.Spec.Names.Plural, xrd.Spec.Group, rules, cause),
		transient: ruleErr == nil && r.access.SinceGrant() < grantGracePeriod,
	}
}

// canList checks with a SelfSubjectAccessReview whether the operator can list the XRs.
func (r *reconciler) canList(ctx context.Context, xrd *v1.CompositeResourceDefinition) (bool, error) {
	resource := resourceOf(xrd)
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{
			Verb: "list", Group: resource.Group, Version: resource.Version, Resource: resource.Resource,
		},
	}}
	if err := r.client.Create(ctx, review); err != nil {
		return false, fmt.Errorf("cannot check whether the operator can list %q in API group %q: %w", resource.Resource, resource.Group, err)
	}
	return review.Status.Allowed, nil
}

// setDenied reports a persistent *accessError in the Established condition. It returns err.
func setDenied(xrd *v1.CompositeResourceDefinition, err error) error {
	var d *accessError
	if errors.As(err, &d) && !d.transient {
		setCondition(xrd, commonv1.False(commonv1.TypeEstablished, d.reason, d.message))
	}
	return err
}

// isTransient reports whether err is expected to clear soon and should be left out of status.
func isTransient(err error) bool {
	var d *accessError
	return apierrors.IsConflict(err) || errors.As(err, &d) && d.transient
}
