// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/metadata"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// lookupTimeout keeps a kind whose requests hang from occupying the workers of another kind.
const lookupTimeout = 10 * time.Second

// An Assignment tells which XRs and claims a shard reconciles, even before their controllers have
// started. All fields are required. It is safe for concurrent use.
type Assignment struct {
	Shard shard.Name
	// Client reads XRDs from the cache.
	Client   client.Reader
	Metadata metadata.Interface
}

// WillReconcile implements engine.Config.WillReconcile. If the shard runs or is starting the kind's
// controller, it reads the object from the API server. The error is stable.
func (a Assignment) WillReconcile(ctx context.Context, kind schema.GroupKind, key types.NamespacedName) (bool, error) {
	var xrds v1.CompositeResourceDefinitionList
	if err := a.Client.List(ctx, &xrds, client.UnsafeDisableDeepCopy); err != nil {
		return false, fmt.Errorf("cannot list XRDs: %w", err)
	}
	for i := range xrds.Items {
		for _, k := range xcrd.KindsOf(&xrds.Items[i]) {
			if k.GroupVersionKind().GroupKind() != kind || shard.Assigned(k.XRD) != a.Shard || cannotStart(k) {
				continue
			}
			// Several XRDs can name the kind, but the API server serves only one of them.
			if exists, err := a.exists(ctx, k, key); exists || err != nil {
				return exists, err
			}
		}
	}
	return false, nil
}

// cannotStart reports whether the kind's controller waits for an administrator, or only deletes.
func cannotStart(k xcrd.Kind) bool {
	reason := k.XRD.Status.GetCondition(conditionTypeOf(k)).Reason
	return reason == ReasonNotControlled || reason == ReasonWaitingForPermission || reason == commonv1.ReasonTerminatingCompositeResource
}

func (a Assignment) exists(ctx context.Context, k xcrd.Kind, key types.NamespacedName) (bool, error) {
	if !k.IsClaim && k.XRD.GetScope() != v1.ScopeNamespaced {
		key.Namespace = ""
	}
	// The CRD lacks the versions of an XRD whose update was refused.
	resource := k.Resource()
	resource.Version = cmp.Or(k.XRD.Status.Controllers.CompositeResourceType.GroupVersionKind().Version, resource.Version)
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	_, err := a.Metadata.Resource(resource).Namespace(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
	switch {
	case err == nil:
		return true, nil
	case apierror.IsObjectNotFound(err), apierrors.IsForbidden(err):
		return false, nil
	case apierrors.IsNotFound(err):
		// An established kind is unserved only briefly, while its version changes or an API server starts.
		return k.XRD.Status.GetCondition(conditionTypeOf(k)).Status == corev1.ConditionTrue, nil
	}
	return false, fmt.Errorf("cannot read the parent %s of kind %q: %w", k.Noun(), k.Names().Kind, apierror.Stable(err))
}
