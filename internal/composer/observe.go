// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/render"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// observe reads the XR's referenced resources. It skips those that are missing or not marked as
// the XR's, because users can edit the references. Of two objects with one resource name, functions
// receive the first, so rediscovered objects come first.
func (s *scope) observe(ctx context.Context) error {
	refs := slices.Concat(s.rediscovered, s.state.ResourceRefs())
	if err := s.probeKinds(ctx, refs); err != nil {
		return err
	}
	seen := map[render.Identity]bool{}
	for _, reference := range refs {
		if seen[render.IdentityOf(reference)] {
			continue
		}
		seen[render.IdentityOf(reference)] = true
		if s.versions[reference.GVK] == "" {
			s.state.Missing = append(s.state.Missing, reference)
			continue
		}
		reference.GVK.Version = s.versions[reference.GVK]
		if err := s.observeOne(ctx, reference); err != nil {
			return err
		}
	}
	return s.state.AwaitNestedXRs()
}

func (s *scope) observeOne(ctx context.Context, ref dependency.Reference) error {
	objects, err := s.in.Record.Depend(ctx, ref)
	if version := servedInstead(err); version != "" {
		ref.GVK.Version = version
		objects, err = s.in.Record.Depend(ctx, ref)
	}
	if isUnserved(err) {
		s.state.Missing = append(s.state.Missing, ref)
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot observe composed %s: %w", ref, err)
	}
	object, err := s.latest(ctx, objects, ref)
	if err != nil {
		return fmt.Errorf("cannot observe composed %s: %w", ref, err)
	}
	if object == nil {
		s.state.Missing = append(s.state.Missing, ref)
		return nil
	}
	if !s.owns(object) {
		return nil
	}
	name := object.GetAnnotations()[v1.AnnotationCompositionResourceName]
	if name == "" {
		if s.state.Controls(object) {
			s.state.Nameless = append(s.state.Nameless, ref)
		}
		return nil
	}
	o := &render.Observation{Name: name, Ref: ref, Resource: objects.Resource(), Object: object}
	o.Superseded = s.state.IsSuperseded(object) && !s.isRediscovered(ref)
	if o.ConnectionDetails, err = s.connectionOf(ctx, o); err != nil {
		return err
	}
	s.state.Observed = append(s.state.Observed, o)
	return nil
}

// owns reports whether the object is marked as the XR's: by its controller reference or, if it has
// none, as after a restore, by its composite label.
func (s *scope) owns(object *unstructured.Unstructured) bool {
	if s.state.Controls(object) {
		return true
	}
	root := s.key
	root.Name = s.in.XR.CompositeLabel()
	if s.state.IsForeign(object) || object.GetLabels()[v1.LabelComposite] != root.Name {
		return false
	}
	// A nested XR has its root's label, but a user can also copy the label of another XR.
	rootManager := fieldManagerOf(s.in.Group, s.in.XR.GroupVersionKind().GroupKind(), root)
	return root == s.key || !slices.ContainsFunc(xr.ManagedFields(object), func(e xr.ManagedFieldsEntry) bool { return e.Manager == rootManager })
}

// latest returns the cached object, or reads it from the API server if the cache predates this XR's
// last write. Functions must observe the creations and deletions of earlier reconciles.
func (s *scope) latest(ctx context.Context, objects Objects, ref dependency.Reference) (*unstructured.Unstructured, error) {
	cached, err := objects.Get(ctx, ref.Namespace, ref.Name)
	if err != nil {
		return nil, err
	}
	in := s.requestFor(ref, objects.Resource())
	in.Live = cached
	if !s.applier.IsStale(in) {
		return cached, nil
	}
	live, err := s.clientFor(ref, objects.Resource()).Get(ctx, ref.Name, metav1.GetOptions{})
	switch {
	case apierror.IsObjectNotFound(err):
		live = nil
	case err != nil:
		return nil, apierror.Stable(err)
	}
	s.applier.ObserveLive(in, live)
	s.out.CacheStale = s.out.CacheStale || live != nil || cached != nil
	return live, nil
}

func isUnserved(err error) bool {
	var watch *apierror.WatchError
	return errors.As(err, &watch) && watch.State == watchv1alpha1.WatchNotFound
}

// servedInstead returns a served version of the kind if err reports an unserved one, or "".
func servedInstead(err error) string {
	var watch *apierror.WatchError
	if errors.As(err, &watch) {
		return watch.Served
	}
	return ""
}
