// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"cmp"
	"strings"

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

	// Bytes is the estimated heap usage.
	Bytes int

	// Kinds that are referred to, in no particular order.
	Kinds []KindStats
}

// KindStats counts the references to one kind.
type KindStats struct {
	GVK        schema.GroupVersionKind
	References int
	// Dependents is the number of XRs that reference the kind.
	Dependents int
}

// Stats returns the current counts. It holds the read lock for time proportional to the number of
// kinds.
func (t *Tracker) Stats() Stats {
	kinds := make([]KindStats, 0, t.countKinds())

	t.mu.RLock()
	defer t.mu.RUnlock()
	c := t.index.counts
	return Stats{
		XRs:        t.records.table.size,
		References: c.byRole[composed] + c.byRole[required],
		Composed:   c.byRole[composed],
		Required:   c.byRole[required],
		ByName:     c.byName,
		ByLabels:   c.byLabels,
		Bytes:      t.bytesLocked(),
		Kinds:      append(kinds, t.index.kinds.stats...),
	}
}

func (t *Tracker) countKinds() int {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return len(t.index.kinds.stats)
}

// counts holds the totals over all kinds, updated incrementally.
type counts struct {
	byRole           [roles]int
	byName, byLabels int
}

func (c *counts) add(key entryKey, as role, n int) {
	c.byRole[as] += n
	if key.term.byName() {
		c.byName += n
		return
	}
	c.byLabels += n
}

// CompareGVKs orders kinds by group, version and kind.
func CompareGVKs(a, b schema.GroupVersionKind) int {
	return cmp.Or(
		strings.Compare(a.Group, b.Group),
		strings.Compare(a.Version, b.Version),
		strings.Compare(a.Kind, b.Kind),
	)
}
