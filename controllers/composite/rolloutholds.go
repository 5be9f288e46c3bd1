// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// maxForeseen limits the XRs and revisions that one reconcile previews before a deletion. Beyond
// it, the reconciler keeps the resources.
const maxForeseen = 20

// Rollouts is the part of the RolloutPolicy controller that the reconciler uses.
type Rollouts interface {
	Sources(ctx context.Context, x xr.XR, policies []v1alpha1.RolloutPolicy) ([]rollout.Source, error)
	Foresee(ctx context.Context, x v1alpha1.RolloutObject, revisions map[v1alpha1.RolloutObject]string) (_ preview.Outlook, retry bool, _ error)
	Undo(ctx context.Context, x v1alpha1.RolloutObject, edit *deletion.Edit) (kept sets.Set[types.UID], retry bool, _ error)
	Publish(xr types.UID, report *rollout.Report)
	Forget(xr types.UID)
}

// A judgment adds the Composition whose withheld revision keeps the resource, or "".
type judgment struct {
	rollout.Judgment

	withheldBy string
}

// mayHaveGovernedAncestor is true if the XR must read its ancestors, which another shard may reconcile.
func (s *scope) mayHaveGovernedAncestor(ctx context.Context) bool {
	if !s.xr.IsComposed() {
		return false
	}
	policies, err := listPolicies(ctx, s.config.Client)
	return err != nil || len(policies) > 0
}

// sourcesOf returns all RolloutPolicies, and the governed XRs that can have caused the omissions.
func (s *scope) sourcesOf(ctx context.Context, facts deletion.Input) (policies []v1alpha1.RolloutPolicy, sources []rollout.Source, err error) {
	if len(facts.Candidates) == 0 || facts.Teardown {
		return nil, nil, nil
	}
	if policies, err = listPolicies(ctx, s.config.Client); len(policies) > 0 {
		sources, err = s.config.Rollouts.Sources(ctx, s.xr, policies)
	}
	return policies, sources, err
}

// holdForRollouts adds the facts about rollouts to the candidates, and returns a judgment for each.
func (s *scope) holdForRollouts(ctx context.Context, undesired []*render.Observation, facts deletion.Input,
	policies []v1alpha1.RolloutPolicy, sources []rollout.Source,
) ([]judgment, error) {
	judgments := make([]judgment, len(undesired))
	if len(undesired) == 0 || facts.Teardown {
		s.state.rollout.outlooks = nil
		return judgments, nil
	}
	for i := range facts.Candidates {
		c := &facts.Candidates[i]
		judgments[i].Judgment = rollout.Judge(omissionOf(undesired[i], c, facts.Previous), sources, policies)
		c.RolloutOf = strings.Join(judgments[i].HeldFor, " ")
		s.state.rollout.attribution.hold(*c, judgments[i].HeldFor)
	}
	s.deletions.policies = slices.DeleteFunc(slices.Clone(policies), func(p v1alpha1.RolloutPolicy) bool {
		return !slices.ContainsFunc(sources, func(source rollout.Source) bool { return source.Policy.UID == p.UID })
	})
	if err := s.holdForOtherRevisions(ctx, sources, facts.Candidates, judgments); err != nil {
		return nil, err
	}
	s.restartReleased(facts)
	return judgments, nil
}

// restartReleased gives a resource a new grace period when a rollout releases it. After a switch of
// revisions, the pipelines can take several reconciles to desire it again.
func (s *scope) restartReleased(facts deletion.Input) {
	if slices.ContainsFunc(facts.Candidates, func(c deletion.Candidate) bool {
		return c.RolloutCause() == "" && c.Unknown == "" && facts.Previous.Resource(c.Objects[0].UID).Reason == xr.HoldRollout
	}) {
		s.deletions.queue.Interrupt()
	}
}

func omissionOf(undesired *render.Observation, c *deletion.Candidate, hold *xr.Hold) rollout.Omission {
	o := rollout.Omission{Created: undesired.Object.GetCreationTimestamp().Time, FollowsEdit: c.FollowsEdit, HeldFor: strings.Fields(c.RolloutOf)}
	for i, object := range c.Objects {
		if i == 0 || object.ResourceName != "" {
			o.Names = append(o.Names, object.ResourceName)
		}
		o.NeededPrune = o.NeededPrune || hold.Resource(object.UID).NeedsPrune()
	}
	o.HeldSince, _ = time.Parse(time.RFC3339Nano, hold.Resource(undesired.Object.GetUID()).Since) // zero if it is not listed
	return o
}

// holdForOtherRevisions keeps what the same release would keep without any policy.
func (s *scope) holdForOtherRevisions(ctx context.Context, sources []rollout.Source, candidates []deletion.Candidate, judgments []judgment) error {
	s.expireOutlooks()
	withheld := map[v1alpha1.RolloutObject]string{}
	var skipped []skippedRevision
	for _, source := range sources {
		revisions, err := revisionsOf(ctx, s.config.Client, source.Policy.Spec.CompositionRef.Name)
		if err != nil {
			return err
		}
		withheld[source.XR] = source.Withheld(revisions)
		for _, name := range source.Skipped(revisions) {
			skipped = append(skipped, skippedRevision{source: source.XR, name: name})
		}
	}
	s.protectOrphaned(ctx, skipped, candidates)
	for i := range candidates {
		c, j, revisions := &candidates[i], &judgments[i], map[v1alpha1.RolloutObject]string{}
		for _, source := range sources {
			// An edit reaches the pipeline only through the XRs above.
			name := source.Policy.Spec.CompositionRef.Name
			if withheld[source.XR] != "" && !slices.Contains(j.Aborted, name) && (source.InLineage || !c.FollowsEdit) {
				revisions[source.XR], j.withheldBy = withheld[source.XR], max(j.withheldBy, name)
			}
		}
		if len(revisions) > 0 {
			j.withhold(c, s.foresee(ctx, revisions, len(candidates)))
		}
	}
	return nil
}

// withhold applies a preview of the withheld revisions. The causes name no other XR and quote no error,
// because both can belong to another tenant.
func (j *judgment) withhold(c *deletion.Candidate, o outlook) {
	switch {
	case o.failed:
		c.Withheld = fmt.Sprintf("a RolloutPolicy withholds a newer revision of Composition %q, which may desire them and cannot be previewed", j.withheldBy)
	case o.Omitted.Has(c.Objects[0].UID):
		j.withheldBy = ""
	default:
		c.Withheld = fmt.Sprintf("a RolloutPolicy withholds a newer revision of Composition %q, with which they are desired", j.withheldBy)
		// The hold must not end because the revision vanishes, or the XR that waits for it is paused or pinned.
		c.RolloutOf = strings.Join(sets.List(sets.New(j.HeldFor...).Insert(j.withheldBy)), " ")
	}
}

type skippedRevision struct {
	source v1alpha1.RolloutObject
	name   string
}

// protectOrphaned protects the managed resources that a skipped revision may have set to orphan. A later
// release can remove an input that it needs, so a failure of its preview proves nothing.
func (s *scope) protectOrphaned(ctx context.Context, skipped []skippedRevision, candidates []deletion.Candidate) {
	for i, c := range candidates {
		for j, object := range c.Objects {
			if object.External == "" || object.Effect != xr.EffectDestroys {
				continue
			}
			if len(skipped) > maxForeseen {
				c.Objects[j].Reason = xr.HoldProtected
				continue
			}
			for _, revision := range skipped {
				switch o := s.foresee(ctx, map[v1alpha1.RolloutObject]string{revision.source: revision.name}, len(candidates)); {
				case o.Orphaning.Has(object.UID), o.failed && !o.retry && !c.FollowsEdit:
					c.Objects[j].Reason = xr.HoldProtected
				case o.retry:
					candidates[i].Withheld = fmt.Sprintf("a RolloutPolicy skipped revision %q, which may orphan them and cannot be previewed", revision.name)
				}
			}
		}
	}
}

type outlook struct {
	preview.Outlook

	failed, retry bool
}

// expireOutlooks keeps previews only for the reconciles of an XR at rest. The run that confirms a deletion
// never reuses one.
func (s *scope) expireOutlooks() {
	atRest := s.trigger == nil && !s.bypassCache && s.deletions.checked == nil
	maps.DeleteFunc(s.state.rollout.outlooks, func(_ string, o outlook) bool { return !atRest || o.retry })
}

// foresee previews the XR once for each set of revisions and number of undesired resources.
func (s *scope) foresee(ctx context.Context, revisions map[v1alpha1.RolloutObject]string, undesired int) outlook {
	if len(revisions) > maxForeseen {
		return outlook{failed: true}
	}
	state, key := &s.state.rollout, fmt.Sprint(revisions, undesired)
	o, known := state.outlooks[key]
	if !known {
		var err error
		if o.Outlook, o.retry, err = s.config.Rollouts.Foresee(ctx, rollout.ObjectOf(s.xr), revisions); err != nil {
			o.failed = true
			log.FromContext(ctx).Info("Cannot preview the revisions that a RolloutPolicy keeps from the XR", "error", err.Error())
		}
		if state.outlooks == nil {
			state.outlooks = map[string]outlook{}
		}
		state.outlooks[key] = o
	}
	if o.retry {
		s.retryIn(unknownRetryDelay)
	}
	return o
}

// checkRolloutCache returns an error unless the decision used the current approvals. It does not compare
// resource versions, because the status of a policy can change several times per second.
func (s *scope) checkRolloutCache(ctx context.Context) error {
	for _, cached := range s.deletions.policies {
		live := &v1alpha1.RolloutPolicy{}
		if err := s.config.APIReader.Get(ctx, types.NamespacedName{Name: cached.Name}, live); err != nil {
			return fmt.Errorf("the watch of kind %q %w: %w", rolloutPolicyKind.Kind, store.ErrBehind, apierror.Stable(err))
		}
		if live.Generation != cached.Generation || live.Status.ID != cached.Status.ID {
			return fmt.Errorf("the watch of kind %q %w", rolloutPolicyKind.Kind, store.ErrBehind)
		}
	}
	return nil
}

// recordUndesired describes the decision to each policy that it concerns. The XR's own policy also lists
// what awaits a prune.
func (s *scope) recordUndesired(candidates []deletion.Candidate, judgments []judgment, decision deletion.Decision) {
	var undesired []rollout.Undesired
	for i, v := range decision.Verdicts {
		j, waits := judgments[i], v.NeedsConsent && !decision.Confirmed
		concerned := sets.KeySet(j.Causes).Insert(j.HeldFor...).Insert(j.withheldBy)
		if waits && s.rollout != nil {
			concerned.Insert(s.composition)
		}
		for _, composition := range sets.List(concerned.Delete("")) {
			held := waits && slices.Contains(j.HeldFor, composition)
			for _, d := range rollout.DeletionsOf(v.Resources) {
				undesired = append(undesired, rollout.Undesired{
					Deletion: d, Composition: composition, Causes: slices.Sorted(slices.Values(j.Causes[composition])),
					Held: held, AwaitsPrune: waits && !held, Withheld: waits && candidates[i].Withheld != "",
					InGracePeriod: candidates[i].InGracePeriod, GracePeriod: s.deletions.grace,
				})
			}
		}
	}
	s.state.rollout.report.Undesired = undesired
}
