// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

// errXRNotFound ends a reconcile with endNotFound.
var errXRNotFound = errors.New("the XR was not found")

// reconcileDelete removes the finalizer. The garbage collector deletes the composed resources
// through their owner references. The XR stays in the tracker until its delete event arrives.
func (s *scope) reconcileDelete(ctx context.Context) error {
	s.handle.MarkTracked()
	if err := s.deletePaused(ctx); err != nil {
		return err
	}
	if err := s.switchToForeground(ctx); err != nil {
		return client.IgnoreNotFound(err)
	}
	remains := slices.ContainsFunc(s.before.GetFinalizers(), func(f string) bool { return f != v1.FinalizerComposite })
	if err := s.removeFinalizer(ctx); err != nil || !remains {
		return err
	}

	// Another finalizer, such as that of a foreground deletion, can hold the XR for a long time.
	status, conditions := s.ownedStatus()
	if status == nil {
		status = map[string]any{}
	}
	generation := s.xr.GetGeneration()
	deleting := commonv1.False(commonv1.TypeReady, commonv1.ReasonDeleting, "").WithObservedGeneration(generation)
	conditions = slices.DeleteFunc(conditions, isSafeguardCondition)
	s.conditions = replaceConditions(conditions, deleting, syncedCondition(nil, generation))
	healthy := health.Terminating().Condition().WithObservedGeneration(generation)
	s.finishStatus(ctx, status, healthy, health.Progress(healthy, ""))
	if err := s.reportStatus(ctx, status); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("cannot set the Ready condition to Deleting: %w", err)
	}
	return nil
}

// deletePaused keeps the finalizer until no resource of the XR is paused by a hold.
func (s *scope) deletePaused(ctx context.Context) error {
	if !s.xr.HasFinalizer(v1.FinalizerComposite) || s.xr.HasFinalizer(metav1.FinalizerOrphanDependents) {
		return nil
	}
	_, err := s.config.Composer.DeletePaused(ctx, s.inputWithoutPipeline())
	s.keepsDependencies = true
	return err
}

// switchToForeground keeps the XR until its composed resources are gone, if its XRD is being deleted.
// The CRD is deleted after the last XR. Without it, the garbage collector cannot resolve owner
// references to XRs, and never deletes their resources.
func (s *scope) switchToForeground(ctx context.Context) error {
	finalizers := s.before.GetFinalizers()
	if len(s.before.ResourceRefs()) == 0 || !slices.Contains(finalizers, v1.FinalizerComposite) ||
		slices.Contains(finalizers, metav1.FinalizerDeleteDependents) || slices.Contains(finalizers, metav1.FinalizerOrphanDependents) {
		return nil
	}
	xrd := &v1.CompositeResourceDefinition{}
	err := s.config.Client.Get(ctx, types.NamespacedName{Name: s.config.Definition}, xrd, client.UnsafeDisableDeepCopy)
	if err != nil || xrd.DeletionTimestamp == nil {
		return client.IgnoreNotFound(err)
	}
	// A finalizer can be added to a terminating object only by deleting it again.
	err = s.client().Delete(ctx, s.key.Name, metav1.DeleteOptions{
		PropagationPolicy: ptr.To(metav1.DeletePropagationForeground),
		Preconditions:     &metav1.Preconditions{ResourceVersion: ptr.To(s.before.GetResourceVersion())},
	})
	if err != nil {
		return fmt.Errorf("cannot switch to foreground deletion: %w", apierror.Stable(err))
	}
	stored, err := s.client().Get(ctx, s.key.Name, metav1.GetOptions{})
	if err != nil {
		return fmt.Errorf("cannot read the XR after switching to foreground deletion: %w", apierror.Stable(err))
	}
	if stored.GetUID() == s.before.GetUID() {
		s.before = s.asXR(stored)
	}
	return nil
}

func (s *scope) removeFinalizer(ctx context.Context) error {
	finalizers := s.before.GetFinalizers()
	// Removing the last finalizer returns no new version, so the cached XR seems current until its
	// delete event arrives.
	if !slices.Contains(finalizers, v1.FinalizerComposite) || s.state.finalizedVersion == s.before.GetResourceVersion() {
		return nil
	}
	rest := slices.DeleteFunc(slices.Clone(finalizers), func(f string) bool { return f == v1.FinalizerComposite })
	// A merge patch replaces the whole list, so the resource version guards against concurrent
	// changes.
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{
		"finalizers":      rest,
		"resourceVersion": s.before.GetResourceVersion(),
	}})
	if err != nil {
		return fmt.Errorf("cannot remove the finalizer: %w", err)
	}
	write := history.StartWrite(ctx, "patch", s.before.Unstructured, "")
	stored, err := s.client().Patch(ctx, s.key.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: v1.ClientSideManager})
	write.End(queryv1alpha1.WriteUpdate, err)
	if apierrors.IsNotFound(err) {
		return errXRNotFound
	}
	if err != nil {
		return fmt.Errorf("cannot remove the finalizer: %w", apierror.Stable(err))
	}
	s.recordWrite(stored)
	s.state.finalizedVersion = s.before.GetResourceVersion()
	if s.policyIgnored != "" {
		s.event(corev1.EventTypeWarning, ReasonDeletionPolicyIgnored, s.policyIgnored)
	}
	if refs := s.before.ResourceRefs(); len(refs) > 0 {
		log.FromContext(ctx).Info("Released composed resources to the garbage collector", "objects", refs, "trigger", "the deletion of the XR")
	}
	return nil
}

func (s *scope) client() dynamic.ResourceInterface {
	if s.key.Namespace != "" {
		return s.config.Dynamic.Resource(s.resource).Namespace(s.key.Namespace)
	}
	return s.config.Dynamic.Resource(s.resource)
}
