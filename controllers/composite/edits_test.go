// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

// formerPreviews finds that the former revisions omit the object "a", and records them.
type formerPreviews struct {
	ungoverned

	partial   bool
	err       error
	previewed deletion.Revisions
	// withoutEdit is an object that the former spec omits too.
	withoutEdit types.UID
	undoErr     error
}

func (p *formerPreviews) Foresee(_ context.Context, _ v1alpha1.RolloutObject, revisions deletion.Revisions) (preview.Outlook, bool, error) {
	p.previewed = revisions
	return preview.Outlook{Omitted: sets.New[types.UID]("a"), Partial: p.partial}, false, p.err
}

func (p *formerPreviews) Undo(context.Context, v1alpha1.RolloutObject, *deletion.Edit) (sets.Set[types.UID], bool, error) {
	return sets.New(p.withoutEdit), false, p.undoErr
}

func TestOmissionFollowsAnEditOnlyIfNoMoveCausedIt(t *testing.T) {
	t.Parallel()
	self, parent, source := rollout.ObjectOf(newFixture().app()), v1alpha1.RolloutObject{Kind: "Parent"}, v1alpha1.RolloutObject{Kind: "Source"}
	edit, failure := deletion.Changes{Edit: &deletion.Edit{}}, errors.New("fatal")
	left := func(name string) deletion.Changes { return deletion.Changes{Left: deletion.Revisions{parent: name}} }
	moving := []v1alpha1.RolloutMove{{From: "s1"}}
	type changes = []deletion.Changes
	for name, tc := range map[string]struct {
		changes   changes
		switched  bool
		moves     []v1alpha1.RolloutMove // of the source
		previews  formerPreviews
		previewed deletion.Revisions
		want      string
	}{
		"edit":                   {changes: changes{edit}, want: "ab"},
		"edit and a late output": {changes: changes{edit}, previews: formerPreviews{withoutEdit: "b"}, want: "a"},
		"edit without preview":   {changes: changes{edit}, previews: formerPreviews{undoErr: failure}},
		"switch":                 {switched: true},
		"edit and another cause": {changes: changes{edit, {Other: true}}, switched: true},
		"edit and switch":        {changes: changes{edit}, switched: true, previewed: deletion.Revisions{self: "apps-small-1"}, want: "a"},
		"switch without preview": {changes: changes{edit}, switched: true, previews: formerPreviews{err: failure}, previewed: deletion.Revisions{self: "apps-small-1"}},
		"switches of a parent":   {changes: changes{left("p1"), edit, left("p2")}, previewed: deletion.Revisions{parent: "p1"}, want: "a"},
		"paused parent":          {changes: changes{edit, left("p1")}, previews: formerPreviews{partial: true}, previewed: deletion.Revisions{parent: "p1"}},
		"move":                   {changes: changes{edit}, moves: moving, previewed: deletion.Revisions{source: "s1"}, want: "a"},
		"move that added it":     {changes: changes{edit}, moves: moving, previews: formerPreviews{withoutEdit: "a"}, previewed: deletion.Revisions{source: "s1"}},
		"move of a paused XR":    {changes: changes{edit}, moves: moving, previews: formerPreviews{partial: true}, previewed: deletion.Revisions{source: "s1"}, want: "ab"},
		"move of a broken XR":    {changes: changes{edit}, moves: moving, previews: formerPreviews{err: failure, withoutEdit: "b"}, previewed: deletion.Revisions{source: "s1"}, want: "a"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture()
			f.reconciler.config.Rollouts = &tc.previews
			s := &scope{Reconciler: f.reconciler, state: &xrState{}}
			s.xr, s.revision = f.app(), new(sample.Revision("apps-small", 1))
			s.deletions.queue = deletion.NewQueue(s.xr, &deletion.Counter{}, f.reconciler.config.Clock)
			s.deletions.queue.Update(nil, s.revision.Name)
			if tc.switched {
				s.revision = new(sample.Revision("apps-small", 2))
			}
			policy := &v1alpha1.RolloutPolicy{}
			policy.Status.Moves = tc.moves
			facts := deletion.Input{Candidates: []deletion.Candidate{{Objects: make([]deletion.Object, 1)}, {Objects: make([]deletion.Object, 1)}}}
			facts.Candidates[0].Objects[0].UID, facts.Candidates[1].Objects[0].UID = "a", "b"

			// A later edit changes nothing.
			for _, run := range []changes{tc.changes, {edit}} {
				for _, c := range run {
					s.deletions.queue.AddChanges(c)
				}
				s.attributeOmissions(t.Context(), facts, []rollout.Source{{Policy: policy, XR: source}})
				s.deletions.queue.Update(nil, s.revision.Name)
				var got []string
				for _, c := range facts.Candidates {
					if c.FollowsEdit {
						got = append(got, string(c.Objects[0].UID))
					}
				}
				if strings.Join(got, "") != tc.want || !maps.Equal(tc.previews.previewed, tc.previewed) {
					t.Errorf("%q follow the edit after a preview of %v, want %q and %v", got, tc.previews.previewed, tc.want, tc.previewed)
				}
			}
		})
	}
}
