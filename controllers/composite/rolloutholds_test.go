// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

// omittingPreviews finds that every revision omits the object "db", and that none orphans it.
type omittingPreviews struct{ ungoverned }

func (omittingPreviews) Foresee(context.Context, v1alpha1.RolloutObject, map[v1alpha1.RolloutObject]string) (preview.Outlook, bool, error) {
	return preview.Outlook{Omitted: sets.New[types.UID]("db")}, false, nil
}

// The policy has skipped revision 2 for each source, and withholds revision 3.
func TestResourcesAreKeptWithTooManySourcesToPreview(t *testing.T) {
	t.Parallel()
	f := newFixture()
	f.reconciler.config.Rollouts = omittingPreviews{}
	f.reader.revisions = append(f.reader.revisions, sample.Revision("apps-small", 2), sample.Revision("apps-small", 3))
	f.reader.revisions[2].Spec.Pipeline[0].Step = "changed"
	policy := &v1alpha1.RolloutPolicy{}
	policy.Spec.CompositionRef.Name = "apps-small"

	for count, want := range map[int]bool{maxForeseen: false, maxForeseen + 1: true} {
		sources := make([]rollout.Source, count)
		for i := range sources {
			sources[i] = rollout.Source{Policy: policy, Member: rollout.Member{Reference: "apps-small-1"}}
			sources[i].XR.Name = strconv.Itoa(i)
		}
		db := xr.HeldResource{ObjectID: xr.ObjectID{UID: "db"}, Effect: xr.EffectDestroys}
		candidates := []deletion.Candidate{{Objects: []deletion.Object{{HeldResource: db, External: "db"}}}}
		s := &scope{Reconciler: f.reconciler, state: &xrState{}}
		s.xr = f.app()
		if err := s.holdForOtherRevisions(t.Context(), sources, candidates, make([]judgment, 1)); err != nil {
			t.Fatal(err)
		}
		protected, withheld := candidates[0].Objects[0].Reason == xr.HoldProtected, candidates[0].Withheld != ""
		if protected != want || withheld != want {
			t.Errorf("with %d sources, protected is %t and withheld is %t, want %t", count, protected, withheld, want)
		}
	}
}
