// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// maxAttributions limits the attempts of one preview. Each can take a quarter of the pipeline timeout.
const maxAttributions = 2

// beginDeletions starts the reconcile in the XR's queue, and tells it who changed the spec.
func (s *scope) beginDeletions() {
	s.deletions.queue = s.state.deletions
	var changes deletion.Changes
	if s.deletions.queue.Begin(s.before, s.deletionTrigger()) {
		changes = s.explainSpec()
	}
	if changes.IsOnlyEdit() {
		s.state.rollout.recordEdit(s.config.Clock.Now())
	}
	// A new informer can have another schema, which changes the spec without an edit.
	changes.Other = changes.Other || s.state.epoch != s.epoch
	s.deletions.queue.AddChanges(changes)
	s.state.epoch = s.epoch
}

// explainSpec returns where a change to the spec began.
func (s *scope) explainSpec() deletion.Changes {
	if !s.before.IsComposed() {
		return deletion.Changes{Edit: true}
	}
	composed := s.before.Unstructured
	if _, key := s.before.ClaimRef(); key.Name != "" && metav1.GetControllerOfNoCopy(composed) == nil {
		composed = cmp.Or(s.config.Claim(key), composed)
	}
	return s.config.Edits.Take(composed.GetUID())
}

func (s *scope) changes() deletion.Changes {
	return s.deletions.queue.Changes(rollout.ObjectOf(s.xr), s.revision.Name)
}

func (s *scope) passOnEdits(specs map[types.UID]uint64) {
	s.config.Edits.PassOn(s.xr.GetUID(), specs, s.changes())
}

// attributeOmissions determines which omissions follow a user's edit. If the edit coincides with a move, a
// preview tells them apart: a tenant who scales down must neither halt the rollout nor release what it omits.
// Without a preview, the edit counts only if an earlier reconcile has seen each move.
func (s *scope) attributeOmissions(ctx context.Context, facts deletion.Input, sources []rollout.Source) {
	changes := s.changes()
	former, unseen := s.formerRevisions(changes, sources)
	omittedAnyway := sync.OnceValues(func() (sets.Set[types.UID], bool) {
		// While an XRD change is pending, the edit and the revision may both depend on it.
		if len(sources) == 0 || len(former) == 0 || len(former) > maxForeseen || facts.PendingDefinition != "" {
			return nil, false
		}
		return s.omittedWithBoth(ctx, former, unseen)
	})
	s.deletions.queue.Attribute(facts.Candidates, func(uid types.UID) bool {
		if !changes.Edit || changes.Other {
			return false
		}
		omitted, known := omittedAnyway()
		return known && omitted.Has(uid) || !known && len(unseen) == 0
	})
}

// formerRevisions returns the revisions before the recent switches and the unfinished moves. unseen has
// those whose switch no earlier reconcile has seen.
func (s *scope) formerRevisions(changes deletion.Changes, sources []rollout.Source) (all, unseen deletion.Revisions) {
	all, unseen = deletion.Revisions{}, deletion.Revisions{}
	for _, source := range sources {
		if move := source.Move(); move != nil && move.From != "" {
			all[source.XR] = move.From
			if move.ArrivedAt == nil || !s.state.rollout.report.ReconciledAt.After(move.ArrivedAt.Time) {
				unseen[source.XR] = move.From
			}
		}
	}
	maps.Copy(all, changes.Left)
	maps.Copy(unseen, changes.Left)
	return all, unseen
}

// omittedWithBoth also previews the unseen switches alone, because the revision before an older move omits
// everything that this move has added.
func (s *scope) omittedWithBoth(ctx context.Context, all, unseen deletion.Revisions) (_ sets.Set[types.UID], known bool) {
	omitted, known := s.omittedWith(ctx, all)
	if !known || len(unseen) == 0 || len(unseen) == len(all) {
		return omitted, known
	}
	also, known := s.omittedWith(ctx, unseen)
	return omitted.Intersection(also), known
}

// omittedWith returns the objects that the XR would omit with the revisions, and whether that is known.
func (s *scope) omittedWith(ctx context.Context, revisions deletion.Revisions) (_ sets.Set[types.UID], known bool) {
	for attempt := 1; ; attempt++ {
		outlook, retry, err := s.config.Rollouts.Foresee(ctx, rollout.ObjectOf(s.xr), revisions)
		if err == nil {
			return outlook.Omitted, !outlook.Partial
		}
		if !retry || attempt == maxAttributions {
			log.FromContext(ctx).Info("Cannot preview the edit of the XR with the former revisions", "error", err.Error())
			return nil, false
		}
	}
}

// PendingDefinitions implements composer.DeletionGate.
func (p *phases) PendingDefinitions(ctx context.Context) (map[schema.GroupKind]string, error) {
	var all v1.CompositeResourceDefinitionList
	if err := p.deps.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list CompositeResourceDefinitions: %w", err)
	}
	pending := map[schema.GroupKind]string{}
	for i := range all.Items {
		d := &all.Items[i]
		if d.Name == p.definition.Name {
			d = p.definition // The pipeline ran under this version, which a preview may have proposed.
		}
		if d.HasPendingChange() {
			for _, k := range xcrd.KindsOf(d) {
				pending[k.GroupVersionKind().GroupKind()] = d.Name
			}
		}
	}
	return pending, nil
}

// holdForDefinition holds deletions while an XRD has a change that is refused or not yet checked. A
// Composition that expects the change reads fields that no XR has.
func holdForDefinition(facts deletion.Input) {
	for i, c := range facts.Candidates {
		if facts.PendingDefinition != "" && !c.FollowsEdit {
			facts.Candidates[i].Incomplete = cmp.Or(c.Incomplete, pendingCause(facts.PendingDefinition))
		}
	}
}

func pendingCause(xrd string) string {
	return fmt.Sprintf("the latest change to XRD %q has not taken effect. The XRD's Established condition has the cause. "+
		"Before you revert the XRD, revert any Composition that changed with it", xrd)
}
