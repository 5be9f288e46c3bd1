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
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// maxAttributions limits the attempts of one preview. Each can take a quarter of the pipeline timeout.
const maxAttributions = 2

// beginDeletions starts the reconcile in the XR's queue, and tells it who changed the spec.
func (s *scope) beginDeletions() {
	s.deletions.queue = s.state.deletions
	var changes deletion.Changes
	if former := s.deletions.queue.RootSpec(); s.deletions.queue.Begin(s.before, s.deletionTrigger()) {
		changes = s.explainSpec(former)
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
func (s *scope) explainSpec(former []byte) deletion.Changes {
	if !s.before.IsComposed() {
		return deletion.Changes{Edit: &deletion.Edit{Root: rollout.ObjectOf(s.before), Before: former}}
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

// attributeOmissions determines which omissions follow a user's edit, and are thus exempt from the holds of
// rollouts and of XRD changes. One reconcile can see an edit together with any other change, so previews
// tell them apart: a tenant who scales down must neither halt a rollout nor release what it omits.
func (s *scope) attributeOmissions(ctx context.Context, facts deletion.Input, sources []rollout.Source) {
	changes := s.changes()
	needsEdit := sync.OnceValue(func() omissionTest { return s.needsEdit(ctx, changes.Edit) })
	needsNoMove := sync.OnceValue(func() omissionTest { return s.needsNoMove(ctx, changes, facts, sources) })
	s.deletions.queue.Attribute(facts.Candidates, func(uid types.UID) bool {
		if changes.Edit == nil || changes.Other || len(sources) == 0 && facts.PendingDefinition == "" {
			return changes.IsOnlyEdit()
		}
		return needsEdit()(uid) && needsNoMove()(uid)
	})
}

// An omissionTest holds for some of the objects that the pipeline omits.
type omissionTest = func(types.UID) bool

// needsEdit holds for the objects that the XR would desire without the edit, and for none if that is unknown.
func (s *scope) needsEdit(ctx context.Context, edit *deletion.Edit) omissionTest {
	omitted, known := previewEdit(ctx, "the former spec", func() (sets.Set[types.UID], bool, error) {
		return s.config.Rollouts.Undo(ctx, rollout.ObjectOf(s.xr), edit)
	})
	return func(uid types.UID) bool { return known && !omitted.Has(uid) }
}

// needsNoMove holds for the objects that the XR would also omit with the revisions before the recent switches
// and the unfinished moves. If that is unknown, only a switch in the XR's own lineage counts against the edit,
// so that a paused or broken source does not keep its consumers from scaling down.
func (s *scope) needsNoMove(ctx context.Context, changes deletion.Changes, facts deletion.Input, sources []rollout.Source) omissionTest {
	former := deletion.Revisions{}
	for _, source := range sources {
		if move := source.Move(); move != nil && move.From != "" {
			former[source.XR] = move.From
		}
	}
	maps.Copy(former, changes.Left)
	// While an XRD change is pending, the edit and the revision may both depend on it.
	if len(former) > 0 && len(former) <= maxForeseen && facts.PendingDefinition == "" {
		outlook, known := previewEdit(ctx, "the former revisions", func() (preview.Outlook, bool, error) {
			return s.config.Rollouts.Foresee(ctx, rollout.ObjectOf(s.xr), former)
		})
		if known && !outlook.Partial {
			return outlook.Omitted.Has
		}
	}
	return func(types.UID) bool { return len(changes.Left) == 0 }
}

// previewEdit repeats a preview whose failure may be transient, and logs the last failure.
func previewEdit[T any](ctx context.Context, with string, run func() (_ T, retry bool, _ error)) (_ T, known bool) {
	for attempt := 1; ; attempt++ {
		result, retry, err := run()
		if err == nil {
			return result, true
		}
		if !retry || attempt == maxAttributions {
			log.FromContext(ctx).Info("Cannot preview an edited XR", "with", with, "error", err.Error())
			return result, false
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
