// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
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
// match that is proven. It returns nil if there is none.
func (all Revisions) StableFor(p *v1alpha1.RolloutPolicy, selector labels.Selector) *v1.CompositionRevision {
	stable := all.Named(p.Status.StableRevision)
	if stable == nil || matches(selector, stable) {
		return stable
	}
	return all.newest(func(r *v1.CompositionRevision) bool {
		return matches(selector, r) && isNewer(stable, r) && r.Spec.Revision < p.Status.ObservedRevision && p.Status.Unproven(r.Name) == nil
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

// Newest returns the revision with the highest number, or nil.
func (all Revisions) Newest() *v1.CompositionRevision {
	return all.newest(func(*v1.CompositionRevision) bool { return true })
}

// ContentOf returns a hash of all that a revision can do to an XR: its spec without the number, and the
// annotations that the operator interprets. It returns "" for nil.
func ContentOf(r *v1.CompositionRevision) string {
	if r == nil {
		return ""
	}
	spec := r.Spec
	interpreted := map[string]string{}
	for key, value := range r.Annotations {
		if strings.HasPrefix(key, v1alpha1.GroupVersion.Group+"/") {
			interpreted[key] = value
		}
	}
	spec.Revision = 0
	return hashOf(spec, interpreted)
}

func (all Revisions) newest(accept func(*v1.CompositionRevision) bool) (found *v1.CompositionRevision) {
	for i := range all {
		if r := &all[i]; isNewer(r, found) && accept(r) {
			found = r
		}
	}
	return found
}

// isNewer reports whether a follows b. nil precedes every revision.
func isNewer(a, b *v1.CompositionRevision) bool {
	if a == nil {
		return false
	}
	return b == nil || revision.CompareAge(*a, *b) > 0
}

func matches(selector labels.Selector, r *v1.CompositionRevision) bool {
	return r != nil && selector.Matches(labels.Set(r.Labels))
}
