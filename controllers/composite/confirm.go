// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// confirmEnd applies the checks of a deletion to the pipeline run that ends a teardown.
func (s *scope) confirmEnd(ctx context.Context, inputs []dependency.Input) (confirmed bool, err error) {
	confirmed, s.deletions.endDelayed, err = s.confirm(ctx, s.deletions.queue, nil, inputs)
	return confirmed, err
}

// confirmUpdates applies the grace period and the checks of a deletion to destructive updates. Their queue
// exists only while one is pending.
func (s *scope) confirmUpdates(ctx context.Context, objects []types.UID, inputs func() []dependency.Input) ([]types.UID, error) {
	if len(objects) == 0 {
		s.state.updates = nil
		return nil, nil
	}
	queue, grace := s.state.updates, s.deletions.grace
	if queue == nil {
		queue = deletion.NewQueue(s.before, &deletion.Counter{}, s.config.Clock)
		queue.Begin(s.before, deletion.Trigger{})
		s.state.updates = queue
	}
	queue.Update(objects, s.revision.Name)
	if end := queue.Deadline(grace); !end.IsZero() {
		s.retryAt(end)
	}
	due := slices.DeleteFunc(slices.Clone(objects), func(uid types.UID) bool { return queue.InGracePeriod(uid, grace) })
	if len(due) == 0 {
		return nil, nil
	}
	if _, err := s.ProtectionRules(ctx); err != nil { // confirm compares the policies that were read.
		return nil, err
	}
	confirmed, lag, err := s.confirm(ctx, queue, due, inputs())
	if lag != "" {
		log.FromContext(ctx).Info("Delaying updates that stop orphaning external resources", "cause", lag)
	}
	if !confirmed {
		return nil, err
	}
	return due, nil
}

// confirm reports whether the pipeline run that just ended used current data. If it read an input
// before that input's cache was checked, the error composer.ErrUnconfirmed requests another run. A watch
// that is not current holds only the deletions, so it is not an error: lag describes it.
func (s *scope) confirm(ctx context.Context, queue *deletion.Queue, due []types.UID, inputs []dependency.Input) (confirmed bool, lag string, err error) {
	d := &s.deletions
	parentPending, behind := s.handle.CatchUp(ctx, queue.DueSince(due, d.grace))
	unchecked := d.checked == nil || !d.checked.HasAll(inputs...)
	if behind == nil && !unchecked {
		behind = cmp.Or(s.checkRevisionCaches(ctx), s.checkProtectionCache(ctx))
	}
	switch {
	case behind != nil:
		queue.Stall()
		lag = behind.Error() + ". If this persists, check the operator's logs and its connection to the API server"
	case unchecked:
		d.checked = d.checked.Union(sets.New(inputs...))
		return false, "", composer.ErrUnconfirmed
	case queue.Resume(), parentPending: // A parent XR may be about to correct the spec.
	default:
		if err = s.handle.ValidateCaches(ctx, true); err == nil {
			confirmed, err = s.isXRUnchanged(ctx)
		}
	}
	if !confirmed {
		s.retryIn(unconfirmedRetryDelay)
	}
	return confirmed, lag, err
}

// checkProtectionCache returns an error unless the decision used the current ProtectionPolicies. They do
// not apply to a teardown.
func (s *scope) checkProtectionCache(ctx context.Context) error {
	if s.xr.IsDeleting() {
		return nil
	}
	cached := map[string]string{}
	for i := range s.protections {
		cached[s.protections[i].Name] = s.protections[i].ResourceVersion
	}
	return s.checkVersions(ctx, protectionPolicyKind, client.MatchingLabels{}, cached)
}

// checkRevisionCaches returns an error unless the XR's revision was selected from current objects.
// Otherwise a correction of the Composition may be on its way.
func (s *scope) checkRevisionCaches(ctx context.Context) error {
	err := s.checkVersions(ctx, s.config.Group.WithKind(v1.KindCompositeResourceDefinition), client.MatchingFields{"metadata.name": s.definition.Name},
		map[string]string{s.definition.Name: s.definition.ResourceVersion})
	if err != nil || s.revisions == nil {
		return err // A pinned revision was read by name, and its pipeline is immutable.
	}
	composition := &v1.Composition{}
	if err := s.config.Client.Get(ctx, types.NamespacedName{Name: s.composition}, composition, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot read Composition %q: %w", s.composition, err)
	}
	revisions := map[string]string{}
	for i := range s.revisions {
		revisions[s.revisions[i].Name] = s.revisions[i].ResourceVersion
	}
	return cmp.Or(
		s.checkVersions(ctx, s.config.Group.WithKind(v1.KindComposition), client.MatchingFields{"metadata.name": s.composition},
			map[string]string{s.composition: composition.ResourceVersion}),
		s.checkVersions(ctx, s.config.Group.WithKind(v1.KindCompositionRevision), client.MatchingLabels{v1.LabelCompositionName: s.composition}, revisions),
	)
}

// checkVersions compares cached resource versions, by name, with those of the selected objects.
func (s *scope) checkVersions(ctx context.Context, kind schema.GroupVersionKind, selector client.ListOption, cached map[string]string) error {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := s.config.APIReader.List(ctx, list, selector); err != nil {
		return fmt.Errorf("the watch of kind %q %w: %w", kind.Kind, store.ErrBehind, apierror.Stable(err))
	}
	live := map[string]string{}
	for i := range list.Items {
		live[list.Items[i].Name] = list.Items[i].ResourceVersion
	}
	if !maps.Equal(live, cached) {
		return fmt.Errorf("the watch of kind %q %w", kind.Kind, store.ErrBehind)
	}
	return nil
}

// isXRUnchanged reports whether the XR was neither edited, paused nor deleted during the reconcile.
// A deletion with the Orphan policy, in particular, must keep its resources.
func (s *scope) isXRUnchanged(ctx context.Context) (bool, error) {
	live, err := s.client().Get(ctx, s.key.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot read the XR before deleting its resources: %w", apierror.Stable(err))
	}
	return live.GetUID() == s.xr.GetUID() && live.GetGeneration() == s.xr.GetGeneration() &&
		s.asXR(live).IsDeleting() == s.xr.IsDeleting() && s.asXR(live).EffectiveDeletionPolicy() == s.xr.EffectiveDeletionPolicy() &&
		maps.Equal(live.GetLabels(), s.xr.GetLabels()) && maps.Equal(visibleAnnotations(live), visibleAnnotations(s.xr.Unstructured)), nil
}

// visibleAnnotations returns the annotations that functions receive. The cache omits others.
func visibleAnnotations(obj *unstructured.Unstructured) map[string]string {
	return (&unstructured.Unstructured{Object: xr.View(obj)}).GetAnnotations()
}
