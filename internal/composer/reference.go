// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// updateResourceRefs writes the XR's references before any resource is created, so that an
// interrupted reconcile cannot leak one.
func (s *scope) updateResourceRefs(ctx context.Context) error {
	s.out.Composed = slices.DeleteFunc(slices.Clone(s.plan.Dependencies), s.isUnwatched)
	refs := s.plan.Refs
	next := s.in.XR.Fork()
	next.SetGeneratedNames(s.plan.GeneratedNames)
	next.SetRestoreAfter(s.plan.RestoreAfter)
	if slices.Equal(refs, s.in.XR.ResourceRefs()) && maps.Equal(next.GeneratedNames(), s.in.XR.GeneratedNames()) &&
		slices.Equal(next.RestoreAfter(), s.in.XR.RestoreAfter()) {
		return nil
	}
	next.SetResourceRefs(refs)
	if len(refs) == 0 {
		next.SetNoResourceRefs()
	}
	stored, outcome, err := s.applyXR(ctx, next)
	if err != nil {
		return fmt.Errorf("cannot write the references to composed resources: %w", err)
	}
	if outcome != apply.Unchanged {
		s.out.Wrote = append(s.out.Wrote, dependency.Write{
			Reference:      dependency.Reference{GVK: s.in.XR.GroupVersionKind(), Namespace: s.key.Namespace, Name: s.key.Name},
			DriftCorrected: outcome == apply.DriftCorrected,
		})
	}
	s.out.XR = xr.New(stored, s.in.Scope == v1.ScopeLegacyCluster)
	return nil
}

// maxConflictAttempts limits the attempts to write the references when they conflict.
const maxConflictAttempts = 5

// applyXR applies the XR and retries on conflict, unless it is being deleted or its Composition
// selection changed during the reconcile. A retry would revert that change.
func (s *scope) applyXR(ctx context.Context, desired xr.XR) (*unstructured.Unstructured, apply.Outcome, error) {
	live := s.in.XR
	for tries := 1; ; tries++ {
		stored, outcome, err := s.applier.Apply(ctx, s.in.referencesRequest(desired, live.Unstructured))
		if !apierrors.IsConflict(err) || tries == maxConflictAttempts {
			return stored, outcome, err
		}
		now, failed := s.clientFor(dependency.Reference{Namespace: s.key.Namespace}, s.in.Resource).Get(ctx, s.key.Name, metav1.GetOptions{})
		if failed != nil {
			return nil, apply.Unchanged, err
		}
		if live = xr.New(now, s.in.Scope == v1.ScopeLegacyCluster); live.GetDeletionTimestamp() != nil || !live.SameSelection(s.in.XR) {
			return nil, apply.Unchanged, err
		}
	}
}

// A Kind holds the parameters for writing XRs of one kind.
type Kind struct {
	Resource schema.GroupVersionResource
	Scope    v1.Scope
	// Epoch identifies the informer of the XRs; see apply.Request.Epoch.
	Epoch uint64
}

// referencesRequest returns the request that applies x's references; live is the stored XR. After a
// rollback, Crossplane applies only resourceRefs with this manager, which removes every other field
// of the request. That is intended for the annotations, which Crossplane would not keep up to date.
//
// The UID prevents recreating a deleted XR, and the optimistic lock prevents reverting a user's
// concurrent change.
func (k Kind) referencesRequest(x xr.XR, live *unstructured.Unstructured) apply.Request {
	desired := xr.New(identityOnly(x.Unstructured), k.Scope == v1.ScopeLegacyCluster)
	desired.SetUID(x.GetUID())
	desired.SetGeneratedNames(x.GeneratedNames())
	desired.SetRestoreAfter(x.RestoreAfter())
	if refs := x.ResourceRefs(); len(refs) > 0 {
		desired.SetResourceRefs(refs)
	} else if x.HasResourceRefs() {
		desired.SetNoResourceRefs()
	}
	desired.OmitUserFields(xr.New(live, k.Scope == v1.ScopeLegacyCluster), v1.CompositeFieldManager)
	return apply.Request{
		Owner: x.GetUID(), Object: desired.Unstructured, Resource: k.Resource, Epoch: k.Epoch, Live: live, OptimisticLock: true,
		FieldManager: v1.CompositeFieldManager,
	}
}

// UpdateRequest returns the request for apply.Applier.Update that adds the composite label and the
// finalizer to the stored XR, and sets the fields of spec.
func (k Kind) UpdateRequest(live xr.XR, spec any) apply.Request {
	desired := identityOnly(live.Unstructured)
	desired.Object["spec"] = spec
	desired.SetLabels(map[string]string{v1.LabelComposite: live.CompositeLabel()})
	finalizers := live.GetFinalizers()
	if !slices.Contains(finalizers, v1.FinalizerComposite) {
		finalizers = append(finalizers, v1.FinalizerComposite)
	}
	desired.SetFinalizers(finalizers)
	return apply.Request{
		Owner: live.GetUID(), Object: desired, Resource: k.Resource, Epoch: k.Epoch, Live: live.Unstructured, FieldManager: v1.ClientSideManager,
	}
}

// StatusRequest returns the request that applies an XR's entire status; live is the stored XR.
func (k Kind) StatusRequest(x xr.XR, status map[string]any, live *unstructured.Unstructured) apply.Request {
	desired := identityOnly(x.Unstructured)
	desired.SetUID(x.GetUID())
	desired.Object["status"] = status
	return apply.Request{
		Owner: x.GetUID(), Object: desired, Resource: k.Resource, Epoch: k.Epoch, Live: live,
		FieldManager: v1.CompositeFieldManager, Subresource: "status",
	}
}

func identityOnly(x *unstructured.Unstructured) *unstructured.Unstructured {
	out := &unstructured.Unstructured{Object: map[string]any{}}
	out.SetAPIVersion(x.GetAPIVersion())
	out.SetKind(x.GetKind())
	out.SetNamespace(x.GetNamespace())
	out.SetName(x.GetName())
	return out
}
