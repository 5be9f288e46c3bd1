// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// adoptOrReject handles a CRD that the XRD does not control. After an adoption, the CRD's update
// event triggers the next reconcile.
func (r *reconciler) adoptOrReject(ctx context.Context, k *kind) error {
	if !k.IsAdoptable(k.crd) {
		// The CRD's controller is responsible for its objects.
		r.engine.Stop(k.id())
		k.setFalse(ReasonNotControlled, validation.MessageCRDNotControlled(k.Kind, k.crd))
		return nil
	}
	err := adopt.VerifyOwner(ctx, r.live, k.XRD)
	if err == nil {
		err = adopt.Applied(ctx, r.client, k.crd, r.controllerRef(k.XRD), string(fieldOwner))
	}
	if err != nil {
		return setApplyError(k, fmt.Errorf("cannot adopt CRD %q: %w", k.crd.Name, apierror.Stable(err)))
	}
	return nil
}

func (r *reconciler) controllerRef(xrd *v1.CompositeResourceDefinition) metav1.OwnerReference {
	return *metav1.NewControllerRef(xrd, v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition))
}
