// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package deletion

import (
	"maps"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

func TestNestedChangeFollowsAnEditOnlyIfNoOtherIsPending(t *testing.T) {
	type run struct {
		spec uint64
		edit bool
	}
	for name, tc := range map[string]struct {
		runs []run
		want bool
	}{
		"edit, then a retry":       {[]run{{1, false}, {2, true}, {2, false}}, true},
		"unknown former spec":      {[]run{{1, true}}, false},
		"edit without effect":      {[]run{{1, false}, {1, true}}, false},
		"edit, then another cause": {[]run{{1, false}, {2, true}, {3, false}}, false},
		"another cause, then edit": {[]run{{1, false}, {2, false}, {3, true}}, false},
	} {
		var edits Edits
		for _, r := range tc.runs {
			edits.PassOn("parent", map[types.UID]uint64{"nested": r.spec}, Changes{Edit: r.edit})
		}
		if got, again := edits.Take("nested").IsOnlyEdit(), edits.Take("nested").IsOnlyEdit(); got != tc.want || again {
			t.Errorf("%s: got %t and then %t, want %t and then false", name, got, again, tc.want)
		}
	}
}

func TestOmissionFollowsAnEditOnlyIfTheFormerRevisionsOmitItToo(t *testing.T) {
	self, parent := v1alpha1.RolloutObject{Kind: "Self"}, v1alpha1.RolloutObject{Kind: "Parent"}
	edit, left := Changes{Edit: true}, func(name string) Changes { return Changes{Left: Revisions{parent: name}} }
	for name, tc := range map[string]struct {
		changes   []Changes
		revision  string
		previewed Revisions
		want      string
	}{
		"edit":                  {[]Changes{edit}, "one", nil, "ab"},
		"switch":                {nil, "two", nil, ""},
		"edit and switch":       {[]Changes{edit}, "two", Revisions{self: "one"}, "a"},
		"switches of a parent":  {[]Changes{left("p1"), edit, left("p2")}, "one", Revisions{parent: "p1"}, "a"},
		"switches of both":      {[]Changes{edit, left("p1")}, "two", Revisions{self: "one", parent: "p1"}, "a"},
		"another cause as well": {[]Changes{edit, {Other: true}}, "two", nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			q, candidates := newFixture().queue, []Candidate{{Objects: make([]Object, 1)}, {Objects: make([]Object, 1)}}
			candidates[0].Objects[0].UID, candidates[1].Objects[0].UID = "a", "b"
			for _, c := range tc.changes {
				q.AddChanges(c)
			}
			var previewed Revisions
			// A later edit changes nothing.
			for _, changes := range []Changes{q.Changes(self, tc.revision), edit} {
				q.Attribute(candidates, changes, func(former Revisions) sets.Set[types.UID] {
					previewed = former
					return sets.New[types.UID]("a")
				})
				var got string
				for _, c := range candidates {
					if c.FollowsEdit {
						got += string(c.Objects[0].UID)
					}
				}
				if got != tc.want || !maps.Equal(previewed, tc.previewed) {
					t.Errorf("%q follow the edit after a preview of %v, want %q and %v", got, previewed, tc.want, tc.previewed)
				}
			}
		})
	}
}
