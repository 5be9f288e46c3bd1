// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
)

// plan describes a revision to create or update with the given number. The zero value is a no-op.
type plan struct {
	create bool
	update *v1.CompositionRevision
	number int64
}

func (p plan) isNoop() bool { return !p.create && p.update == nil }

// planFor returns the change that makes the revision with the given hash exist and have the highest
// number. If that revision is orphaned, for example after a restore, the plan adopts it.
func planFor(c *v1.Composition, hash string, revisions []v1.CompositionRevision) plan {
	var highest int64
	var current *v1.CompositionRevision
	for i := range revisions {
		highest = max(highest, revisions[i].Spec.Revision)
		if revisions[i].Labels[v1.LabelCompositionHash] == revision.HashLabel(hash) && isOwnedOrOrphaned(c, &revisions[i]) {
			current = newer(current, &revisions[i])
		}
	}
	switch {
	case current == nil:
		return plan{create: true, number: highest + 1}
	case !isNewest(current, revisions):
		return plan{update: current, number: highest + 1}
	case metav1.GetControllerOf(current) == nil:
		return plan{update: current, number: highest}
	}
	return plan{}
}

// isNewest reports whether no other revision has the same or a higher number. Numbers can collide
// when a Composition is restored before its revisions.
func isNewest(revision *v1.CompositionRevision, all []v1.CompositionRevision) bool {
	return !slices.ContainsFunc(all, func(other v1.CompositionRevision) bool {
		return other.Name != revision.Name && other.Spec.Revision >= revision.Spec.Revision
	})
}

func isOrphan(revision v1.CompositionRevision) bool {
	return metav1.GetControllerOfNoCopy(&revision) == nil
}

func isOwnedOrOrphaned(c *v1.Composition, revision *v1.CompositionRevision) bool {
	owner := metav1.GetControllerOf(revision)
	return owner == nil || owner.UID == c.UID
}

func newer(a, b *v1.CompositionRevision) *v1.CompositionRevision {
	if a != nil && a.Spec.Revision >= b.Spec.Revision {
		return a
	}
	return b
}
