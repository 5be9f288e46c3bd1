// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
)

// Revisions holds all revisions of one Composition, in any order.
type Revisions []v1.CompositionRevision

// Named returns the revision with the name, or nil.
func (all Revisions) Named(name string) *v1.CompositionRevision {
	for i := range all {
		if all[i].Name == name {
			return &all[i]
		}
	}
	return nil
}

// StableFor returns the stable revision or, if the selector does not match that, the newest earlier
// match whose rollout was not abandoned. It returns nil if there is none.
func (all Revisions) StableFor(p *v1alpha1.RolloutPolicy, selector labels.Selector) *v1.CompositionRevision {
	stable := all.Named(p.Status.StableRevision)
	if stable == nil || matches(selector, stable) {
		return stable
	}
	return all.newest(func(r *v1.CompositionRevision) bool {
		return matches(selector, r) && isNewer(stable, r) && r.Name != p.Status.TargetRevision && !wasAbandoned(p, r.Name)
	})
}

// SelectedBy returns the name of the newest revision that the member's selector matches, or else that of
// the member's own.
func (all Revisions) SelectedBy(m *Member) string {
	if r := all.newest(func(r *v1.CompositionRevision) bool { return matches(m.selector(), r) }); r != nil {
		return r.Name
	}
	return m.Revision
}

func (all Revisions) newest(accept func(*v1.CompositionRevision) bool) (found *v1.CompositionRevision) {
	for i := range all {
		if r := &all[i]; isNewer(r, found) && accept(r) {
			found = r
		}
	}
	return found
}

// lastPhase returns the phase in which the revision's last rollout ended, or "".
func lastPhase(p *v1alpha1.RolloutPolicy, name string) v1alpha1.RolloutPhase {
	for _, record := range slices.Backward(p.Status.History) {
		if record.Revision == name {
			return record.Phase
		}
	}
	return ""
}

// unfinished returns the part of the history that follows the last complete rollout.
func unfinished(history []v1alpha1.RolloutRecord) []v1alpha1.RolloutRecord {
	for i, record := range slices.Backward(history) {
		if record.Phase == v1alpha1.RolloutComplete {
			return history[i+1:]
		}
	}
	return history
}

func wasAbandoned(p *v1alpha1.RolloutPolicy, name string) bool {
	phase := lastPhase(p, name)
	return phase != "" && phase != v1alpha1.RolloutComplete
}

// isNewer reports whether a follows b. nil precedes every revision.
func isNewer(a, b *v1.CompositionRevision) bool {
	return a != nil && (b == nil || revision.CompareAge(*a, *b) > 0)
}

func matches(selector labels.Selector, r *v1.CompositionRevision) bool {
	return r != nil && selector.Matches(labels.Set(r.Labels))
}
