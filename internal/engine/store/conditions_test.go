// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestCountConditions(t *testing.T) {
	is := func(conditionType, status any) any { return map[string]any{"type": conditionType, "status": status} }
	var entries []*Entry
	for _, conditions := range []any{
		[]any{is("Synced", "True"), is("Ready", "True"), is("Healthy", "True")},
		[]any{is("Synced", "True"), is("Ready", "True"), is("Healthy", "False")},
		[]any{is("Synced", "False"), is("Ready", "True"), is("Healthy", "False")},
		[]any{is("Synced", "True"), is("Ready", "False"), is("Healthy", "Unknown")},
		[]any{is("Synced", "True"), is("Responsive", "True")},
		// Any kind can be cached, so conditions can have any shape.
		[]any{"Ready", is([]any{}, "True"), is("Ready", map[string]any{})}, "Ready", nil,
	} {
		entry, err := NewEntry(&unstructured.Unstructured{Object: map[string]any{"status": map[string]any{"conditions": conditions}}})
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, entry)
	}
	if got, want := CountConditions(entries), (ConditionCounts{Total: 8, Synced: 4, Ready: 3, Healthy: 1, Unhealthy: 2}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestUnreadySince(t *testing.T) {
	const (
		created = `creationTimestamp: "2027-01-01T01:00:00Z"`
		deleted = created + `, deletionTimestamp: "2027-01-01T03:00:00Z"`
		paused  = `, annotations: {crossplane.io/paused: "true"}`
		lost    = `crosswatch: {healthLostAt: "2027-01-01T02:00:00.000000Z"}`
		ready   = `conditions: [{type: Ready, status: "True"}]`
	)
	entry := func(metadata, status string) *Entry {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal(fmt.Appendf(nil, "{metadata: {%s}, status: {%s}}", metadata, status), &obj.Object); err != nil {
			t.Fatal(err)
		}
		e, err := NewEntry(obj)
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	for name, tc := range map[string]struct {
		entries []*Entry
		hour    int
	}{
		"Ready":         {[]*Entry{entry(created, ready)}, 0},
		"Paused":        {[]*Entry{entry(created+paused, ""), entry(deleted+paused, "")}, 0},
		"NeverReady":    {[]*Entry{entry(created, `conditions: [{type: Ready, status: "False", lastTransitionTime: "2027-01-01T04:00:00Z"}]`)}, 1},
		"NoLongerReady": {[]*Entry{entry(created, lost)}, 2},
		"Deleting":      {[]*Entry{entry(deleted, ready+", "+lost)}, 3},
		"Several":       {[]*Entry{entry(deleted, ""), entry(created, ""), entry(created, ready), entry(created, lost)}, 1},
	} {
		got := CountConditions(tc.entries).UnreadySince
		if got.UTC().Hour() != tc.hour || got.IsZero() != (tc.hour == 0) {
			t.Errorf("%s: got %s, want hour %d", name, got, tc.hour)
		}
	}
}
