// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

// formerPreviews finds that the object "a" is omitted, and records the revisions.
type formerPreviews struct {
	ungoverned

	// addedBy is the XR without whose move "b" is omitted too.
	addedBy   v1alpha1.RolloutObject
	partial   bool
	err       error
	previewed deletion.Revisions

	// withoutEdit is an object that the former spec omits too.
	withoutEdit types.UID
	undoErr     error
	retry       bool
}

func (p *formerPreviews) Undo(context.Context, v1alpha1.RolloutObject, *deletion.Edit) (sets.Set[types.UID], bool, error) {
	return sets.New[types.UID]("a", "b").Delete(p.withoutEdit), p.retry, p.undoErr
}

func (p *formerPreviews) Foresee(_ context.Context, _ v1alpha1.RolloutObject, revisions deletion.Revisions) (preview.Outlook, bool, error) {
	p.previewed = revisions
	omitted := sets.New[types.UID]("a")
	if revisions[p.addedBy] != "" {
		omitted.Insert("b")
	}
	return preview.Outlook{Omitted: omitted, Partial: p.partial}, false, p.err
}

func TestOmissionFollowsAnEditOnlyIfNoMoveCausedIt(t *testing.T) {
	t.Parallel()
	self, parent, source := rollout.ObjectOf(newFixture().app()), v1alpha1.RolloutObject{Kind: "Parent"}, v1alpha1.RolloutObject{Kind: "Source"}
	edit, failure := deletion.Changes{Edit: &deletion.Edit{}}, errors.New("fatal")
	left := func(name string) deletion.Changes { return deletion.Changes{Left: deletion.Revisions{parent: name}} }
	reconciled := time.Now()
	arrived := func(offset time.Duration) []v1alpha1.RolloutMove {
		return []v1alpha1.RolloutMove{{From: "s1", ArrivedAt: new(metav1.NewMicroTime(reconciled.Add(offset)))}}
	}
	type changes = []deletion.Changes
	for name, tc := range map[string]struct {
		changes   changes
		switched  bool
		moves     []v1alpha1.RolloutMove // of the source
		previews  formerPreviews
		previewed deletion.Revisions
		want      string
	}{
		"edit":                    {changes: changes{edit}, want: "ab"},
		"edit and a late output":  {changes: changes{edit}, previews: formerPreviews{withoutEdit: "b"}, want: "a"},
		"edit without preview":    {changes: changes{edit}, previews: formerPreviews{undoErr: failure}},
		"old move that added it":  {changes: changes{edit}, moves: arrived(-time.Hour), previews: formerPreviews{addedBy: source, withoutEdit: "b"}, previewed: deletion.Revisions{source: "s1"}, want: "a"},
		"old move of a broken XR": {changes: changes{edit}, moves: arrived(-time.Hour), previews: formerPreviews{err: failure, withoutEdit: "b"}, previewed: deletion.Revisions{source: "s1"}, want: "a"},
		"switch":                  {switched: true},
		"edit and another cause":  {changes: changes{edit, {Other: true}}, switched: true},
		"edit and switch":         {changes: changes{edit}, switched: true, previewed: deletion.Revisions{self: "apps-small-1"}, want: "a"},
		"switch without preview":  {changes: changes{edit}, switched: true, previews: formerPreviews{err: failure}, previewed: deletion.Revisions{self: "apps-small-1"}},
		"switches of a parent":    {changes: changes{left("p1"), edit, left("p2")}, previewed: deletion.Revisions{parent: "p1"}, want: "a"},
		"paused parent":           {changes: changes{edit, left("p1")}, previews: formerPreviews{partial: true}, previewed: deletion.Revisions{parent: "p1"}},
		"old move":                {changes: changes{edit}, moves: arrived(-time.Hour), previewed: deletion.Revisions{source: "s1"}, want: "a"},
		"old move of a paused XR": {changes: changes{edit}, moves: arrived(-time.Hour), previews: formerPreviews{partial: true}, previewed: deletion.Revisions{source: "s1"}, want: "ab"},
		"old move and switch":     {changes: changes{edit}, switched: true, moves: arrived(-time.Hour), previews: formerPreviews{addedBy: source}, previewed: deletion.Revisions{self: "apps-small-1"}, want: "a"},
		"new move of a broken XR": {changes: changes{edit}, moves: arrived(time.Second), previews: formerPreviews{err: failure}, previewed: deletion.Revisions{source: "s1"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture()
			f.reconciler.config.Rollouts = &tc.previews
			s := &scope{Reconciler: f.reconciler, state: &xrState{}}
			s.xr, s.revision, s.state.rollout.report.ReconciledAt = f.app(), new(sample.Revision("apps-small", 1)), reconciled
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
				if err := s.attributeOmissions(t.Context(), facts, []rollout.Source{{Policy: policy, XR: source}}); err != nil {
					t.Fatal(err)
				}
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

func TestTransientPreviewFailureDefersTheAttributionForAWhile(t *testing.T) {
	t.Parallel()
	for _, recovers := range []bool{true, false} {
		f, previews := newFixture(), &formerPreviews{undoErr: errors.New("unavailable"), retry: true}
		f.reconciler.config.Rollouts = previews
		s := &scope{Reconciler: f.reconciler, state: &xrState{}}
		s.xr, s.revision = f.app(), new(sample.Revision("apps-small", 1))
		s.deletions.queue = deletion.NewQueue(s.xr, &deletion.Counter{}, f.reconciler.config.Clock)
		s.deletions.queue.AddChanges(deletion.Changes{Edit: &deletion.Edit{}})
		facts := deletion.Input{Candidates: []deletion.Candidate{{Objects: make([]deletion.Object, 1)}}}
		c := &facts.Candidates[0]
		c.Objects[0].UID = "a"
		policy := &v1alpha1.RolloutPolicy{}
		policy.Spec.CompositionRef.Name, policy.Status.Moves = "network", []v1alpha1.RolloutMove{{}}

		if err := s.attributeOmissions(t.Context(), facts, []rollout.Source{{Policy: policy}}); !s.shouldDeferStatus(err) {
			t.Fatalf("got the error %v, want one that defers the reconcile", err)
		}
		heldFor := ""
		if recovers {
			previews.undoErr = nil
		} else {
			s.state.rollout.attribution.since, heldFor = s.config.Clock.Now().Add(-maxPreviewDelay), "network"
		}
		// The rollout has completed, and its policy is gone.
		if err := s.attributeOmissions(t.Context(), facts, nil); err != nil || c.FollowsEdit != recovers || c.RolloutOf != heldFor {
			t.Errorf("got the error %v, FollowsEdit=%t and a hold for %q, want no error, %t and %q", err, c.FollowsEdit, c.RolloutOf, recovers, heldFor)
		}
	}
}

func TestProvisionalHoldIsStoredOnceAndDropsNothing(t *testing.T) {
	t.Parallel()
	f := newFixture()
	resource := func(uid types.UID, rolloutOf string) []xr.HeldResource {
		return []xr.HeldResource{{ObjectID: xr.ObjectID{UID: uid}, RolloutOf: rolloutOf}}
	}
	self, nested := xr.IDOf(f.app().Unstructured), xr.Hold{ID: "nested", XR: xr.ObjectID{UID: "nested"}, Resources: resource("inner", "")}
	f.EditStatus(apps, emptyXR(), "operator", func(o object) {
		status := object{}
		xr.SetHolds(status, []xr.Hold{{ID: "confirmed", XR: self, Resources: resource("twin", "")}, nested})
		o["status"] = status
	})

	for _, id := range []string{"first", "retry"} {
		handle := f.Begin(key)
		s := &scope{Reconciler: f.reconciler, phases: newPhases(f.reconciler.config.phaseDeps(), handle, f.app().Unstructured, apps), handle: handle}
		s.deletions.provisional = &xr.Hold{ID: id, XR: self, Resources: resource("data", "network")}
		if err := s.storeProvisionalHold(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	want := []xr.Hold{{ID: "first", XR: self, Resources: append(resource("data", "network"), resource("twin", "")...)}, nested}
	if got := f.app().Holds(); !reflect.DeepEqual(got, want) {
		t.Errorf("got the holds %+v, want %+v", got, want)
	}
}
