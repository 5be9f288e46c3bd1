// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// errPreviewPending defers a reconcile. It omits the cause, which can belong to another tenant.
var errPreviewPending = errors.New("cannot yet preview the XR to tell which omissions follow its edit")

// maxPreviewDelay is how long the previews of an edit are retried. Meanwhile, the XR writes only its provisional hold.
const maxPreviewDelay = 30 * time.Second

// An attribution is an attempt to explain new omissions. It lasts until a decision is recorded, which can take
// several pipeline runs.
type attribution struct {
	since time.Time
	// heldFor names, by object, the Compositions whose rollouts hold the omission, and may complete meanwhile.
	heldFor map[types.UID][]string
}

func (a *attribution) hold(c deletion.Candidate, compositions []string) {
	if len(compositions) == 0 {
		delete(a.heldFor, c.Objects[0].UID)
		return
	}
	if a.heldFor == nil {
		a.heldFor = map[types.UID][]string{}
	}
	a.heldFor[c.Objects[0].UID] = compositions
}

// restore adds the holds to the candidates that do not follow an edit.
func (a *attribution) restore(candidates []deletion.Candidate) {
	for i, c := range candidates {
		if heldFor := a.heldFor[c.Objects[0].UID]; !c.FollowsEdit && len(heldFor) > 0 {
			candidates[i].RolloutOf = strings.Join(sets.List(sets.New(heldFor...).Insert(strings.Fields(c.RolloutOf)...)), " ")
		}
	}
}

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
func (s *scope) attributeOmissions(ctx context.Context, facts deletion.Input, sources []rollout.Source) error {
	a := &s.state.rollout.attribution
	if a.since = cmp.Or(a.since, s.config.Clock.Now()); facts.Teardown {
		a.heldFor = nil
	}
	err := s.deletions.queue.Attribute(facts.Candidates, func() (func(types.UID) bool, error) {
		changes := s.changes()
		if changes.Edit == nil || changes.Other || len(sources)+len(a.heldFor) == 0 && facts.PendingDefinition == "" {
			return func(types.UID) bool { return changes.IsOnlyEdit() }, nil
		}
		kept, retry, err := s.config.Rollouts.Undo(ctx, rollout.ObjectOf(s.xr), changes.Edit)
		if err != nil {
			return func(types.UID) bool { return false }, s.previewFailed(ctx, err, retry)
		}
		needsNoMove, err := s.needsNoMove(ctx, changes, facts, sources)
		return func(uid types.UID) bool { return kept.Has(uid) && needsNoMove(uid) }, err
	})
	if err == nil {
		a.since = time.Time{}
		a.restore(facts.Candidates)
		return nil
	}
	for _, c := range facts.Candidates {
		a.hold(c, rollout.Judge(rollout.Omission{HeldFor: a.heldFor[c.Objects[0].UID]}, sources, nil).HeldFor)
	}
	facts.Candidates = slices.Clone(facts.Candidates)
	a.restore(facts.Candidates)
	if hold := deletion.Decide(facts).Hold; hold != nil {
		facts.Next.Resources = hold.Resources // under a new ID, which no confirmation covers
		s.deletions.provisional = &facts.Next
	}
	return err
}

// storeProvisionalHold lists the unexplained omissions in the XR's status, so that they stay held if the
// operator restarts after their rollouts have completed. The next decision replaces the hold.
func (s *scope) storeProvisionalHold(ctx context.Context) error {
	hold, stored := s.deletions.provisional, cmp.Or(s.xr.OwnHold(), &xr.Hold{})
	if hold == nil || !slices.ContainsFunc(hold.Resources, func(r xr.HeldResource) bool { return r.RolloutOf != stored.Resource(r.UID).RolloutOf }) {
		return nil
	}
	// A resource that is desired again has not been applied yet, so a nested XR must not resume it.
	hold.Resources = slices.Concat(hold.Resources, slices.DeleteFunc(stored.Resources, func(r xr.HeldResource) bool { return hold.Lists(r.UID) }))
	status, nested := map[string]any{}, slices.DeleteFunc(s.xr.Holds(), func(h xr.Hold) bool { return h.XR.UID == hold.XR.UID })
	xr.SetHolds(status, append([]xr.Hold{*hold}, nested...))
	return s.patchStatus(ctx, status)
}

// needsNoMove returns a test for the omissions that the edit causes by itself, rather than in combination
// with a move. Without a preview, the edit counts only if an earlier reconcile has seen each move.
func (s *scope) needsNoMove(ctx context.Context, changes deletion.Changes, facts deletion.Input, sources []rollout.Source) (func(types.UID) bool, error) {
	former, unseen := s.formerRevisions(changes, sources)
	unknown := func(types.UID) bool { return len(unseen) == 0 }
	// While an XRD change is pending, the edit and the revision may both depend on it.
	if len(former) == 0 || len(former) > maxForeseen || facts.PendingDefinition != "" {
		return unknown, nil
	}
	omitted, err := s.omittedWith(ctx, former)
	if omitted != nil && len(unseen) > 0 && len(unseen) < len(former) {
		// The revision before an older move omits everything that this move has added.
		all := omitted
		if omitted, err = s.omittedWith(ctx, unseen); omitted != nil {
			omitted = omitted.Intersection(all)
		}
	}
	if omitted == nil {
		return unknown, err
	}
	return omitted.Has, nil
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

// omittedWith returns the objects that the XR would omit with the revisions, or nil if that is unknown.
func (s *scope) omittedWith(ctx context.Context, revisions deletion.Revisions) (sets.Set[types.UID], error) {
	outlook, retry, err := s.config.Rollouts.Foresee(ctx, rollout.ObjectOf(s.xr), revisions)
	if err != nil {
		return nil, s.previewFailed(ctx, err, retry)
	}
	if outlook.Partial {
		return nil, nil //nolint:nilnil // An unknown result is no error.
	}
	return outlook.Omitted, nil
}

// previewFailed returns errPreviewPending if the failure may be transient, until maxPreviewDelay has passed.
func (s *scope) previewFailed(ctx context.Context, err error, retry bool) error {
	log.FromContext(ctx).Info("Cannot preview which omissions follow the edit of the XR", "error", err.Error())
	if retry && s.config.Clock.Since(s.state.rollout.attribution.since) < maxPreviewDelay {
		return errPreviewPending
	}
	return nil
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
