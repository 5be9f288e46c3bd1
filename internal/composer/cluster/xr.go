// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// An XR writes the XR of one reconcile, and keeps its latest version.
type XR struct {
	// Before is the XR at the start of the reconcile, and Latest the last stored version that it has seen. Both may
	// be shared with the informer and must not be modified.
	Before, Latest xr.XR
	Resource       schema.GroupVersionResource
	API            dynamic.ResourceInterface

	// Written is true if the reconcile has changed the XR, and DriftCorrected if that reverted an external change.
	Written, DriftCorrected bool
	// Unrecorded is a deletion policy that the next write of the status must record.
	Unrecorded v1.DeletionPolicy
	// LockStatus makes ApplyStatus conditional on the version of Latest.
	LockStatus bool

	settings model.Settings
	epoch    uint64
	host     Host
	applier  *apply.Applier
}

// As returns an object as an XR of this kind.
func (x *XR) As(obj *unstructured.Unstructured) xr.XR {
	return xr.New(obj, x.settings.Scope == v1.ScopeLegacyCluster)
}

// DeletionPolicy returns the policy that the XR's status must have, or "".
func (x *XR) DeletionPolicy() v1.DeletionPolicy {
	return cmp.Or(x.Unrecorded, x.Latest.DeletionPolicy())
}

// Job returns the job for the latest version, without a pipeline.
func (x *XR) Job() model.Job {
	return model.Job{Settings: x.settings, XR: x.Latest, Guarded: x.DeletionPolicy() == v1.DeletionPipeline && !x.settings.WebhooksDisabled}
}

// Stored records the API server's response to a write.
func (x *XR) Stored(obj *unstructured.Unstructured) {
	x.Latest = x.As(obj)
	x.Written = true
	x.host.Wrote(obj)
}

// Changed returns the conflict that ends a reconcile whose XR was changed or deleted.
func (x *XR) Changed() error {
	return apierrors.NewConflict(x.Resource.GroupResource(), x.Before.GetName(), errors.New("the XR changed during the reconcile"))
}

// Request returns a request for the latest version that sets no field yet.
func (x *XR) Request(manager string) apply.Request {
	return apply.Request{
		Owner: x.Latest.GetUID(), Object: IdentityOnly(x.Latest.Unstructured), Resource: x.Resource, Epoch: x.epoch,
		Live: x.Latest.Unstructured, FieldManager: manager,
	}
}

// StatusRequest returns the request that applies the entire status. policy replaces whatever the pipeline
// desires for that field.
func (x *XR) StatusRequest(status map[string]any, policy v1.DeletionPolicy) apply.Request {
	req := x.Request(v1.CompositeFieldManager)
	req.Object.SetUID(req.Owner)
	req.Subresource = "status"
	req.Object.Object["status"] = status
	x.As(req.Object).SetDeletionPolicy(policy)
	return req
}

// OwnedStatus returns a copy of the status fields that the operator has applied, or nil.
func (x *XR) OwnedStatus() map[string]any {
	status, _ := apply.Owned(x.Latest.Unstructured, v1.CompositeFieldManager, "status")["status"].(map[string]any)
	return status
}

// ApplyStatus applies the entire status, and reports whether it changed.
func (x *XR) ApplyStatus(ctx context.Context, status map[string]any) (changed bool, err error) {
	req := x.StatusRequest(status, x.DeletionPolicy())
	// The lock keeps the write from reverting an administrator's release of the XR.
	req.OptimisticLock = x.Latest.IsTearingDown() || x.LockStatus
	stored, outcome, err := x.applier.Apply(ctx, req)
	if outcome != apply.Unchanged {
		x.Stored(stored)
		x.DriftCorrected = x.DriftCorrected || outcome == apply.DriftCorrected
	}
	return outcome != apply.Unchanged, err
}

// Patch sends a JSON merge patch for the latest version. It adds the resource version to the patch.
func (x *XR) Patch(ctx context.Context, patch map[string]any, subresources ...string) error {
	if err := unstructured.SetNestedField(patch, x.Latest.GetResourceVersion(), "metadata", "resourceVersion"); err != nil {
		return err
	}
	body, err := json.Marshal(patch)
	if err != nil {
		return err
	}
	write := history.StartWrite(ctx, "patch", x.Latest.Unstructured, cmp.Or(subresources...))
	stored, err := x.API.Patch(ctx, x.Latest.GetName(), types.MergePatchType, body, metav1.PatchOptions{FieldManager: v1.ClientSideManager}, subresources...)
	write.End(queryv1alpha1.WriteUpdate, err)
	if err == nil {
		x.Stored(stored)
	}
	return err
}

// IsRejected reports whether the API server rejected the content of a status, as opposed to being unavailable.
func IsRejected(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsRequestEntityTooLargeError(err) ||
		apierrors.IsInternalError(err)
}

// IdentityOnly returns an object with only the type, namespace and name of another.
func IdentityOnly(obj *unstructured.Unstructured) *unstructured.Unstructured {
	out := &unstructured.Unstructured{Object: map[string]any{}}
	out.SetAPIVersion(obj.GetAPIVersion())
	out.SetKind(obj.GetKind())
	out.SetNamespace(obj.GetNamespace())
	out.SetName(obj.GetName())
	return out
}
