// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"cmp"
	"context"
	"fmt"
	"iter"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A rival is a managed resource outside the root XR that manages, or may manage, the external resource of one
// inside. It may be another tenant's, so no message names it.
type rival struct {
	*model.Observation
	protection.Manager
}

// checkRivals refuses each resource that would start to manage an external resource that has a rival, if either is protected.
func (o *observer) checkRivals(ctx context.Context) error {
	if o.job.IsPreview() {
		return nil // The index lacks the changes that the preview predicts for other XRs.
	}
	starts, resources := o.startingManagers()
	if len(starts) == 0 {
		return nil
	}
	search := rivalSearch{reader: &o.reader, job: o.job, rules: o.Rules}
	for i, earlier := range o.client.Reserve(starts) {
		res := resources[i]
		own := o.contenderFor(res, starts[i])
		found, err := search.findOwner(ctx, own, earlier)
		if err != nil {
			return err
		}
		if found.Address == nil || search.isManagedInside(ctx, own) {
			continue
		}
		if err := o.refuse(refusalBy(found, res)); err != nil {
			return err
		}
	}
	return nil
}

func refusalBy(owner protection.Manager, res *model.Resource) model.Refusal {
	kind := res.Ref.GVK.Kind
	if owner.Presumed {
		return model.Refusal{Object: res.Ref, Err: fmt.Errorf("resource %q: %s has the name of a new %s outside this XR: waiting until its provider shows "+
			"whether that is the external name. To go on now, use another name", res.Name, res.Ref, kind)}
	}
	return model.Refusal{Object: res.Ref, NeedsEdit: true, Err: fmt.Errorf("%s the external resource %q: use another external name, only observe it, "+
		"or orphan and delete the other %s", xr.RivalPrefix(res.Name, kind), owner.Name().External, kind)}
}

func (o *observer) contenderFor(res *model.Resource, start cluster.Reservation) contender {
	return contender{
		Observation: desiredObservation(res), Manager: start.Manager, isProtected: start.Protected,
		index: o.client.Informer(res.Ref).(cluster.IndexedObjects),
	}
}

func desiredObservation(res *model.Resource) *model.Observation {
	return &model.Observation{Name: res.Name, Ref: res.Ref, Object: res.Object}
}

// startingManagers returns the resources whose apply would make them owners of an external resource that may be protected.
func (o *observer) startingManagers() (starts []cluster.Reservation, resources []*model.Resource) {
	observed := o.ByIdentity()
	for _, res := range o.desired {
		stored := o.Adoptable[model.IdentityOf(res.Ref)]
		if own := observed[model.IdentityOf(res.Ref)]; own != nil {
			stored = own.Object
		}
		index, isIndexed := o.client.Informer(res.Ref).(cluster.IndexedObjects)
		if res.Err != nil || !isIndexed || !protection.IsManaged(res.Object) || !o.Rules.MayProtectNamesake(res.Object) {
			continue
		}
		isProtected := guard.ClassOf(o.job, o.Rules, &model.Node{Observation: desiredObservation(res)}) == protection.Protected
		if isProtected && !protection.MayStartManaging(stored) {
			continue
		}
		manager := protection.ManagerAfter(stored, res.Object)
		if manager.Joins || len(manager.Keys(protection.Owners)) == 0 || manager.Compare(protection.ManagerOf(stored).Address) == protection.Same {
			continue
		}
		starts = append(starts, cluster.Reservation{Manager: manager, Protected: isProtected, Ref: res.Ref, XR: o.XR.GetUID(), Epoch: index.Epoch()})
		resources = append(resources, res)
	}
	return starts, resources
}

// A contender is one of the XR's managed resources, as stored or as desired.
type contender struct {
	*model.Observation
	protection.Manager

	isProtected bool
	// index is the cache in which to look for its rivals.
	index cluster.IndexedObjects
}

// A rivalSearch reads the tree of the root XR only once it has found a managed resource that may be a rival.
type rivalSearch struct {
	*reader

	job    *model.Job
	rules  *protection.Rules
	inside sets.Set[types.UID]
}

// findOwner returns the rival that refuses a desired resource, if there is one.
func (s *rivalSearch) findOwner(ctx context.Context, own contender, reserved []cluster.Reservation) (protection.Manager, error) {
	for _, r := range reserved {
		if !own.isProtected && !r.Protected || own.Compare(r.Address) != protection.Same || r.IsCachedIn(own.index) {
			continue
		}
		if isRival, err := s.isOutside(ctx, r.XR); isRival || err != nil {
			return r.Manager, cmp.Or(err, s.watch(ctx, r.Ref))
		}
	}
	var presumed protection.Manager
	for other, err := range s.rivals(ctx, own, protection.Owners) {
		if err == nil {
			err = s.watch(ctx, other.Ref)
		}
		if err != nil || !other.Presumed {
			return other.Manager, err
		}
		presumed = other.Manager
	}
	return presumed, nil
}

// rivals yields the members of the circle, if they or the contender are protected.
// It ends with the first error.
func (s *rivalSearch) rivals(ctx context.Context, own contender, circle protection.Circle) iter.Seq2[rival, error] {
	return func(yield func(rival, error) bool) {
		for object := range own.index.WithKeys(ctx, own.Keys(circle), own.Object.GetUID()) {
			other := rival{observationOf(model.ReferenceTo(object), own.index, object), protection.ManagerOf(object)}
			if !circle.Has(own.Address, other.Manager) || !own.isProtected && !guard.ProtectsEither(s.rules, own.Observation, other.Observation) {
				continue
			}
			isRival, err := s.isOutside(ctx, object.GetUID(), controllerOf(object))
			if err != nil {
				yield(rival{}, err)
				return
			}
			if isRival && !yield(other, nil) {
				return
			}
		}
	}
}

// isManagedInside reports whether the root XR already manages the external resource, so that a rename or a move
// changes nothing for the rival. It must follow the discovery of a rival.
func (s *rivalSearch) isManagedInside(ctx context.Context, own contender) bool {
	for other := range own.index.WithKeys(ctx, own.Keys(protection.Owners), "") {
		if s.inside.HasAny(other.GetUID(), controllerOf(other)) && protection.Owners.Has(own.Address, protection.ManagerOf(other)) {
			return true
		}
	}
	return false
}

func controllerOf(obj *unstructured.Unstructured) types.UID {
	if controller := metav1.GetControllerOfNoCopy(obj); controller != nil {
		return controller.UID
	}
	return ""
}

// isOutside reports whether none of the UIDs is under the root XR. Labels would not prove that.
func (s *rivalSearch) isOutside(ctx context.Context, uids ...types.UID) (bool, error) {
	if s.inside == nil {
		tree := &surveyor{client: s.client, skims: s.skims, job: s.job}
		inside, err := tree.underRoot(ctx)
		s.related = append(s.related, tree.related...)
		if apierror.IsWatchStarting(err) {
			return false, err
		}
		s.inside = inside
	}
	return !s.inside.HasAny(uids...), nil
}

// watch makes the XR depend on a rival, so that it notices its end.
func (s *rivalSearch) watch(ctx context.Context, ref dependency.Reference) error {
	s.related = append(s.related, ref)
	_, err := s.client.Host.Depend(ctx, ref)
	return err
}
