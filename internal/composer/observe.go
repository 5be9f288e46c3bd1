// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

// observe reads the XR's referenced resources. Users can edit the references, so each object needs
// proof that it is the XR's. Of two objects with one resource name, functions receive the first, so
// rediscovered objects come first.
func (s *scope) observe(ctx context.Context) error {
	refs := make([]dependency.Reference, len(s.rediscovered))
	for i, r := range s.rediscovered {
		refs[i] = r.ref
	}
	refs = slices.Concat(refs, s.state.ResourceRefs())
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
	if s.in.XR.IsDeleting() {
		return nil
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
	o := &render.Observation{Name: object.GetAnnotations()[v1.AnnotationCompositionResourceName], Ref: ref, Resource: objects.Resource(), Object: object}
	if cache, ok := objects.(CachedObjects); ok {
		o.Converted = cache.Converted(object)
	}
	s.addFound(o)
	if s.withoutPipeline {
		return nil
	}
	return s.addObserved(ctx, o)
}

// addObserved adds an object to the state that functions receive, if it is the XR's.
func (s *scope) addObserved(ctx context.Context, o *render.Observation) error {
	ref, object := o.Ref, o.Object
	err := s.checkProof(ref, o.Resource, object, "remove it from resourceRefs")
	isOwn := err == nil && !s.state.IsForeign(object)
	switch {
	case !isOwn && s.in.XR.IsDeleting():
		return nil // A deleting XR adopts nothing, so the object must not block it.
	case !isOwn:
		return err
	}
	if o.Name == "" {
		if s.state.Controls(object) {
			s.state.Nameless = append(s.state.Nameless, ref)
		}
		return nil
	}
	o.Restored = !s.in.XR.IsDeleting() && !s.hasComposed(ref, o.Resource, object)
	o.FoundAs = s.rediscoveredAs(ref)
	o.Name = cmp.Or(o.FoundAs, o.Name)
	if o.ConnectionDetails, err = s.connectionOf(ctx, o); err != nil {
		return err
	}
	s.state.Observed = append(s.state.Observed, o)
	return nil
}

// checkProof returns an error if the object may be a composed resource of this XR or of another, so
// that it is safe neither to adopt it nor to replace it. Labels, annotations, references and managed
// fields prove nothing, because a tenant can copy them. otherwise is the remedy if it is another's.
func (s *scope) checkProof(ref dependency.Reference, resource schema.GroupVersionResource, object *unstructured.Unstructured, otherwise string) error {
	name := object.GetAnnotations()[v1.AnnotationCompositionResourceName]
	switch {
	case name == "", s.state.Controls(object):
		return nil
	case s.state.IsForeign(object):
		return s.checkPredecessor(ref, metav1.GetControllerOfNoCopy(object))
	case s.hasComposed(ref, resource, object):
		return nil // The owner reference was removed.
	}
	return s.state.Restore.Require(ref.String()+", which has no controller,", otherwise)
}

// hasComposed reports whether the XR is known to have composed the object under its current UID.
func (s *scope) hasComposed(ref dependency.Reference, resource schema.GroupVersionResource, object *unstructured.Unstructured) bool {
	return s.state.Controls(object) || s.state.HasDetached(object) || s.state.DerivesNameOf(object) || s.applier.HasApplied(s.requestFor(ref, resource))
}

// checkPredecessor returns an error if the controller is this XR under an earlier UID.
func (s *scope) checkPredecessor(ref dependency.Reference, controller *metav1.OwnerReference) error {
	if controller == nil {
		return nil // The object is the XR of a claim.
	}
	kind := schema.FromAPIVersionAndKind(controller.APIVersion, controller.Kind).GroupKind()
	if kind != s.in.XR.GroupVersionKind().GroupKind() || controller.Name != s.key.Name {
		return nil
	}
	return fmt.Errorf("%s is controlled by an earlier XR of this name: wait for the garbage collector to delete it, "+
		"or remove its owner reference to keep it", ref)
}

// latest returns the cached object, or reads it from the API server if the cache predates this XR's
// last write. Functions must observe the creations and deletions of earlier reconciles.
//
// A deleting XR always reads the API server: a cached object may have been orphaned since, and a
// missing one ends the teardown.
func (s *scope) latest(ctx context.Context, objects Objects, ref dependency.Reference) (*unstructured.Unstructured, error) {
	cached, err := objects.Get(ctx, ref.Namespace, ref.Name)
	if err != nil {
		return nil, err
	}
	in := s.requestFor(ref, objects.Resource())
	in.Live = cached
	stale := s.applier.IsStale(in)
	if !stale && !s.in.XR.IsDeleting() {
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
	if lacksDeletion(cached, live) {
		s.uncachedDeletions = append(s.uncachedDeletions, live.GetUID())
	}
	s.out.CacheStale = s.out.CacheStale || stale && (live != nil || cached != nil)
	return live, nil
}

// lacksDeletion reports whether only the live object is terminating. Either may be nil.
func lacksDeletion(cached, live *unstructured.Unstructured) bool {
	return live != nil && cached != nil && live.GetDeletionTimestamp() != nil && cached.GetDeletionTimestamp() == nil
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
