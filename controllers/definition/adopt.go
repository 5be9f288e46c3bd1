// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"context"
	"fmt"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/adopt"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/validation"
	"github.com/crosswatch-io/crosswatch/internal/xcrd"
)

// adoptOrReject handles a CRD that the XRD does not control. After an adoption, the CRD's update
// event triggers the next reconcile, so the RBAC rules are computed from a cache that reflects it.
func (r *reconciler) adoptOrReject(ctx context.Context, xrd *v1.CompositeResourceDefinition, crd *extv1.CustomResourceDefinition) error {
	if !xcrd.CompositeKind(xrd).IsAdoptable(crd) {
		// The CRD's controller is responsible for the XRs.
		r.engine.Stop(engine.CompositeID(xrd.Name))
		setCondition(xrd, commonv1.False(commonv1.TypeEstablished, ReasonNotControlled, validation.MessageCRDNotControlled(crd)))
		return nil
	}
	if err := adopt.Applied(ctx, r.client, crd, r.controllerRef(xrd), string(fieldOwner)); err != nil {
		return setApplyError(xrd, fmt.Errorf("cannot adopt CRD %q: %w", crd.Name, apierror.Stable(err)))
	}
	return nil
}

func (r *reconciler) controllerRef(xrd *v1.CompositeResourceDefinition) metav1.OwnerReference {
	return *metav1.NewControllerRef(xrd, r.group.WithKind(v1.KindCompositeResourceDefinition))
}
