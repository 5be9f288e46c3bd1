// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// errObservationIncomplete restarts a composition: an object of the XR exists that the functions did
// not receive, so their desired state may replace its generated values.
var errObservationIncomplete = errors.New("composed resources appeared while the pipeline was running")

// maxAttempts limits how often one reconcile runs the pipeline. A pipeline that desires its
// resources in stages needs one attempt for each stage that lost its references.
const maxAttempts = 20

// observeUnreferenced observes the objects that the XR composed and no longer references, as after
// kubectl replace. It can only find objects of watched kinds.
func (s *scope) observeUnreferenced(ctx context.Context) error {
	s.state.Unverified = nil
	if s.in.XR.ResourceRefsAppliedBy(v1.CompositeFieldManager) {
		return s.observeListed(ctx)
	}
	heldErr := s.observeHeld(ctx)
	applied, err := s.appliedObjects(ctx)
	if err = errors.Join(heldErr, err); err != nil {
		return err
	}
	for _, object := range slices.Concat(s.in.Record.ControlledBy(s.in.XR.GetUID()), applied) {
		ref := dependency.Reference{GVK: object.GroupVersionKind(), Namespace: object.GetNamespace(), Name: object.GetName()}
		name := object.GetAnnotations()[v1.AnnotationCompositionResourceName]
		// A terminating object does not hold its resource name, because its successor may already exist.
		hasName := func(o *render.Observation) bool { return o.Name == name && o.Object.GetDeletionTimestamp() == nil }
		switch {
		case name == "", object.GetDeletionTimestamp() != nil, s.state.ObservedAt(ref) != nil:
			continue
		case s.in.Scope == v1.ScopeNamespaced && ref.Namespace != s.key.Namespace:
			continue
		case slices.ContainsFunc(s.state.Observed, hasName):
			continue // A copy of a composed resource never displaces the original, which is older.
		}
		if err := s.observeIfVerified(ctx, &render.Observation{Name: name, Ref: ref, Object: object}); err != nil {
			return err
		}
	}
	return nil
}

// observeListed finds the unverified objects whose deletions have started. The XR never references them, so
// only its status leads to them once it has references again.
func (s *scope) observeListed(ctx context.Context) error {
	if s.key.Namespace != "" || s.withoutPipeline {
		return nil // Only a cluster-scoped XR has unverified objects, and only a pipeline can omit them.
	}
	for _, d := range s.in.XR.Records().Deletions {
		ref := dependency.Reference{GVK: schema.FromAPIVersionAndKind(d.APIVersion, d.Kind), Namespace: d.Namespace, Name: d.Name}
		if d.Of != "" || d.State == xr.DeletionDone || s.state.ObservedAt(ref) != nil {
			continue
		}
		o, err := s.read(ctx, ref)
		if err != nil && !isUnwatchable(err) {
			return fmt.Errorf("cannot observe undesired %s: %w", ref, err)
		}
		if s.stillControls(o, d.UID) {
			s.state.Unverified = append(s.state.Unverified, o)
		}
	}
	return nil
}

// stillControls reports whether the object, which may be nil, has the UID, is the XR's and is not terminating.
func (s *scope) stillControls(o *render.Observation, uid types.UID) bool {
	return o != nil && o.Object.GetUID() == uid && s.state.Controls(o.Object) && o.Object.GetDeletionTimestamp() == nil
}

// observeHeld observes the resources of the XR's hold. Unlike an owner reference, the status cannot be
// forged, and also leads to kinds that nothing else watches.
func (s *scope) observeHeld(ctx context.Context) error {
	if s.in.Hold == nil {
		return nil
	}
	for _, r := range s.in.Hold.Resources {
		ref := dependency.Reference{GVK: schema.FromAPIVersionAndKind(r.APIVersion, r.Kind), Namespace: r.Namespace, Name: r.Name}
		if r.Below != "" || s.state.ObservedAt(ref) != nil {
			continue
		}
		o, err := s.read(ctx, ref)
		if o != nil && o.Object.GetUID() == r.UID && s.state.Controls(o.Object) {
			err = s.observeOne(ctx, o.Ref)
		}
		if err != nil && !isUnwatchable(err) {
			return fmt.Errorf("cannot observe held %s: %w", ref, err)
		}
	}
	return nil
}

// appliedObjects returns the unobserved objects that this process applied for the XR. A search of the
// caches alone would miss an object whose creation or adoption the informer has not received yet.
func (s *scope) appliedObjects(ctx context.Context) ([]*unstructured.Unstructured, error) {
	var found []*unstructured.Unstructured
	var firstErr error
	for _, ref := range s.in.Record.TrackedObjects() {
		if s.state.ObservedAt(ref.Reference) != nil || !s.applier.HasApplied(s.requestFor(ref.Reference, ref.Resource)) {
			continue
		}
		object, err := s.latestIfWatchable(ctx, ref.Reference)
		// The loop continues after an error, because the retry finds only what this reconcile records.
		if err != nil && firstErr == nil {
			firstErr = fmt.Errorf("cannot observe composed %s: %w", ref, err)
		}
		if object != nil && s.state.Controls(object) {
			found = append(found, object)
		}
	}
	return found, firstErr
}

// latestIfWatchable is like latest, but returns nil for an object that can no longer be watched,
// because removing its reference is the remedy for that. A watch that is still syncing is an error.
func (s *scope) latestIfWatchable(ctx context.Context, ref dependency.Reference) (*unstructured.Unstructured, error) {
	objects, err := s.in.Record.Depend(ctx, ref)
	switch {
	case err == nil:
		return s.latest(ctx, objects, ref)
	case apierror.IsWatchStarting(err), ctx.Err() != nil:
		return nil, err
	}
	return nil, nil
}

// observeIfVerified observes an object that was found by its owner reference, unless that may be
// forged. A tenant of any namespace can name a cluster-scoped XR as an owner, and functions copy
// values and even the namespace from observed resources. Such an object is trusted only if this
// process applied it, or if the pipeline desires the resource there without having received it.
func (s *scope) observeIfVerified(ctx context.Context, o *render.Observation) error {
	if o.Ref.Namespace == s.key.Namespace {
		return s.observeOne(ctx, o.Ref)
	}
	objects, err := s.in.Record.Depend(ctx, o.Ref)
	if err != nil {
		return fmt.Errorf("cannot observe composed %s: %w", o.Ref, err)
	}
	o.Resource = objects.Resource()
	desiredThere := s.draft != nil && slices.ContainsFunc(s.draft.Resources, func(res *render.Resource) bool {
		return res.Ref.GVK.GroupKind() == o.Ref.GVK.GroupKind() && res.Ref.Namespace == o.Ref.Namespace && res.Name == o.Name
	})
	if !desiredThere && !s.applier.HasApplied(s.applyRequest(o.Object, o.Resource)) {
		s.state.Unverified = append(s.state.Unverified, o)
		return nil
	}
	s.rediscovered = append(s.rediscovered, rediscovery{o.Ref, o.Name})
	return s.observeOne(ctx, o.Ref)
}

// checkObservation looks for the XR's objects again, now that the desired kinds are watched. It
// returns errObservationIncomplete if it finds one.
func (s *scope) checkObservation(ctx context.Context) error {
	before := len(s.state.Observed)
	if err := s.observeUnreferenced(ctx); err != nil {
		return err
	}
	for _, res := range s.draft.Resources {
		if err := s.observeDesired(ctx, res); err != nil {
			return fmt.Errorf("resource %q: %w", res.Name, err)
		}
	}
	if len(s.state.Observed) > before {
		return errObservationIncomplete
	}
	return nil
}

// observeDesired observes an unreferenced object that has the resource's desired name and is marked
// as the XR's, as after a restore.
func (s *scope) observeDesired(ctx context.Context, res *render.Resource) error {
	if res.Err != nil {
		// If the XR lost its references, the kind may have objects that functions did not receive.
		// New references would hide those objects from every later search.
		composed := len(s.state.Observed) > 0 || s.state.ConnectionSecret.Object != nil
		if composed && !isUnserved(res.Err) && !s.in.XR.ResourceRefsAppliedBy(v1.CompositeFieldManager) {
			return res.Err
		}
		return nil
	}
	if s.state.ObservedAt(res.Ref) != nil {
		return nil
	}
	objects := s.informers[render.IdentityOf(res.Ref)]
	existing, _ := objects.Get(ctx, res.Ref.Namespace, res.Ref.Name) // The apply reports a read error.
	if existing == nil || s.state.IsForeign(existing) {
		return nil
	}
	if err := s.checkProof(res.Ref, objects.Resource(), existing, "use another name"); err != nil || !s.isMarked(existing) {
		return err
	}
	s.rediscovered = append(s.rediscovered, rediscovery{res.Ref, res.Name})
	return s.observeOne(ctx, res.Ref)
}

// A rediscovery is an unreferenced object, and the resource name that desires it.
type rediscovery struct {
	ref  dependency.Reference
	name string
}

// rediscoveredAs returns the resource name for which the object was rediscovered, or "".
func (s *scope) rediscoveredAs(ref dependency.Reference) string {
	for _, r := range s.rediscovered {
		if render.IdentityOf(r.ref) == render.IdentityOf(ref) {
			return r.name
		}
	}
	return ""
}

// isMarked reports whether the object's label and annotation identify it as one of the XR's resources.
func (s *scope) isMarked(object *unstructured.Unstructured) bool {
	return object.GetLabels()[v1.LabelComposite] == s.in.XR.CompositeLabel() &&
		object.GetAnnotations()[v1.AnnotationCompositionResourceName] != ""
}
