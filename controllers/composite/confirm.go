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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// confirmDeletions reports whether the pipeline run that just ended used current data. If it read
// an input before that input's cache was checked, the error composer.ErrUnconfirmed requests another
// run. A watch that is not current holds only the deletions, so it is not an error.
func (s *scope) confirmDeletions(ctx context.Context, due []*render.Observation, inputs []dependency.Input) (confirmed bool, err error) {
	if len(due) == 0 {
		return false, nil
	}
	names := make([]string, len(due))
	for i, o := range due {
		names[i] = o.Ref.String()
	}
	slices.Sort(names)
	return s.confirm(ctx, joinNames(names), uidsOf(due), inputs)
}

// confirmEnd applies the same checks to the pipeline run that ends a teardown.
func (s *scope) confirmEnd(ctx context.Context, inputs []dependency.Input) (bool, error) {
	confirmed, err := s.confirm(ctx, "the XR", nil, inputs)
	if !confirmed {
		s.deletions.deadline = s.config.Clock.Now().Add(unconfirmedRetryDelay)
	}
	return confirmed, err
}

func (s *scope) confirm(ctx context.Context, subject string, due []types.UID, inputs []dependency.Input) (bool, error) {
	d := &s.deletions
	lag, unchecked := s.handle.CatchUp(ctx), !d.confirming || dependency.InputsAdded(d.checked, inputs)
	if lag == nil && !unchecked {
		lag = s.checkRevisionCaches(ctx)
	}
	switch {
	case lag != nil:
		d.queue.Stall()
		d.stalled = fmt.Sprintf("The deletion of %s waits because %s. If this persists, check the operator's logs and its connection to the API server",
			subject, lag)
		return false, nil
	case unchecked:
		d.confirming, d.checked = true, append(d.checked, inputs...)
		return false, composer.ErrUnconfirmed
	case d.queue.Resume():
		return false, nil
	case s.handle.FlushParents(d.queue.DueSince(due, d.grace)):
		return false, nil // A parent XR may be about to correct the spec.
	}
	if err := s.handle.ValidateCaches(ctx, true); err != nil {
		return false, err
	}
	return s.isXRUnchanged(ctx)
}

// checkRevisionCaches returns an error unless the XR's revision was selected from current objects.
// Otherwise a correction of the Composition may be on its way.
func (s *scope) checkRevisionCaches(ctx context.Context) error {
	err := s.checkVersions(ctx, v1.KindCompositeResourceDefinition, client.MatchingFields{"metadata.name": s.definition.Name},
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
		s.checkVersions(ctx, v1.KindComposition, client.MatchingFields{"metadata.name": s.composition},
			map[string]string{s.composition: composition.ResourceVersion}),
		s.checkVersions(ctx, v1.KindCompositionRevision, client.MatchingLabels{v1.LabelCompositionName: s.composition}, revisions),
	)
}

// checkVersions compares cached resource versions, by name, with those of the selected objects.
func (s *scope) checkVersions(ctx context.Context, kind string, selector client.ListOption, cached map[string]string) error {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(s.config.Group.WithKind(kind + "List"))
	if err := s.config.APIReader.List(ctx, list, selector); err != nil {
		return fmt.Errorf("the watch of kind %q %w: %w", kind, store.ErrBehind, apierror.Stable(err))
	}
	live := map[string]string{}
	for i := range list.Items {
		live[list.Items[i].Name] = list.Items[i].ResourceVersion
	}
	if !maps.Equal(live, cached) {
		return fmt.Errorf("the watch of kind %q %w", kind, store.ErrBehind)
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
