// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Uses collects the references and selectors that keep revisions from being garbage collected. It is
// not safe for concurrent use.
type Uses struct {
	names     sets.Set[string]
	selectors map[string]labels.Selector // by text, because most XRs share a few selectors
}

// NewUses returns Uses that keep the latest revision.
func NewUses() *Uses {
	return &Uses{names: sets.New[string](), selectors: map[string]labels.Selector{"": labels.Everything()}}
}

// AddName keeps the named revision.
func (u *Uses) AddName(name string) { u.names.Insert(name) }

// AddResolved keeps the revision, if any, that resolve returns for each selector added so far.
func (u *Uses) AddResolved(resolve func(labels.Selector) *v1.CompositionRevision) {
	for _, selector := range u.selectors {
		if r := resolve(selector); r != nil {
			u.AddName(r.Name)
		}
	}
}

// addLabels ignores invalid labels. They match no revision, and their text could equal that of
// another tenant's selector.
func (u *Uses) addLabels(match map[string]string) {
	if selector, err := labels.ValidatedSelectorFromSet(match); err == nil {
		u.selectors[selector.String()] = selector
	}
}

// AddXR keeps the revisions that an XR or claim references and selects, regardless of its
// Composition, update policy and state.
func (u *Uses) AddXR(x xr.XR) {
	u.AddName(x.CompositionRevisionRef())
	u.addLabels(x.CompositionRevisionSelector())
}

// AddDefinition keeps the revisions that the XRD's default selector selects.
func (u *Uses) AddDefinition(d *v1.CompositeResourceDefinition) {
	xrdDefault := d.Spec.DefaultCompositionRevisionSelector
	if xrdDefault == nil {
		return
	}
	u.addLabels(xrdDefault.MatchLabels) // XRs get only this part.
	if selector, err := metav1.LabelSelectorAsSelector(xrdDefault); err == nil {
		u.selectors[selector.String()] = selector
	}
}

// Unused returns those of one Composition's revisions that nothing keeps, newest first. A selector
// keeps its matches down to the newest validated one, because Select can return any of them.
func (u *Uses) Unused(revisions []v1.CompositionRevision) []v1.CompositionRevision {
	sorted := slices.SortedFunc(slices.Values(revisions), func(a, b v1.CompositionRevision) int { return CompareAge(b, a) })
	kept := u.names.Clone()
	for _, selector := range u.selectors {
		for _, r := range sorted {
			if !selector.Matches(labels.Set(r.Labels)) {
				continue
			}
			kept.Insert(r.Name)
			if IsValidated(r) {
				break
			}
		}
	}
	return slices.DeleteFunc(sorted, func(r v1.CompositionRevision) bool { return kept.Has(r.Name) })
}

// CompareAge orders revisions from the oldest to the newest.
func CompareAge(a, b v1.CompositionRevision) int {
	return cmp.Or(cmp.Compare(a.Spec.Revision, b.Spec.Revision), cmp.Compare(a.Name, b.Name))
}
