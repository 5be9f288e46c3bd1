// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"strconv"
	"testing"
)

// Selectors that share a common pair are spread over their rarer ones, or each
// object with the common pair would be tested against all of them.
func TestSelectorsAreIndexedByRarestLabel(t *testing.T) {
	tracker := NewTracker()
	for i := range 1000 {
		tracker.Require(XR{Name: strconv.Itoa(i)}, Requirement{Reference: Reference{
			GVK:    clusters,
			Labels: map[string]string{"app": "everywhere", "id": strconv.Itoa(i)},
		}})
	}

	pairs := &tracker.index.pairs
	for id := range pairs.table.rows.len {
		if n := pairs.count(pairID(id)); n > 2 {
			t.Errorf("%d selectors are indexed under one pair, want at most 2", n)
		}
	}
	obj := object("", "c", map[string]string{"app": "everywhere", "id": "7"})
	assertEqual(t, "Dependants", []XR{{Name: "7"}}, tracker.Dependants(nil, clusters, obj))
}

func TestRepeatedValuesAreInterned(t *testing.T) {
	const xrs = 100
	tracker := NewTracker()
	for i := range xrs {
		tracker.Track(XR{Namespace: "apps", Name: strconv.Itoa(i)}, []Reference{
			cluster("shared"),
			{GVK: replicas, Namespace: "apps", Name: "shared"},
		}, []Requirement{
			{Step: "one", Name: "some", Reference: Reference{GVK: clusters, Labels: map[string]string{"p": "1", "q": "1"}}},
			{Step: "one", Name: "all", Reference: Reference{GVK: clusters}},
		})
	}
	x := &tracker.index
	assertEqual(t, "names: apps, shared, one, some, all", 5, x.names.table.size)
	assertEqual(t, "labels: p, 1, and the selector", 3, x.labels.table.size)
	assertEqual(t, "kinds", 2, x.kinds.table.size)
	assertEqual(t, "entries", 4, x.entries.table.size)
	assertEqual(t, "pairs", 1, x.pairs.table.size)
	assertEqual(t, "references", 4*xrs, tracker.Stats().References)
}

func TestUnsharedReferenceHasNoSet(t *testing.T) {
	tracker := NewTracker()
	for i := range 100 {
		tracker.Track(XR{Name: strconv.Itoa(i)}, []Reference{cluster(strconv.Itoa(i))}, nil)
	}
	assertEqual(t, "sets", uint32(0), tracker.index.entries.holders.sets.len)
}

// The kind's first selector may be added between the hasSelectors check and the search.
func TestSearchRetriesWithLabels(t *testing.T) {
	tracker := NewTracker()
	tracker.Track(app, []Reference{cluster("c"), {GVK: clusters, Labels: map[string]string{"p": "1"}}}, nil)
	found, more := tracker.dependents(nil, &search{gvk: clusters, name: "c"})
	assertEqual(t, "found", []XR(nil), found)
	assertEqual(t, "more", true, more)
}
