// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
)

// Governing returns the oldest of the policies that name the Composition, or nil.
func Governing(policies []v1alpha1.RolloutPolicy, composition string) (oldest *v1alpha1.RolloutPolicy) {
	for i := range policies {
		p := &policies[i]
		if p.Spec.CompositionRef.Name != composition {
			continue
		}
		if oldest == nil || cmp.Or(p.CreationTimestamp.Compare(oldest.CreationTimestamp.Time), cmp.Compare(p.Name, oldest.Name)) < 0 {
			oldest = p
		}
	}
	return oldest
}

// Allowed is like revision.Select for an XR whose Composition has the policy. The XR stays where it
// is unless the policy moves it, or its user selects another revision.
func Allowed(p *v1alpha1.RolloutPolicy, x xr.XR, d *v1.CompositeResourceDefinition, all Revisions) (*v1.CompositionRevision, error) {
	newest, err := revision.Select(x, d, p.Spec.CompositionRef.Name, all)
	if err != nil {
		return newest, err
	}
	updatesManually := revision.IsManual(x, d) && x.EverComposed()
	if revision.Pinned(x, d) != "" || updatesManually {
		return newest, nil
	}
	selector, _ := revision.SelectorOf(x, d) // Select has checked it.
	s := selection{policy: p, xr: x, all: all, selector: selector, newest: newest, record: recordOf(p, x), move: moveOf(p, x.GetUID())}
	if x.IsDeleting() {
		return cmp.Or(all.Named(x.CompositionRevisionRef()), all.Named(s.record.Name), all.StableFor(p, selector), newest), nil
	}
	if s.mustMove() {
		return all.Named(s.move.Revision), nil
	}
	return s.withoutMove()
}

// selection holds the inputs of Allowed.
type selection struct {
	policy   *v1alpha1.RolloutPolicy
	xr       xr.XR
	all      Revisions
	selector labels.Selector
	newest   *v1.CompositionRevision // the newest that matches selector
	record   xr.RevisionRecord
	move     *v1alpha1.RolloutMove // may be nil
}

// mustMove is true until the XR has recorded its move. A move applies once, so that it cannot alternate
// with a tool that keeps applying another reference.
func (s selection) mustMove() bool {
	switch move := s.move; {
	case move == nil, move.ArrivedAt != nil, s.record.Name == move.Revision, s.all.Named(move.Revision) == nil:
		return false
	case s.xr.CompositionRevisionRef() == move.Revision:
		return true // The status write that records the move has failed.
	case isReturn(move.Reason):
		return s.record.Reason != v1alpha1.ReasonNotMoved
	default:
		return move.Revision == s.newest.Name && !s.policy.Aborts(move.Revision)
	}
}

func (s selection) withoutMove() (*v1.CompositionRevision, error) {
	name := s.currentName()
	current := s.all.Named(name)
	stable := s.all.StableFor(s.policy, s.selector)
	switch {
	case current == nil && s.xr.EverComposed() && revision.IsNameOf(name, s.policy.Spec.CompositionRef.Name):
		// Any other revision could delete resources without a preview.
		return nil, fmt.Errorf("cannot find CompositionRevision %q: restore it, set compositionRevisionRef, or wait until RolloutPolicy %q moves the XR",
			name, s.policy.Name)
	case current == nil:
		return s.initial(stable)
	case s.mayTake(stable, current):
		return stable, nil
	}
	return current, nil
}

// mayTake reports whether the XR gets a proven revision without a move, because it has no resources yet or
// its selector has changed. A selector is no way around the rollout of an unproven revision.
func (s selection) mayTake(proven, current *v1.CompositionRevision) bool {
	if matches(s.selector, current) {
		return isNewer(proven, current) && !s.xr.EverComposed()
	}
	isNewestMatch := proven != nil && proven.Name == s.newest.Name
	return isNewer(proven, current) || isNewestMatch
}

// currentName returns the revision that the XR last used, or a newer one that its user has chosen.
// The status records the former, because kubectl replace and tenants can change the reference.
func (s selection) currentName() string {
	ref := s.xr.CompositionRevisionRef()
	last := s.record.Name
	if last == "" || isNewer(s.all.Named(ref), s.all.Named(last)) {
		return ref
	}
	return s.record.Name
}

// initial returns the revision of an XR that has not used the Composition before.
func (s selection) initial(stable *v1.CompositionRevision) (*v1.CompositionRevision, error) {
	switch name := s.policy.Status.StableRevision; {
	case name == "":
		return nil, revision.PendingError(fmt.Sprintf("RolloutPolicy %q has not determined the stable revision yet", s.policy.Name))
	case s.all.Named(name) == nil:
		return nil, revision.PendingError(fmt.Sprintf("cannot find CompositionRevision %q, the stable revision of RolloutPolicy %q: "+
			"restore it, or complete the rollout", name, s.policy.Name))
	case stable == nil && s.policy.Status.Unproven(s.newest.Name).IsWithdrawn():
		return nil, fmt.Errorf("cannot use revision %q, which RolloutPolicy %q has withdrawn: change the XR's revision selector, or publish a revision that matches it",
			s.newest.Name, s.policy.Name)
	}
	return cmp.Or(stable, s.newest), nil
}

func moveOf(p *v1alpha1.RolloutPolicy, uid types.UID) *v1alpha1.RolloutMove {
	if i := slices.IndexFunc(p.Status.Moves, func(m v1alpha1.RolloutMove) bool { return m.UID == uid }); i >= 0 {
		return &p.Status.Moves[i]
	}
	return nil
}
