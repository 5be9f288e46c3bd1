// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package adopt

import (
	"context"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// ErrOwnerDeleted means that a cached owner was deleted, is being deleted or was recreated. It is a
// conflict error, because the event that updates the cache triggers another reconcile.
var ErrOwnerDeleted error = &apierrors.StatusError{ErrStatus: metav1.Status{
	Status: metav1.StatusFailure, Code: http.StatusConflict, Reason: metav1.StatusReasonConflict, Message: "its owner was deleted",
}}

// VerifyOwner reads a cached owner from the API server, and returns ErrOwnerDeleted if it must not
// adopt an object. Call it after reading the object and before adding the owner reference.
//
// A deletion with --cascade=orphan also leaves objects without a reference, and their events can
// arrive before the owner's. Restoring the reference would make the garbage collector delete them.
func VerifyOwner(ctx context.Context, live client.Reader, owner client.Object) error {
	return VerifyOwnerFunc(owner, func() (metav1.Object, error) {
		current := owner.DeepCopyObject().(client.Object)
		return current, live.Get(ctx, client.ObjectKeyFromObject(owner), current)
	})
}

// VerifyOwnerFunc is VerifyOwner for any client. get must not read from a cache.
func VerifyOwnerFunc(owner metav1.Object, get func() (metav1.Object, error)) error {
	switch current, err := get(); {
	case apierror.IsObjectNotFound(err):
		return ErrOwnerDeleted
	case err != nil:
		return fmt.Errorf("cannot get its owner: %w", apierror.Stable(err))
	case current.GetUID() != owner.GetUID(), current.GetDeletionTimestamp() != nil:
		return ErrOwnerDeleted
	}
	return nil
}
