// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Stats summarizes a Tracker, including reconciles in progress. A reference counts once per XR and
// role (composed or required). References equals Composed + Required, ByName + ByLabels, and the
// sum over Kinds.
type Stats struct {
	// XRs that have a record.
	XRs int

	References int
	Composed   int
	Required   int
	ByName     int
	// ByLabels includes the references that match everything of a kind.
	ByLabels int

	// Kinds that are referred to, sorted by CompareGVKs.
	Kinds []KindStats
}

// KindStats counts the references to one kind.
type KindStats struct {
	GVK        schema.GroupVersionKind
	References int
	// Dependents is the number of XRs that reference the kind.
	Dependents int
}

// Stats returns the current counts. Its cost depends only on the number of kinds.
func (t *Tracker) Stats() Stats {
	t.mu.RLock()
	defer t.mu.RUnlock()

	s := Stats{XRs: len(t.records)}
	for gvk, kind := range t.index {
		references := kind.linksByRole[composed] + kind.linksByRole[required]
		s.References += references
		s.Composed += kind.linksByRole[composed]
		s.Required += kind.linksByRole[required]
		s.ByName += references - kind.selectorLinks
		s.ByLabels += kind.selectorLinks
		s.Kinds = append(s.Kinds, KindStats{GVK: gvk, References: references, Dependents: len(kind.linksByRecord)})
	}
	slices.SortFunc(s.Kinds, func(a, b KindStats) int { return CompareGVKs(a.GVK, b.GVK) })
	return s
}
