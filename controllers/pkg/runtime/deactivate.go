// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/function"
)

// reconcileInactive deletes the revision's Deployment: a provider's at once, and a function's after
// it drained. Its other objects pass to the next revision or are garbage collected with this one.
func (r *runtimeReconciler) reconcileInactive(ctx context.Context, parent owner) (time.Duration, error) {
	remaining := function.RemainingDrain(parent.revision, r.clock.Now())
	message := "the revision is inactive"
	if fn, ok := parent.revision.(*pkgv1.FunctionRevision); ok {
		fn.Status.Endpoint = ""
		fn.Status.RevisionEndpoint = ""
		message += "; its Deployment is deleted one minute after deactivation"
	}
	r.setCondition(parent.revision, commonv1.False(commonv1.TypeRuntimeHealthy, commonv1.ReasonInactivePackageRevision, message))

	deployments, err := r.objects.deploymentsOf(ctx, parent.revision)
	for _, d := range deployments {
		if remaining > 0 {
			err = errors.Join(err, r.objects.takeControl(ctx, parent, d))
		} else {
			err = errors.Join(err, r.objects.remove(ctx, d))
		}
	}
	name := parent.revision.GetName()
	return remaining, errors.Join(err,
		r.objects.adoptOrphan(ctx, parent, function.ServiceName(name), &corev1.Service{}),
		r.objects.adoptOrphan(ctx, parent, name, &corev1.ServiceAccount{}),
		r.objects.adoptOrphan(ctx, parent, serverSecretOf(parent.revision), &corev1.Secret{}),
	)
}

// adoptOrphan restores the controller reference of the named object, so that it is garbage collected
// with the revision. object must be empty.
func (o *objectManager) adoptOrphan(ctx context.Context, parent owner, name string, object client.Object) error {
	err := o.client.Get(ctx, client.ObjectKey{Namespace: o.namespace, Name: name}, object)
	if err != nil || !isOrphanOf(object, parent.revision) {
		return client.IgnoreNotFound(err)
	}
	return o.adopt(ctx, parent, object)
}
