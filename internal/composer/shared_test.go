// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"maps"
	"slices"
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
)

func TestEqualResourcesShareOneObject(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make")
	var observed []string
	f.respond["make"] = func(req *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		observed = slices.Sorted(maps.Keys(req.GetObserved().GetResources()))
		return desiring(map[string]object{"a": thing("same", object{"size": 1}), "b": thing("same", object{"size": 1}), "c": thing("other", object{"size": 1})})
	}
	for _, want := range [][]string{{"apps", "things", "things"}, nil} {
		out, err := f.compose(t)
		if err != nil || len(out.Resources) != 3 || slices.ContainsFunc(out.Resources, func(r model.Applied) bool { return !r.Ready }) {
			t.Fatalf("got %+v and error %v, want three ready resources", out.Resources, err)
		}
		if got := f.writes(); len(got) != len(want) {
			t.Errorf("got the writes %q, want %q", got, want)
		}
	}
	if !slices.Equal(observed, []string{"a", "b", "c"}) || len(f.app().ResourceRefs()) != 2 {
		t.Errorf("the function observed %q, and the XR references %v", observed, f.app().ResourceRefs())
	}
}

func TestSharedObjectOutlivesChangesOfItsResources(t *testing.T) {
	small, large := object{"size": 1}, object{"size": 2}
	for name, tc := range map[string]struct {
		next map[string]object
		// failed are the resources with an error, and created the other objects that must exist.
		failed, created []string
	}{
		"FirstIsDropped":      {next: map[string]object{"b": thing("same", small)}},
		"SecondIsDropped":     {next: map[string]object{"a": thing("same", small)}},
		"SurvivorIsRenamed":   {next: map[string]object{"b": thing("new", small)}},
		"SurvivorLosesName":   {next: map[string]object{"b": thing("", small)}},
		"SurvivorChangesKind": {next: map[string]object{"b": {"apiVersion": "example.org/v1", "kind": "Widget"}}},
		"FirstMovesAway":      {next: map[string]object{"a": thing("new", large), "b": thing("same", small)}, created: []string{"new"}},
		"SecondMovesAway":     {next: map[string]object{"a": thing("same", small), "b": thing("new", large)}, created: []string{"new"}},
		"TheyDiffer": {
			next:   map[string]object{"a": thing("same", large), "b": thing("same", object{"size": 3}), "c": thing("new", small)},
			failed: []string{"a", "b"}, created: []string{"new"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, v1.ScopeNamespaced, "make")
			f.desires("make", map[string]object{"a": thing("same", small), "b": thing("same", small)})
			if _, err := f.compose(t); err != nil {
				t.Fatal(err)
			}
			original := f.Get(things, namespace, "same")
			f.desires("make", tc.next)
			for range 3 {
				f.writes()
				out, err := f.compose(t)
				var failed []string
				for _, r := range out.Resources {
					if r.Err != nil {
						failed = append(failed, r.Name)
					}
				}
				if !out.Complete || !slices.Equal(failed, tc.failed) || len(out.Deleted) > 0 {
					t.Fatalf("got error %v and deletions %v, want only %q to fail", err, out.Deleted, tc.failed)
				}
			}
			now := f.Get(things, namespace, "same")
			if writes := f.writes(); len(writes) > 0 || now.GetUID() != original.GetUID() || nested(now, "spec", "size") != nested(original, "spec", "size") {
				t.Errorf("got %v and the writes %q at rest, want the original object and none", now, writes)
			}
			if slices.ContainsFunc(tc.created, func(name string) bool { return f.Get(things, namespace, name) == nil }) {
				t.Errorf("%q do not all exist", tc.created)
			}
		})
	}
}

func TestNamespaceDoesNotDistinguishClusterScopedResources(t *testing.T) {
	f := newFixture(t, v1.ScopeCluster, "make")
	f.desires("make", map[string]object{
		"a": {"apiVersion": "example.org/v1", "kind": "Cluster", "metadata": object{"name": "same", "namespace": "odd"}, "spec": object{"size": 1}},
		"b": {"apiVersion": "example.org/v1", "kind": "Cluster", "metadata": object{"name": "same"}},
	})
	_, err := f.compose(t)
	if err == nil || f.Get(clusters, "", "same") != nil {
		t.Fatal("conflicting resources were applied")
	}
	contains(t, err.Error(), `resources "a" and "b" are the same example.org/v1 Cluster "same", but differ`)
}
