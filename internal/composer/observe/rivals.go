// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"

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

// A rival is a managed resource outside the root XR that manages the external resource of one inside. It may
// be another tenant's, so no message names it. The zero value stands for none.
type rival struct {
	*protection.Manager
	// object is nil for a reservation.
	object *unstructured.Unstructured
}

// checkRivals stops an XR that would start to manage a protected external resource that has a rival. It stops
// all of the XR, because its logins and policies would apply to that resource too.
func (o *observer) checkRivals(ctx context.Context) error {
	if o.job.IsPreview() {
		return nil // The index lacks the changes that the preview predicts for other XRs.
	}
	starts, resources := o.startingManagers()
	if len(starts) == 0 {
		return nil
	}
	search := rivalSearch{reader: &o.reader, job: o.job}
	for i, earlier := range o.client.Reserve(starts) {
		res := resources[i]
		found, err := search.find(ctx, o.client.Informer(res.Ref), starts[i].Manager, "", earlier)
		switch {
		case err != nil:
			return err
		case found.Manager == nil, search.isManagedInside(ctx, o.client.Informer(res.Ref), starts[i].Manager):
			continue
		case found.Presumed:
			return fmt.Errorf("resource %q: %s has the name of a new %s outside this XR: waiting until its provider shows whether that is "+
				"the external name. To go on now, use another name", res.Name, res.Ref, res.Ref.GVK.Kind)
		}
		return guard.Refuse([]error{fmt.Errorf("%s the external resource %q: use another external name, only observe it, or orphan and delete the other %s",
			xr.RivalPrefix(res.Name, res.Ref.GVK.Kind), starts[i].ExternalName, res.Ref.GVK.Kind)})
	}
	return nil
}

// startingManagers returns the protected resources whose apply would make them manage an external resource.
func (o *observer) startingManagers() (starts []cluster.Reservation, resources []*model.Resource) {
	observed := o.ByIdentity()
	for _, res := range o.desired {
		stored := o.Adoptable[model.IdentityOf(res.Ref)]
		if own := observed[model.IdentityOf(res.Ref)]; own != nil {
			stored = own.Object
		}
		index, isIndexed := o.client.Informer(res.Ref).(cluster.IndexedObjects)
		if res.Err != nil || !isIndexed || !protection.IsManaged(res.Object) || !protection.MayStartManaging(stored) {
			continue
		}
		node := &model.Node{Observation: &model.Observation{Name: res.Name, Ref: res.Ref, Object: res.Object}}
		manager := protection.ManagerAfter(stored, res.Object)
		if len(manager.Keys()) > 0 && !manager.Shares(protection.ManagerOf(stored)) && guard.ClassOf(o.job, o.Rules, node) == protection.Protected {
			starts = append(starts, cluster.Reservation{Manager: manager, Ref: res.Ref, XR: o.XR.GetUID(), Epoch: index.Epoch()})
			resources = append(resources, res)
		}
	}
	return starts, resources
}

// readRivalries sets Rivals.
func (s *markReader) readRivalries(ctx context.Context) error {
	search := &rivalSearch{reader: &s.reader, job: s.job}
	s.out.Rivals = map[types.UID]*model.Observation{}
	for _, o := range s.own {
		if !protection.IsManaged(o.Object) {
			continue
		}
		found, err := s.rivalOf(ctx, search, o)
		if err != nil {
			return fmt.Errorf("cannot check whether another XR manages the external resource of %s: %w", o.Ref, err)
		}
		if found.Manager != nil && !found.Presumed {
			s.out.Rivals[o.Object.GetUID()] = &model.Observation{Ref: model.ReferenceTo(found.object), Resource: o.Resource, Object: found.object}
		}
	}
	return nil
}

func (s *markReader) rivalOf(ctx context.Context, search *rivalSearch, o *model.Observation) (rival, error) {
	objects, err := s.client.Host.Depend(ctx, o.Ref)
	if err != nil {
		return rival{}, err
	}
	if guard.ClassOf(s.job, s.out.Rules, &model.Node{Observation: o}) != protection.Protected {
		return rival{}, nil
	}
	whole := o.Object
	if s.client.Budget.Err() != nil { // An outline lacks the address.
		if whole, err = s.client.Budget.Peek(func() (*unstructured.Unstructured, error) { return objects.Get(ctx, o.Ref.Namespace, o.Ref.Name) }); err != nil {
			return rival{}, err
		}
	}
	return search.find(ctx, objects, protection.ManagerOf(whole), o.Object.GetUID(), nil)
}

// A rivalSearch reads the tree of the root XR only once it has found a managed resource that may be a rival.
type rivalSearch struct {
	*reader

	job    *model.Job
	inside sets.Set[types.UID]
}

// find returns a rival of the object with the UID. The XR depends on the rival, so that it notices its end.
func (s *rivalSearch) find(ctx context.Context, objects cluster.Objects, own *protection.Manager, uid types.UID, reserved []cluster.Reservation) (rival, error) {
	index, isIndexed := objects.(cluster.IndexedObjects)
	if !isIndexed {
		return rival{}, nil
	}
	for _, r := range reserved {
		if !own.Shares(r.Manager) || r.IsCachedIn(index) {
			continue
		}
		if isRival, err := s.dependIfOutside(ctx, r.Ref, r.XR); isRival || err != nil {
			return rival{Manager: r.Manager}, err
		}
	}
	for other := range index.WithKeys(ctx, own.Keys(), uid) {
		manager := protection.ManagerOf(other)
		if !own.Shares(manager) {
			continue
		}
		if isRival, err := s.dependIfOutside(ctx, model.ReferenceTo(other), other.GetUID(), controllerOf(other)); isRival || err != nil {
			return rival{manager, other}, err
		}
	}
	return rival{}, nil
}

// isManagedInside reports whether the root XR already manages the external resource, so that a rename or a move
// changes nothing for the rival. It must follow the discovery of a rival.
func (s *rivalSearch) isManagedInside(ctx context.Context, objects cluster.Objects, own *protection.Manager) bool {
	for other := range objects.(cluster.IndexedObjects).WithKeys(ctx, own.Keys(), "") {
		if s.inside.HasAny(other.GetUID(), controllerOf(other)) && own.Shares(protection.ManagerOf(other)) {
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

// dependIfOutside reports whether none of the UIDs is under the root XR. Labels would not prove that.
func (s *rivalSearch) dependIfOutside(ctx context.Context, ref dependency.Reference, uids ...types.UID) (bool, error) {
	if s.inside == nil {
		tree := &surveyor{client: s.client, skims: s.skims, job: s.job}
		inside, err := tree.underRoot(ctx)
		s.related = append(s.related, tree.related...)
		if apierror.IsWatchStarting(err) {
			return false, err
		}
		s.inside = inside
	}
	if s.inside.HasAny(uids...) {
		return false, nil
	}
	s.related = append(s.related, ref)
	_, err := s.client.Host.Depend(ctx, ref)
	return true, err
}
