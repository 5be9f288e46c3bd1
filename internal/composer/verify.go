// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// errUnverified makes Compose run the pipeline again, without the response cache. Users see it only after the last attempt.
var errUnverified = errors.New("cannot verify a deletion, because the pipeline requires other resources in each run: make its requirements deterministic")

// verify catches up with the API server, and reports whether the plan used current data. If it read an input
// before that input's cache was checked, the error errUnverified requests another attempt.
func (c *Composer) verify(ctx context.Context, r *Request) (*model.Verification, error) {
	v := &r.Values
	due := r.Values.Plan.Irreversible
	parentPending, behind := r.Engine.CatchUp(ctx, due.Since)
	readAfterCheck := r.checked != nil && r.checked.HasAll(due.Inputs...)
	if behind == nil && !readAfterCheck {
		r.checked = r.checked.Union(sets.New(due.Inputs...))
		v.Job.BypassCache = true
		return nil, errUnverified
	}
	if behind == nil {
		behind = checkSelection(ctx, r)
		protectionErr := checkProtection(ctx, r)
		if behind == nil {
			behind = protectionErr
		}
	}
	var verification model.Verification
	var err error
	switch {
	case behind != nil:
		verification.Lag = behind.Error() + ". If this persists, check the operator's logs and its connection to the API server"
		if len(due.Updates) > 0 {
			log.FromContext(ctx).Info("Delaying updates that stop orphaning external resources", "cause", verification.Lag)
		}
	case !parentPending: // A pending parent XR may be about to correct the spec.
		if err = r.Client.Host.ValidateCaches(ctx, true); err == nil {
			verification.Current, err = isUnchanged(ctx, &r.Client.XR)
		}
	}
	verification.At = c.Clock.Now()
	return &verification, err
}

// checkProtection returns an error unless the plan used the current ProtectionPolicies. They do
// not apply to a teardown.
func checkProtection(ctx context.Context, r *Request) error {
	if r.Values.Job.XR.IsDeleting() {
		return nil
	}
	kind := v1alpha1.GroupVersion.WithKind(v1alpha1.KindProtectionPolicy)
	return checkVersions(ctx, r.Client.APIReader, kind, client.MatchingLabels{}, r.Values.Observed.Policies)
}

// checkSelection returns an error unless the XR's revision was selected from current objects.
// Otherwise a correction of the Composition may be on its way.
func checkSelection(ctx context.Context, r *Request) error {
	s := r.Values.Selection
	api := r.Client.APIReader
	err := checkVersions(ctx, api, v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition), client.MatchingFields{"metadata.name": s.XRD.Name},
		map[string]string{s.XRD.Name: s.XRD.ResourceVersion})
	if err != nil || s.Candidates == nil {
		return err // A pinned revision was read by name, and its pipeline is immutable.
	}
	composition := &v1.Composition{}
	if err := r.Client.Cache.Get(ctx, types.NamespacedName{Name: s.Composition}, composition, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("cannot read Composition %q: %w", s.Composition, err)
	}
	revisions := map[string]string{}
	for i := range s.Candidates {
		revisions[s.Candidates[i].Name] = s.Candidates[i].ResourceVersion
	}
	compositionErr := checkVersions(ctx, api, v1.GroupVersion.WithKind(v1.KindComposition),
		client.MatchingFields{"metadata.name": s.Composition}, map[string]string{s.Composition: composition.ResourceVersion})
	revisionsErr := checkVersions(ctx, api, v1.GroupVersion.WithKind(v1.KindCompositionRevision),
		client.MatchingLabels{v1.LabelCompositionName: s.Composition}, revisions)
	if compositionErr != nil {
		return compositionErr
	}
	return revisionsErr
}

// checkVersions compares cached resource versions, by name, with those of the selected objects.
func checkVersions(ctx context.Context, api client.Reader, kind schema.GroupVersionKind, selector client.ListOption, cached map[string]string) error {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := api.List(ctx, list, selector); err != nil {
		return fmt.Errorf("the watch of kind %q %w: %w", kind.Kind, apierror.ErrBehind, apierror.Stable(err))
	}
	live := map[string]string{}
	for i := range list.Items {
		live[list.Items[i].Name] = list.Items[i].ResourceVersion
	}
	if !maps.Equal(live, cached) {
		return fmt.Errorf("the watch of kind %q %w", kind.Kind, apierror.ErrBehind)
	}
	return nil
}

// isUnchanged reports whether the XR was neither edited, paused nor deleted during the reconcile.
// A deletion with the Orphan policy, in particular, must keep its resources.
func isUnchanged(ctx context.Context, x *cluster.XR) (bool, error) {
	stored, err := x.API.Get(ctx, x.Latest.GetName(), metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot read the XR before deleting its resources: %w", apierror.Stable(err))
	}
	live := x.As(stored)
	seen := x.Latest
	sameSpec := live.GetUID() == seen.GetUID() && live.GetGeneration() == seen.GetGeneration()
	sameDeletion := live.IsDeleting() == seen.IsDeleting() && live.EffectiveDeletionPolicy() == seen.EffectiveDeletionPolicy()
	sameMetadata := maps.Equal(live.GetLabels(), seen.GetLabels()) &&
		maps.Equal(visibleAnnotations(stored), visibleAnnotations(seen.Unstructured))
	return sameSpec && sameDeletion && sameMetadata, nil
}

// visibleAnnotations returns the annotations that functions receive. The cache omits others.
func visibleAnnotations(obj *unstructured.Unstructured) map[string]string {
	return (&unstructured.Unstructured{Object: xr.View(obj)}).GetAnnotations()
}
