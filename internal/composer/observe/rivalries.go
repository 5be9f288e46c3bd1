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

// readRivalries sets Rivals and Exposed.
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
		relation, err := search.relationToRival(ctx, own)
		if err != nil {
			return err
		}
		s.out.Rivals[o.Object.GetUID()] = relation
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

// relationToRival returns Different if the resource may destroy its external resource. One that has created that
// yields only to a certain rival, because many teams use the same names on their own servers.
func (s *rivalSearch) relationToRival(ctx context.Context, own contender) (protection.Relation, error) {
	hasRival, err := s.watchAny(ctx, own, protection.Same, protection.Owners, protection.Joiners)
	if hasRival || err != nil {
		return protection.Same, err
	}
	if !own.Found {
		return protection.Different, nil
	}
	hasRival, err = s.watchAny(ctx, own, protection.Unknown, protection.Namesakes)
	if !hasRival && err == nil {
		hasRival, err = s.watchAnyInOtherScope(ctx, own)
	}
	if hasRival {
		return protection.Unknown, err
	}
	return protection.Different, err
}

// watchAny reports whether there is a rival whose name is certain, and makes the XR depend on one.
func (s *rivalSearch) watchAny(ctx context.Context, own contender, atLeast protection.Relation, circles ...protection.Circle) (bool, error) {
	for other, err := range s.rivals(ctx, own, atLeast, circles...) {
		if err != nil {
			return false, err
		}
		if !other.Presumed {
			return true, s.watch(ctx, other.Ref)
		}
	}
	return false, nil
}

// watchAnyInOtherScope looks for a namesake among the cluster-scoped counterparts of a namespaced resource, or the
// reverse. It starts their watch only before a resource would lose its label, as after a restart.
func (s *rivalSearch) watchAnyInOtherScope(ctx context.Context, own contender) (bool, error) {
	ref := own.Ref
	kind := protection.InOtherScope(ref.GVK.GroupKind())
	ref.GVK = kind.WithVersion(s.client.Host.WatchedVersion(kind))
	if ref.GVK.Version == "" && xr.KeptFor(own.Object) != "" {
		version, err := s.probeOnce(ctx, dependency.Reference{GVK: kind.WithVersion(own.Ref.GVK.Version)})
		if err != nil && !isUnwatchable(err) {
			return false, err
		}
		if err == nil {
			ref.GVK.Version = version
		}
	}
	if ref.GVK.Version == "" {
		return false, nil
	}
	ref.Namespace = ""
	objects, err := s.client.Host.Depend(ctx, ref)
	if apierror.IsWatchStarting(err) {
		return false, err
	}
	var isIndexed bool
	if own.index, isIndexed = objects.(cluster.IndexedObjects); err != nil || !isIndexed {
		return false, nil //nolint:nilerr // A kind that cannot be watched must not stop the XRs of another.
	}
	return s.watchAny(ctx, own, protection.Unknown, protection.Namesakes)
}

// exposedBy returns the resources of other XRs that lack the label which the contender causes. It leaves out each one
// whose XR might disagree, and remove the label again.
func (s *rivalSearch) exposedBy(ctx context.Context, own contender) (exposed []*model.Observation, _ error) {
	own.isProtected = false
	for other, err := range s.rivals(ctx, own, protection.Unknown, protection.Owners, protection.Importers) {
		if err != nil {
			return nil, err
		}
		yields := other.Found || own.Compare(other.Address) == protection.Same
		if yields && !other.Presumed && protection.IsExposed(other.Object) {
			exposed = append(exposed, other.Observation)
		}
	}
	return exposed, nil
}
