// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// composeThing composes the resource "db" as the named Thing and tracks it.
func (f *fixture) composeThing(t *testing.T, name string) {
	t.Helper()
	f.desires("make", map[string]object{"db": thing(name, object{"size": 1})})
	ref := mustCompose(t, f).Resources[0].Ref
	f.tracked = append(f.tracked, dependency.ResolvedReference{Reference: ref, Resource: things})
}

// replaceXR sets the XR's spec as kubectl replace does, which drops or overwrites its references.
func (f *fixture) replaceXR(spec any) {
	f.Edit(apps, f.bareApp(), "user", func(o object) { o["spec"] = spec })
	f.Writes()
}

func TestReplacedXRWaitsForASyncingWatch(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make")
	f.composeThing(t, "db")
	f.replaceXR(object{})
	f.desires("make", nil)

	f.watches["Thing"] = watchv1alpha1.WatchStarting
	if _, err := f.compose(t); !apierror.IsWatchStarting(err) {
		t.Fatalf("got error %v, want one for a starting watch", err)
	}
	if writes := f.writes(); len(writes) > 0 {
		t.Errorf("got writes %v before the watch synced, want none", writes)
	}

	delete(f.watches, "Thing")
	mustCompose(t, f)
	if f.Get(things, namespace, "db").GetDeletionTimestamp() == nil {
		t.Error("the undesired resource was not deleted")
	}
}

func TestReplacedXRSkipsResourcesThatCannotBeWatched(t *testing.T) {
	for _, state := range []watchv1alpha1.WatchState{watchv1alpha1.WatchForbidden, watchv1alpha1.WatchNotFound} {
		t.Run(string(state), func(t *testing.T) {
			f := newFixture(t, v1.ScopeNamespaced, "make")
			f.composeThing(t, "db")
			f.replaceXR(object{})
			f.desires("make", nil)

			f.watches["Thing"] = state
			mustCompose(t, f)
			if f.Get(things, namespace, "db").GetDeletionTimestamp() != nil {
				t.Error("the resource was deleted")
			}
		})
	}
}

func TestReplacedXRWritesNothingWhileADesiredKindCannotBeWatched(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make")
	login := object{"apiVersion": "v1", "kind": "Secret"}
	f.desires("make", map[string]object{"db": thing("db", object{"size": 1}), "login": login})
	f.tracked = append(f.tracked, dependency.ResolvedReference{Reference: mustCompose(t, f).Resources[0].Ref, Resource: things})
	f.replaceXR(object{})

	f.watches["Secret"] = watchv1alpha1.WatchForbidden
	f.desires("make", map[string]object{"db": thing("db", object{"size": 2}), "login": login})
	if _, err := f.compose(t); err == nil {
		t.Error("got no error for the forbidden kind")
	}
	if writes := f.writes(); len(writes) > 0 {
		t.Errorf("got writes %v, want none", writes)
	}
}

func TestReplacedXRObservesTheSuccessorOfATerminatingResource(t *testing.T) {
	f := newFixture(t, v1.ScopeNamespaced, "make")
	f.composeThing(t, "old")
	oldSpec, old := nested(f.app().Unstructured, "spec"), f.Get(things, namespace, "old")
	f.Remove(things, namespace, "old")
	f.composeThing(t, "new")
	old.SetResourceVersion("")
	f.Edit(things, old, "user", func(o object) { o["metadata"] = old.Object["metadata"] })
	f.terminate(t, things, "old")
	f.replaceXR(oldSpec)

	var observed []string
	desire := f.respond["make"]
	f.respond["make"] = func(req *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
		db := &unstructured.Unstructured{Object: req.GetObserved().GetResources()["db"].GetResource().AsMap()}
		observed = append(observed, db.GetName())
		return desire(req)
	}
	mustCompose(t, f)
	if want := []string{"new"}; !slices.Equal(observed, want) {
		t.Errorf("the function observed %q, want %q", observed, want)
	}
}
