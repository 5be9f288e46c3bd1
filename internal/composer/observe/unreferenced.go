// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ErrIncomplete means that an object of the XR exists that the functions did not receive. The pipeline must run
// again, because its desired state may replace the object's generated values.
var ErrIncomplete = errors.New("composed resources appeared while the pipeline was running")

// Targets completes the observation after the pipeline has run, now that the desired kinds are watched. It looks
// for the XR's objects again, and returns ErrIncomplete if it finds one. It also fails if any read so far may
// have used an invalid cache.
func Targets(ctx context.Context, c *cluster.Client, job *model.Job, known model.Observed, desired model.Desired) (model.Observed, error) {
	o := newObserver(c, job, known)
	o.desired = desired.Draft.Resources
	o.Adoptable = map[model.Identity]*unstructured.Unstructured{}
	if err := o.observeUnreferenced(ctx); err != nil {
		return o.result(), err
	}
	for _, res := range o.desired {
		if err := o.observeDesired(ctx, res); err != nil {
			return o.result(), err
		}
	}
	if err := o.budgetErr(); err != nil {
		return o.result(), err
	}
	if len(o.Composed) > len(known.Composed) {
		return o.result(), ErrIncomplete
	}
	var err error
	if o.Rules, o.Policies, err = readRules(ctx, c); err == nil {
		err = o.observeDefaults(ctx)
	}
	if err == nil {
		err = o.checkRivals(ctx)
	}
	if err == nil {
		err = o.observeTakeovers(ctx)
	}
	if err == nil {
		err = c.Host.ValidateCaches(ctx, false)
	}
	return o.result(), err
}

// observeUnreferenced observes the objects that the XR composed and no longer references, as after
// kubectl replace. It can only find objects of watched kinds.
func (o *observer) observeUnreferenced(ctx context.Context) error {
	o.Unproven = nil
	if o.XR.ResourceRefsAppliedBy(v1.CompositeFieldManager) {
		return o.observeListed(ctx)
	}
	heldErr := o.observeHeld(ctx)
	applied, err := o.appliedObjects(ctx)
	if err = errors.Join(heldErr, err); err != nil {
		return err
	}
	for _, object := range slices.Concat(o.client.Host.ControlledBy(o.XR.GetUID(), nil), applied) {
		ref := model.ReferenceTo(object)
		name := object.GetAnnotations()[v1.AnnotationCompositionResourceName]
		// A terminating object does not hold its resource name, because its successor may already exist.
		hasName := func(other *model.Observation) bool { return other.Name == name && !other.IsTerminating() }
		switch {
		case name == "", object.GetDeletionTimestamp() != nil, o.ObservedAt(ref) != nil:
			continue
		case o.Scope == v1.ScopeNamespaced && ref.Namespace != o.XR.GetNamespace():
			continue
		case slices.ContainsFunc(o.Composed, hasName):
			continue // A copy of a composed resource never displaces the original, which is older.
		}
		if err := o.observeIfProven(ctx, &model.Observation{Name: name, Ref: ref, Object: object}); err != nil {
			return err
		}
	}
	return nil
}

func referenceTo(id xr.ObjectID) dependency.Reference {
	return dependency.Reference{GVK: schema.FromAPIVersionAndKind(id.APIVersion, id.Kind), Namespace: id.Namespace, Name: id.Name}
}

// readControlled returns the object that the XR's status names, or nil unless it is unobserved and still the XR's.
func (o *observer) readControlled(ctx context.Context, id xr.ObjectID) (*model.Observation, error) {
	if o.ObservedAt(referenceTo(id)) != nil {
		return nil, nil
	}
	found, err := o.read(ctx, referenceTo(id))
	if found == nil || found.Object.GetUID() != id.UID || !o.Controls(found.Object) {
		return nil, err
	}
	return found, err
}

// observeListed finds the unproven objects whose deletions have started. The XR never references them, so
// only its status leads to them once it has references again.
func (o *observer) observeListed(ctx context.Context) error {
	if o.XR.GetNamespace() != "" || o.foundOnly {
		return nil // Only a cluster-scoped XR has unproven objects, and only a pipeline can omit them.
	}
	for _, d := range o.XR.Records().Deletions {
		if d.Of != "" || d.State == xr.DeletionDone {
			continue
		}
		switch found, err := o.readControlled(ctx, d.ObjectID); {
		case err != nil && !isUnwatchable(err):
			return fmt.Errorf("cannot observe undesired %s: %w", referenceTo(d.ObjectID), err)
		case found != nil && !found.IsTerminating():
			o.Unproven = append(o.Unproven, found)
		}
	}
	return nil
}

// observeHeld observes the resources of the XR's hold. Unlike an owner reference, the status cannot be
// forged, and also leads to kinds that nothing else watches.
func (o *observer) observeHeld(ctx context.Context) error {
	for _, r := range cmp.Or(o.job.Hold, &xr.Hold{}).Resources {
		if r.Below != "" {
			continue
		}
		found, err := o.readControlled(ctx, r.ObjectID)
		if found != nil {
			err = o.observeOne(ctx, found.Ref)
		}
		if err != nil && !isUnwatchable(err) {
			return fmt.Errorf("cannot observe held %s: %w", referenceTo(r.ObjectID), err)
		}
	}
	return nil
}

// appliedObjects returns the unobserved objects that this process applied for the XR. A search of the
// caches alone would miss an object whose creation or adoption the informer has not received yet.
func (o *observer) appliedObjects(ctx context.Context) (objects []*unstructured.Unstructured, failure error) {
	for _, ref := range o.client.Host.TrackedObjects() {
		if o.ObservedAt(ref.Reference) != nil || !o.client.Applier.HasApplied(o.requestFor(ref.Reference, ref.Resource)) {
			continue
		}
		// The loop continues after an error, because the retry finds only what this reconcile records.
		switch found, err := o.latestIfWatchable(ctx, ref.Reference); {
		case err != nil:
			failure = cmp.Or(failure, fmt.Errorf("cannot observe composed %s: %w", ref, err))
		case found != nil && o.Controls(found.Object):
			objects = append(objects, found.Object)
		}
	}
	return objects, failure
}

// latestIfWatchable is like latest, but returns nil for an object that can no longer be watched,
// because removing its reference is the remedy for that. A watch that is still syncing is an error.
func (o *observer) latestIfWatchable(ctx context.Context, ref dependency.Reference) (*model.Observation, error) {
	objects, err := o.client.Host.Depend(ctx, ref)
	switch {
	case err == nil:
		return o.latest(ctx, objects, ref)
	case apierror.IsWatchStarting(err), ctx.Err() != nil:
		return nil, err
	}
	return nil, nil
}

// observeIfProven observes an object that was found by its owner reference, unless that may be
// forged. A tenant of any namespace can name a cluster-scoped XR as an owner, and functions copy
// values and even the namespace from observed resources. Such an object is trusted only if this
// process applied it, or if the pipeline desires the resource there without having received it.
func (o *observer) observeIfProven(ctx context.Context, found *model.Observation) error {
	ref := found.Ref
	if ref.Namespace == o.XR.GetNamespace() {
		return o.observeOne(ctx, ref)
	}
	objects, err := o.client.Host.Depend(ctx, ref)
	if err != nil {
		return fmt.Errorf("cannot observe composed %s: %w", ref, err)
	}
	found.Resource = objects.Resource()
	desiredThere := slices.ContainsFunc(o.desired, func(res *model.Resource) bool {
		return res.Ref.GVK.GroupKind() == ref.GVK.GroupKind() && res.Ref.Namespace == ref.Namespace && res.Name == found.Name
	})
	if !desiredThere && !o.client.Applier.HasApplied(o.client.Request(found.Object, found.Resource)) {
		o.Unproven = append(o.Unproven, found)
		return nil
	}
	return o.rediscover(ctx, ref, found.Name)
}

// observeDesired observes an unreferenced object that has the resource's desired name and that an XR
// has composed, as after a restore or a rename of the XR. The pipeline must receive it before the
// adoption, or it would generate its passwords again. Any other object with that name is adoptable.
func (o *observer) observeDesired(ctx context.Context, res *model.Resource) error {
	if res.Err != nil {
		return ofResource(res, o.checkUnwatched(res))
	}
	// An impostor may have chosen the name, and the next attempt would trust a rediscovered object.
	if o.ObservedAt(res.Ref) != nil || res.Impostor != nil {
		return nil
	}
	objects := o.client.Informer(res.Ref)
	object, _ := objects.Get(ctx, res.Ref.Namespace, res.Ref.Name) // The apply reports a read error.
	if object == nil || o.IsForeign(object) {
		return nil
	}
	existing := o.client.Existing(&o.State, res.Ref, objects.Resource(), object)
	if err := existing.CheckProof("use another name"); err != nil {
		return o.refuse(model.Refusal{Object: res.Ref, Err: ofResource(res, err)})
	}
	if unoffered := existing.CheckOffer(); unoffered != nil && o.job.ForbidAdoption {
		isOwn, err := o.controlsNamespace(ctx, res.Ref.Namespace)
		if err != nil {
			return ofResource(res, err)
		}
		if !isOwn {
			return o.refuse(model.Refusal{Object: res.Ref, Err: ofResource(res, unoffered)})
		}
	}
	o.Adoptable[model.IdentityOf(res.Ref)] = object
	if object.GetAnnotations()[v1.AnnotationCompositionResourceName] == "" {
		return nil
	}
	return ofResource(res, o.rediscover(ctx, res.Ref, res.Name))
}

// ofResource adds the resource's name to an error, which may be nil.
func ofResource(res *model.Resource, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("resource %q: %w", res.Name, err)
}

// controlsNamespace reports whether the XR, or an XR above it, controls the Namespace. What is in there, such as the default
// ServiceAccount, needs no offer, because it goes with the XR anyway.
func (o *observer) controlsNamespace(ctx context.Context, name string) (bool, error) {
	namespace := dependency.Reference{GVK: corev1.SchemeGroupVersion.WithKind("Namespace"), Name: name}
	if own := o.ObservedAt(namespace); own != nil && o.Controls(own) {
		return true, nil
	}
	s := &surveyor{client: o.client, job: o.job}
	ancestors := s.ancestors(ctx)
	o.related = append(o.related, s.related...)
	for _, ancestor := range ancestors.Objects {
		if !slices.ContainsFunc(model.StoredRefs(ancestor.Object), func(r dependency.Reference) bool { return model.IdentityOf(r) == model.IdentityOf(namespace) }) {
			continue
		}
		found, err := o.read(ctx, namespace)
		if err != nil {
			return false, err
		}
		if found != nil && metav1.IsControlledBy(found.Object, ancestor.Object) {
			return true, nil
		}
	}
	return false, ancestors.Err
}

// checkUnwatched fails if the XR has lost its references, because the resource's kind may then have objects that
// functions did not receive. New references would hide those objects from every later search.
func (o *observer) checkUnwatched(res *model.Resource) error {
	composed := len(o.Composed) > 0 || o.ConnectionSecret.Object != nil
	if composed && !isUnserved(res.Err) && !o.XR.ResourceRefsAppliedBy(v1.CompositeFieldManager) {
		return res.Err
	}
	return nil
}

func (o *observer) rediscover(ctx context.Context, ref dependency.Reference, name string) error {
	o.Rediscovered = append(o.Rediscovered, model.Rediscovery{Ref: ref, Name: name})
	return o.observeOne(ctx, ref)
}

// rediscoveredAs returns the resource name for which the object was rediscovered, or "".
func (o *observer) rediscoveredAs(ref dependency.Reference) string {
	for _, r := range o.Rediscovered {
		if model.IdentityOf(r.Ref) == model.IdentityOf(ref) {
			return r.Name
		}
	}
	return ""
}
