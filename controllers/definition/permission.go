// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"errors"
	"fmt"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/crosswatch-io/crosswatch/internal/apierror"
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
	reason, message string // for the kind's condition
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
func (r *reconciler) ensureAccess(ctx context.Context, k *kind) error {
	if _, running := r.engine.Controller(k.id()); running {
		return nil
	}
	if k.crd != nil {
		r.conflicts.approve(k.Kind) // the cache may not have the CRD yet
	} else if err := r.conflicts.check(ctx, k.Kind); err != nil {
		return err
	}
	grantErr := r.access.Grant(ctx)
	allowed, err := r.canList(ctx, k)
	if err != nil || allowed {
		return err
	}
	ruleErr := k.ValidateNames()
	role, rules := r.access.Describe(k.Kind)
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
			k.Names().Plural, k.XRD.Spec.Group, rules, cause),
		transient: ruleErr == nil && r.access.SinceGrant() < grantGracePeriod,
	}
}

// canList checks with a SelfSubjectAccessReview whether the operator can list the XRs.
func (r *reconciler) canList(ctx context.Context, k *kind) (bool, error) {
	resource := k.Resource()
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

// setDenied reports a persistent *accessError in the kind's condition. It returns err.
func setDenied(k *kind, err error) error {
	var d *accessError
	if errors.As(err, &d) && !d.transient {
		k.setFalse(d.reason, d.message)
	}
	return err
}

// isTransient reports whether err is expected to clear soon and should be left out of status.
func isTransient(err error) bool {
	var d *accessError
	return apierrors.IsConflict(err) || errors.As(err, &d) && d.transient
}
