// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package handback

import (
	"slices"
	"strings"
	"testing"
)

func TestRemedyNamesTheSyncedConditionOnlyIfItExists(t *testing.T) {
	t.Parallel()
	const resources = `spec: {crossplane: {resourceRefs: [{apiVersion: v1, kind: ConfigMap, name: a}]}}`
	const failing = `status: {conditions: [{type: Synced, status: "False", reason: ReconcileError}]}`
	for content, want := range map[string]string{
		"spec: {}":                 "its events",
		resources:                  "its events",
		failing:                    "Synced condition",
		resources + ", " + failing: "Synced condition",
	} {
		clients, _ := fakeClients(t, packagedPlatform+"- {apiVersion: example.org/v1, kind: App, metadata: {name: books}, "+content+"}")
		plan, err := Inspect(t.Context(), clients, Options{})
		if err != nil {
			t.Fatal(err)
		}
		hasRemedy := func(f Finding) bool { return f.Check == "NotSynced" && strings.Contains(f.Remedy, want) }
		if !slices.ContainsFunc(plan.Findings, hasRemedy) {
			t.Errorf("%s: got %v, want a remedy that mentions %q", content, plan.Findings, want)
		}
	}
}
