// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestExpectations(t *testing.T) {
	status := func(fields map[string]any) map[string]any { return map[string]any{"status": fields} }
	conditions := func(all ...any) map[string]any { return status(map[string]any{"conditions": all}) }
	is := func(kind, value string) any { return map[string]any{"type": kind, "status": value} }

	cases := map[string]struct {
		reason      string
		expectation expectation
		object      map[string]any
		want        bool
	}{
		"PlacedThere":      {reason: "the replica is on the expected cluster", expectation: placed("a", "b", "east"), object: map[string]any{"spec": map[string]any{"clusterName": "east"}}, want: true},
		"PlacedElsewhere":  {reason: "the replica is on another cluster", expectation: placed("a", "b", "east"), object: map[string]any{"spec": map[string]any{"clusterName": "west"}}},
		"Waiting":          {reason: "an empty cluster name matches an unscheduled replica", expectation: placed("a", "b", ""), object: map[string]any{"spec": map[string]any{}}, want: true},
		"Counted":          {reason: "both counts agree", expectation: replicaCounts("a", "b", 1, 2), object: status(map[string]any{"scheduled": int64(1), "unschedulable": int64(2)}), want: true},
		"CountMismatch":    {reason: "one count differs", expectation: replicaCounts("a", "b", 1, 2), object: status(map[string]any{"scheduled": int64(1), "unschedulable": int64(0)})},
		"NotCountedYet":    {reason: "a missing count does not match zero", expectation: replicaCounts("a", "b", 0, 0), object: status(nil)},
		"Healthy":          {reason: "all conditions are true", expectation: healthy("a", "b"), object: conditions(is("Ready", "True"), is("Synced", "True"), is("Scheduled", "True")), want: true},
		"NotSynced":        {reason: "one condition is false", expectation: healthy("a", "b"), object: conditions(is("Ready", "True"), is("Synced", "False"), is("Scheduled", "True"))},
		"NoConditions":     {reason: "a condition that is missing is not true", expectation: healthy("a", "b"), object: map[string]any{}},
		"Established":      {reason: "the condition is true", expectation: established(definitions, "x"), object: conditions(is("Established", "True")), want: true},
		"Tracking":         {reason: "all XRs are tracked", expectation: tracking("x"), object: status(map[string]any{"composites": map[string]any{"tracked": int64(2)}, "conditions": []any{is("Converged", "True")}}), want: true},
		"PartiallyTracked": {reason: "one XR is missing", expectation: tracking("x"), object: status(map[string]any{"composites": map[string]any{"tracked": int64(1)}, "conditions": []any{is("Converged", "True")}})},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.expectation.matches(&unstructured.Unstructured{Object: tc.object}); got != tc.want {
				t.Errorf("%s\nwhether %s: want %t, got %t", tc.reason, tc.expectation.description, tc.want, got)
			}
		})
	}
}
