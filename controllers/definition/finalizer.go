// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

func (r *reconciler) addFinalizers(ctx context.Context, xrd *v1.CompositeResourceDefinition) error {
	return r.patchFinalizers(ctx, xrd, "add", func(patched client.Object) bool {
		defined := controllerutil.AddFinalizer(patched, v1.FinalizerDefinition)
		offered := xrd.Spec.ClaimNames != nil && controllerutil.AddFinalizer(patched, v1.FinalizerOffered)
		return defined || offered
	})
}

func (r *reconciler) removeFinalizer(ctx context.Context, xrd *v1.CompositeResourceDefinition, finalizer string) error {
	return r.patchFinalizers(ctx, xrd, "remove", func(patched client.Object) bool {
		return controllerutil.RemoveFinalizer(patched, finalizer)
	})
}

// patchFinalizers patches a copy of xrd, so the response does not overwrite pending status changes.
func (r *reconciler) patchFinalizers(ctx context.Context, xrd *v1.CompositeResourceDefinition, verb string,
	change func(client.Object) bool,
) error {
	patched := xrd.DeepCopy()
	if !change(patched) {
		return nil
	}
	if err := patch.Changes(ctx, r.client, xrd, patched); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot %s the finalizer of XRD %q: %w", verb, xrd.Name, err)
	}
	patched.Status = xrd.Status
	*xrd = *patched
	return nil
}
