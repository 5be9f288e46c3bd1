// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// garbageCollect deletes the objects that are no longer desired, if the DeletionGate allows it.
func (s *scope) garbageCollect(ctx context.Context) error {
	// This precedes every write that depends on the pipeline's result.
	if err := s.in.Record.ValidateCaches(ctx, false); err != nil {
		return err
	}
	var undesired []*render.Observation
	for _, o := range s.obsolete() {
		if o.Object.GetDeletionTimestamp() == nil {
			undesired = append(undesired, o)
		} else {
			s.out.Terminating = append(s.out.Terminating, o)
		}
	}
	allowed, err := s.in.Deletions.AdmitDeletions(ctx, s.holdWithheld(undesired), s.inputs())
	if err != nil {
		return err
	}
	for _, o := range slices.Concat(allowed, s.out.Terminating) {
		err := s.detachUsage(ctx, o)
		if err == nil {
			err = s.remove(ctx, o)
		}
		if err != nil {
			s.deleteErrs = append(s.deleteErrs, fmt.Errorf("resource %q: cannot delete %s, which is no longer desired: %w", o.Name, o.Ref, err))
		}
	}
	return s.checkFinished(ctx)
}

// InputOf returns the pipeline input that stands for a version of a composed resource.
func InputOf(ref dependency.Reference, version string) dependency.Input {
	return dependency.NewInput(render.IdentityOf(ref), version)
}

// inputs returns the versions of everything that the pipeline received, except the XR and its revision.
func (s *scope) inputs() []dependency.Input {
	inputs := slices.Grow(slices.Clip(s.pipeline.Inputs), len(s.state.Observed)+len(s.state.Missing))
	for _, o := range s.state.Observed {
		version := o.Object.GetResourceVersion()
		if len(o.ConnectionDetails) > 0 {
			version += fmt.Sprint(o.ConnectionDetails)
		}
		inputs = append(inputs, InputOf(o.Ref, version))
	}
	for _, ref := range s.state.Missing {
		inputs = append(inputs, InputOf(ref, ""))
	}
	return inputs
}

// propagationFor returns foreground deletion, so that dependents are deleted first. A nested XR with the
// Pipeline policy waits for them anyway, and without webhooks that deletion would bypass its teardown.
func (s *scope) propagationFor(o *render.Observation) metav1.DeletionPropagation {
	if !s.in.Guarded && xr.New(o.Object, false).EffectiveDeletionPolicy() == v1.DeletionPipeline {
		return metav1.DeletePropagationBackground
	}
	return metav1.DeletePropagationForeground
}

// remove deletes the object. The UID precondition protects a recreated one.
func (s *scope) remove(ctx context.Context, o *render.Observation) error {
	s.applier.ForgetObject(s.applyRequest(o.Object, o.Resource))
	if o.Object.GetDeletionTimestamp() != nil {
		return nil
	}
	write := history.StartWrite(ctx, "delete", o.Object, "")
	err := s.clientFor(o.Ref, o.Resource).Delete(ctx, o.Ref.Name, metav1.DeleteOptions{
		PropagationPolicy: ptr.To(s.propagationFor(o)),
		Preconditions:     &metav1.Preconditions{UID: ptr.To(o.Object.GetUID())},
	})
	write.End(queryv1alpha1.WriteDelete, err)
	if err == nil {
		s.out.Wrote = append(s.out.Wrote, dependency.Write{Reference: o.Ref})
		s.out.Deleted = append(s.out.Deleted, o)
		s.applier.MarkDeleted(s.applyRequest(o.Object, o.Resource))
	}
	s.out.DeleteNotFound = s.out.DeleteNotFound || apierrors.IsNotFound(err)
	if s.in.XR.IsDeleting() && apierrors.IsConflict(err) && apierror.IsWebhookDenial(err) {
		s.out.InUse = true // Usages order a teardown, so this is not a failure.
		return nil
	}
	// In both cases the observed object was already deleted, and a watch event will follow.
	if apierrors.IsNotFound(err) || patch.IsStale(err) {
		return nil
	}
	return apierror.Stable(err)
}

// patchMetadata applies a JSON merge patch to the object's labels or annotations. The UID protects
// a recreated object. An object that no longer exists is not an error.
func (s *scope) patchMetadata(ctx context.Context, o *render.Observation, field string, entries map[string]any) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": o.Object.GetUID(), field: entries}})
	if err != nil {
		return err
	}
	write := history.StartWrite(ctx, "patch", o.Object, "")
	_, err = s.clientFor(o.Ref, o.Resource).Patch(ctx, o.Ref.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	write.End(queryv1alpha1.WriteUpdate, err)
	if apierrors.IsNotFound(err) {
		return nil
	}
	return apierror.Stable(err)
}

func (s *scope) clientFor(ref dependency.Reference, resource schema.GroupVersionResource) dynamic.ResourceInterface {
	if ref.Namespace != "" {
		return s.client.Resource(resource).Namespace(ref.Namespace)
	}
	return s.client.Resource(resource)
}
