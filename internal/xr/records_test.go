// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

const (
	firstDeletion  = `{apiVersion: v1, kind: Secret, name: a, uid: a, effect: Destroys, state: Done}`
	storedData     = `{count: 4, resources: [Bucket/a, Bucket/b], orphans: true}`
	storedRevision = `{name: db-2, reason: Canary, leftAt: "2026-01-03T00:00:00.000000Z"}`
	storedRecords  = `
deletions:
- ` + firstDeletion + `
- {apiVersion: v1, kind: Secret, name: b, uid: b, effect: Orphans, state: AwaitsPrune, protected: true, recreated: true,
  startedAt: "2026-01-01T00:00:00.000000Z", dueAt: "2026-01-01T00:00:10.000000Z"}
healthLostAt: "2026-01-02T00:00:00.000000Z"
namespaces: [aaaa, bbbb]
protectedData: ` + storedData + `
revision: ` + storedRevision
)

func recordsIn(t *testing.T, records string) Records {
	t.Helper()
	u := &unstructured.Unstructured{}
	text := "kind: App\nstatus:\n  crosswatch:\n    " + strings.ReplaceAll(records, "\n", "\n    ")
	if err := yaml.Unmarshal([]byte(text), u); err != nil {
		t.Fatal(err)
	}
	return New(u, false).Records()
}

func TestMalformedRecordLeavesTheOthers(t *testing.T) {
	// Each case replaces a text in storedRecords with a malformed one, which must be read like the last.
	for name, tc := range map[string]struct{ text, malformed, readAs string }{
		"HealthLostAt":          {`"2026-01-02T00:00:00.000000Z"`, "yesterday", "null"},
		"Revision":              {storedRevision, "db-2", "null"},
		"TimeOfRevision":        {`"2026-01-03T00:00:00.000000Z"`, `"2026-01-03"`, "null"},
		"Deletions":             {"deletions:", "deletions: 1\nunknown:", "unknown:"},
		"Deletion":              {"- " + firstDeletion, "- 1", ""},
		"ObjectOfDeletion":      {"- " + firstDeletion, "- {apiVersion: v1, kind: Secret, name: [a], uid: a}", ""},
		"DueTime":               {`"2026-01-01T00:00:10.000000Z"`, "soon", "null"},
		"StartTime":             {`"2026-01-01T00:00:00.000000Z"`, "earlier", `"2026-01-01T00:00:10.000000Z"`},
		"Recreated":             {"recreated: true", "recreated: 1", "recreated: false"},
		"ProtectedDeletion":     {"protected: true", "protected: 1", "protected: true"},
		"Namespace":             {"[aaaa, bbbb]", "[1, bbbb]", "[bbbb]"},
		"EachNamespace":         {"[aaaa, bbbb]", "[1, 2]", "null"},
		"Namespaces":            {"[aaaa, bbbb]", "aaaa", "null"},
		"ProtectedData":         {storedData, "4", "{count: 1, resources: []}"},
		"Count":                 {"count: 4", "count: many", "count: 2"},
		"Orphans":               {"orphans: true", "orphans: all", "orphans: false"},
		"MissingOrphans":        {", orphans: true", "", ", orphans: false"},
		"ProtectedResource":     {"Bucket/a", "{}, Bucket/a", "Bucket/a"},
		"ProtectedResources":    {"[Bucket/a, Bucket/b]", "Bucket/a", "[]"},
		"CountAndResources":     {storedData, "{count: 1.5, resources: [1]}", "{count: 1, resources: []}"},
		"MissingCount":          {"count: 4, ", "", "count: 2, "},
		"NegativeCount":         {"count: 4", "count: -4", "count: 2"},
		"EmptyProtectedData":    {storedData, "{}", "{count: 1, resources: []}"},
		"AllRecords":            {storedRecords, "none", "{protectedData: {count: 1, resources: []}}"},
		"NoProtectedDataToKeep": {storedRecords, "{healthLostAt: never, namespaces: []}", "{}"},
	} {
		t.Run(name, func(t *testing.T) {
			if strings.Count(storedRecords, tc.text) != 1 {
				t.Fatalf("the records do not have %q once", tc.text)
			}
			var want Records
			if err := yaml.Unmarshal([]byte(strings.Replace(storedRecords, tc.text, tc.readAs, 1)), &want); err != nil {
				t.Fatal(err)
			}
			got := recordsIn(t, strings.Replace(storedRecords, tc.text, tc.malformed, 1))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("records (-want +got):\n%s", diff)
			}

			// The next status is written from these records.
			status := map[string]any{}
			SetRecords(status, got)
			written := New(&unstructured.Unstructured{Object: map[string]any{"status": status}}, false)
			if diff := cmp.Diff(want, written.Records()); diff != "" {
				t.Errorf("written records (-want +got):\n%s", diff)
			}
		})
	}
}

func TestAbsentRecordsProtectNothing(t *testing.T) {
	for _, records := range []string{"null", "{}", "{protectedData: null}"} {
		if diff := cmp.Diff(Records{}, recordsIn(t, records)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", records, diff)
		}
	}
}

func TestProtectedDataDescribesUnnamedResources(t *testing.T) {
	for want, data := range map[string]ProtectedData{
		"":                    {},
		"Bucket/a":            {Count: 1, Resources: []string{"Bucket/a"}},
		"Bucket/a and 2 more": {Count: 3, Resources: []string{"Bucket/a"}},
		"2 unnamed":           {Count: 2},
	} {
		if got := data.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
