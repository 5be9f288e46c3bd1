// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// readRivalries sets Rivals, Suspects and Exposed.
func (s *markReader) readRivalries(ctx context.Context) error {
	search := &rivalSearch{reader: &s.reader, job: s.job, rules: s.out.Rules}
	s.out.Rivals = map[types.UID]protection.Relation{}
	for _, o := range s.own {
		if !protection.IsManaged(o.Object) || o.IsTerminating() {
			continue
		}
		if err := s.readRivalry(ctx, search, o); err != nil {
			return fmt.Errorf("cannot check whether another XR manages the external resource of %s: %w", o.Ref, err)
		}
	}
	return nil
}

func (s *markReader) readRivalry(ctx context.Context, search *rivalSearch, o *model.Observation) error {
	own, err := s.contenderFor(ctx, o)
	if own.Address == nil || own.Presumed {
		return err
	}
	if !protection.Orphans(o.Object) {
		other, err := search.rivalOf(ctx, own)
		if err != nil {
			return err
		}
		relation := own.Compare(other.Address)
		s.out.Rivals[o.Object.GetUID()] = relation
		if relation == protection.Unknown && protection.IsReported(o.Object) && protection.IsReported(other.Object) {
			s.out.Suspects = append(s.out.Suspects, o)
		}
	}
	exposed, err := search.exposedBy(ctx, own)
	s.out.Exposed = append(s.out.Exposed, exposed...)
	return err
}

// contenderFor returns the zero value for a resource that can have no rival.
func (s *markReader) contenderFor(ctx context.Context, o *model.Observation) (contender, error) {
	objects, err := s.client.Host.Depend(ctx, o.Ref)
	index, isIndexed := objects.(cluster.IndexedObjects)
	if err != nil || !isIndexed || !s.out.Rules.MayProtectNamesake(o.Object) {
		return contender{}, err
	}
	whole := o.Object
	if s.client.Budget.Err() != nil { // An outline lacks the address.
		if whole, err = s.client.Budget.Peek(func() (*unstructured.Unstructured, error) { return objects.Get(ctx, o.Ref.Namespace, o.Ref.Name) }); err != nil {
			return contender{}, err
		}
	}
	isProtected := guard.ClassOf(s.job, s.out.Rules, &model.Node{Observation: o}) == protection.Protected
	return contender{Observation: o, Manager: protection.ManagerOf(whole), isProtected: isProtected, index: index}, nil
}

// rivalOf returns the zero value if the resource may destroy its external resource. One that has created that yields
// only to a certain rival, because many teams use the same names on their own servers.
func (s *rivalSearch) rivalOf(ctx context.Context, own contender) (rival, error) {
	for _, circle := range []protection.Circle{protection.Owners, protection.Joiners} {
		if found, err := s.watchAny(ctx, own, circle); found.Address != nil || err != nil {
			return found, err
		}
	}
	if !own.Found {
		return rival{}, nil
	}
	if found, err := s.watchAny(ctx, own, protection.Namesakes); found.Address != nil || err != nil {
		return found, err
	}
	return s.watchAnyInOtherScope(ctx, own)
}

// watchAny returns a rival whose name is certain, if there is one, and makes the XR depend on it. For a contender
// that may become a suspect, it prefers one whose provider has reported too.
func (s *rivalSearch) watchAny(ctx context.Context, own contender, circle protection.Circle) (found rival, _ error) {
	for other, err := range s.rivals(ctx, own, circle) {
		if err != nil {
			return rival{}, err
		}
		if other.Presumed {
			continue
		}
		found = other
		if protection.IsReported(other.Object) || !protection.IsReported(own.Object) {
			break
		}
	}
	if found.Address == nil {
		return found, nil
	}
	return found, s.watch(ctx, found.Ref)
}

// watchAnyInOtherScope looks for a namesake among the cluster-scoped counterparts of a namespaced resource, or the
// reverse. It starts their watch only before a resource would lose its label, as after a restart.
func (s *rivalSearch) watchAnyInOtherScope(ctx context.Context, own contender) (rival, error) {
	ref := own.Ref
	kind := protection.InOtherScope(ref.GVK.GroupKind())
	ref.GVK = kind.WithVersion(s.client.Host.WatchedVersion(kind))
	if ref.GVK.Version == "" && xr.KeptFor(own.Object) != "" {
		version, err := s.probeOnce(ctx, dependency.Reference{GVK: kind.WithVersion(own.Ref.GVK.Version)})
		if err != nil && !isUnwatchable(err) {
			return rival{}, err
		}
		if err == nil {
			ref.GVK.Version = version
		}
	}
	if ref.GVK.Version == "" {
		return rival{}, nil
	}
	ref.Namespace = ""
	objects, err := s.client.Host.Depend(ctx, ref)
	if apierror.IsWatchStarting(err) {
		return rival{}, err
	}
	index, isIndexed := objects.(cluster.IndexedObjects)
	if err != nil || !isIndexed {
		return rival{}, nil //nolint:nilerr // A kind that cannot be watched must not stop the XRs of another.
	}
	own.index = index
	return s.watchAny(ctx, own, protection.Namesakes)
}

// exposedBy returns the resources of other XRs that lack the label which the contender causes. It leaves out each one
// whose XR might disagree, and remove the label again.
func (s *rivalSearch) exposedBy(ctx context.Context, own contender) (exposed []*model.Observation, _ error) {
	own.isProtected = false
	for _, circle := range []protection.Circle{protection.Owners, protection.Importers} {
		for other, err := range s.rivals(ctx, own, circle) {
			if err != nil {
				return nil, err
			}
			if !other.Presumed && protection.IsExposed(other.Object) {
				exposed = append(exposed, other.Observation)
			}
		}
	}
	return exposed, nil
}
