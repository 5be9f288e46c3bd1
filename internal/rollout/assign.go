// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Governing returns the oldest of the policies that name the Composition, or nil.
func Governing(policies []v1alpha1.RolloutPolicy, composition string) (oldest *v1alpha1.RolloutPolicy) {
	for i := range policies {
		p := &policies[i]
		if p.Spec.CompositionRef.Name == composition &&
			(oldest == nil || cmp.Or(p.CreationTimestamp.Compare(oldest.CreationTimestamp.Time), cmp.Compare(p.Name, oldest.Name)) < 0) {
			oldest = p
		}
	}
	return oldest
}

// Allowed is like revision.Select for an XR whose Composition has the policy. The XR stays where it
// is unless the policy moves it, or its user selects another revision.
func Allowed(p *v1alpha1.RolloutPolicy, x xr.XR, d *v1.CompositeResourceDefinition, all Revisions) (*v1.CompositionRevision, error) {
	newest, err := revision.Select(x, d, p.Spec.CompositionRef.Name, all)
	if err != nil || revision.Pinned(x, d) != "" || revision.IsManual(x, d) && x.EverComposed() {
		return newest, err
	}
	selector, _ := revision.SelectorOf(x, d) // Select has checked it.
	s := selection{policy: p, xr: x, all: all, selector: selector, newest: newest}
	if move := moveOf(p, x); move != nil && isOpen(p, move) && (move.Reason == v1alpha1.ReasonReturned || move.Revision == newest.Name) {
		if r := all.Named(move.Revision); matches(selector, r) {
			return r, nil
		}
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
}

func (s selection) withoutMove() (*v1.CompositionRevision, error) {
	name := s.currentName()
	current, stable := s.all.Named(name), s.all.StableFor(s.policy, s.selector)
	switch {
	case current == nil && s.xr.EverComposed() && revision.IsNameOf(name, s.policy.Spec.CompositionRef.Name):
		// Any other revision could delete resources without a preview.
		return nil, fmt.Errorf("cannot find CompositionRevision %q: restore it, or wait until RolloutPolicy %q moves the XR", name, s.policy.Name)
	case current == nil:
		return s.initial(stable)
	case isNewer(stable, current) && (!s.xr.EverComposed() || s.xr.GetDeletionTimestamp() != nil || !matches(s.selector, current)):
		return stable, nil // No rollout would move this XR.
	case !matches(s.selector, current):
		return s.newest, nil
	}
	return current, nil
}

// currentName returns the revision that the XR last used, or a newer one that its user has chosen.
// The status records the former, because kubectl replace and tenants can change the reference.
func (s selection) currentName() string {
	ref, last := s.xr.CompositionRevisionRef(), assignmentOf(s.policy, s.xr).revision
	if move := moveOf(s.policy, s.xr); move != nil && move.Revision == ref {
		return ref // The status write that records the move may have failed.
	}
	// Otherwise a tool that keeps applying the reference would alternate with the rollback.
	withdrawn := s.policy.Status.Returning != "" && isNewer(s.all.Named(ref), s.all.Named(s.policy.Status.StableRevision))
	if last == "" || !withdrawn && isNewer(s.all.Named(ref), s.all.Named(last)) {
		return ref
	}
	return last
}

// initial returns the revision of an XR that has not used the Composition before.
func (s selection) initial(stable *v1.CompositionRevision) (*v1.CompositionRevision, error) {
	switch name := s.policy.Status.StableRevision; {
	case name == "":
		return nil, revision.PendingError(fmt.Sprintf("RolloutPolicy %q has not determined the stable revision yet", s.policy.Name))
	case s.all.Named(name) == nil:
		return nil, revision.PendingError(fmt.Sprintf("cannot find CompositionRevision %q, the stable revision of RolloutPolicy %q: "+
			"restore it, or complete the rollout", name, s.policy.Name))
	}
	return cmp.Or(stable, s.newest), nil
}

func moveOf(p *v1alpha1.RolloutPolicy, x xr.XR) *v1alpha1.RolloutMove {
	uid := x.GetUID()
	if i := slices.IndexFunc(p.Status.Moves, func(m v1alpha1.RolloutMove) bool { return m.UID == uid }); i >= 0 {
		return &p.Status.Moves[i]
	}
	return nil
}

// isOpen reports whether a move leads in the rollout's current direction.
func isOpen(p *v1alpha1.RolloutPolicy, move *v1alpha1.RolloutMove) bool {
	if move.Reason == v1alpha1.ReasonReturned {
		return p.Status.Returning != ""
	}
	return move.Revision == p.Status.TargetRevision && p.Status.Returning == "" && !p.IsAborted()
}

// An assignment is the content of an XR's RevisionAssigned condition.
type assignment struct {
	revision, reason string
	since            time.Time
}

// Assigned returns the RevisionAssigned condition of an XR that uses the revision. Its message is the
// name of the revision, a space and a checksum.
func Assigned(p *v1alpha1.RolloutPolicy, x xr.XR, name string) commonv1.Condition {
	reason := v1alpha1.ReasonNotMoved
	if last := assignmentOf(p, x); last.revision == name {
		reason = last.reason
	} else if move := moveOf(p, x); move != nil && move.Revision == name {
		reason = move.Reason
	}
	return commonv1.True(commonv1.TypeRevisionAssigned, reason).WithMessage(name + " " + checksum(p, x, name, reason))
}

func assignmentOf(p *v1alpha1.RolloutPolicy, x xr.XR) assignment {
	c := conditionOf(x, commonv1.TypeRevisionAssigned)
	name, sum, _ := strings.Cut(c.Message, " ")
	if sum != checksum(p, x, name, c.Reason) {
		c.Reason = v1alpha1.ReasonNotMoved
	}
	return assignment{revision: name, reason: c.Reason, since: c.LastTransitionTime.Time}
}

// checksum keeps an XR from posing as a canary. Some tenants can write the status of their XRs, but
// they cannot read the UID of the cluster-scoped policy.
func checksum(p *v1alpha1.RolloutPolicy, x xr.XR, name, reason string) string {
	sum := sha256.Sum256(fmt.Appendln(nil, p.UID, x.GetUID(), name, reason))
	return fmt.Sprintf("(checksum %x)", sum[:6])
}

func conditionOf(x xr.XR, conditionType string) commonv1.Condition {
	status := commonv1.ConditionedStatus{Conditions: x.Conditions()}
	return status.GetCondition(conditionType)
}
