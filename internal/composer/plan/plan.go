// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package plan is the stage that decides. From what was observed and what the pipeline desires, it derives the
// ordered writes of a reconcile, and the holds of its deletions.
//
// It is pure: it has no client, clock or context. The time, random IDs and the XR's memory are inputs.
package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Input holds all that a plan depends on. Make does not modify it.
type Input struct {
	// Values has the results of the earlier stages. Its Surroundings and Verification are nil until a plan asks for them.
	*model.Values
	Memory model.Memory
	Now    time.Time
	// HoldID is a random ID for a new hold.
	HoldID string
}

// A planner derives one plan.
type planner struct {
	Input
	// Match provides Apply, Delete and References, before any hold applies.
	*identity.Match

	// surroundings is never nil. wait collects what the parts of the plan wait for.
	surroundings *model.Surroundings
	wait         waiting
	secrets      secretFacts
	// misaddressed has those of the refusals that are about a changed address.
	refusals, misaddressed model.Refusals
	// replaced has the cause of the hold of each object whose successor cannot be created yet.
	replaced map[types.UID]string
}

// Make returns the plan of an XR whose pipeline has completed. It fails if applying the desired state could
// duplicate a resource, exceed a limit, write to the wrong namespace, or change an address that must stay, unless
// guard.Confine limits the refusal to a namespace.
//
// A plan with Needs or Irreversible has no writes. The caller must supply the Surroundings or the
// Verification, and call Make again.
func Make(in Input) (model.Plan, error) {
	match := identity.MatchOf(in.Desired.Draft, in.Observed.State)
	if err := guard.Confine(in.Job.XR, match.Unmatched...); err != nil {
		return model.Plan{Memory: in.Memory}, err
	}
	if limit := in.Job.MaxResources; limit > 0 && len(match.Refs) > limit { // The observe stage would reject the references.
		return model.Plan{Memory: in.Memory}, fmt.Errorf("the XR would have more than %d composed resources: split it into nested XRs, or raise --max-composed-resources", limit)
	}
	p := &planner{Input: in, Match: match, surroundings: cmp.Or(in.Surroundings, &model.Surroundings{})}
	skipped, err := p.checkNamespaces()
	if err != nil {
		return model.Plan{Memory: in.Memory}, err
	}
	updates := p.overwrites()
	checked := p.checkAddresses(updates)
	if err := guard.Confine(in.Job.XR, checked.refusals...); err != nil {
		return model.Plan{Memory: in.Memory}, err
	}
	p.misaddressed = checked.refusals
	p.refusals = slices.Concat(checked.refusals, in.Observed.Refusals, match.Unmatched)
	updates = slices.DeleteFunc(updates, func(u model.Overwrite) bool { return p.refusals.Block(u.Ref.Namespace) })
	undesired := p.undesired()
	destructive := p.mayBeDestructive(updates)
	moves := p.secretMoves()
	if needs := p.needs(undesired, destructive, moves); needs != nil && in.Surroundings == nil {
		return model.Plan{Needs: needs, Memory: in.Memory}, nil
	}

	guards := model.Guards{Updates: p.decideUpdates(destructive)}
	guards.Creations, p.replaced = p.awaitSecrets(moves)
	p.secrets = p.gatherSecretFacts(undesired)
	deletions, omissions := p.decideDeletions(undesired)
	ends := p.endsTeardown(deletions)
	if irreversible := p.wait.irreversible; irreversible != nil {
		irreversible.Inputs = p.inputs()
		return model.Plan{Irreversible: irreversible, Memory: p.Memory}, nil
	}
	p.Memory.Deletions.Record(deletions.Decision)

	removals := p.removals(deletions, omissions) // It can set p.wait.wake.
	plan := model.Plan{
		Memory:          p.Memory,
		Deletions:       deletions,
		Refusals:        p.refusals,
		Takeovers:       p.takeovers(),
		Removals:        removals,
		References:      p.references(omissions),
		NewData:         p.newData(),
		Apply:           p.Apply,
		Guards:          guards,
		Resumes:         p.resumes(),
		Secret:          p.connectionSecret(),
		EndsTeardown:    ends,
		EndsReselection: p.endsReselection(deletions),
		Warnings:        p.Redacted(slices.Concat(skipped, checked.warnings, p.warnings())),
	}
	plan.Dependencies = p.dependencies(plan.Secret)
	plan.Wake = p.wait.wake
	return plan, nil
}

// AsCrossplane returns the writes that Crossplane would make for the values from run.AsCrossplane. It holds nothing.
func AsCrossplane(v *model.Values) model.Plan {
	p := &planner{Values: v, Match: identity.MatchAsCrossplane(v.Desired.Draft, &v.Observed.State), surroundings: &model.Surroundings{}}
	return model.Plan{Removals: p.deleteAll(p.Delete), References: p.References, Apply: p.Apply, Secret: p.connectionSecret()}
}

// undesired returns the objects on whose deletion the plan decides, in a stable order.
func (p *planner) undesired() []*model.Observation {
	undesired := slices.DeleteFunc(slices.Clone(p.Delete), func(o *model.Observation) bool {
		// In a teardown, an object may manage the data of its successor, which the teardown has yet to save.
		hasSuccessorInTeardown := p.Job.XR.IsDeleting() && identity.DesiresName(p.Desired.Draft, o)
		return o.IsTerminating() || hasSuccessorInTeardown
	})
	slices.SortFunc(undesired, func(a, b *model.Observation) int { return strings.Compare(a.Ref.String(), b.Ref.String()) })
	return undesired
}

// staying returns the XR's objects that are neither undesired nor terminating.
func (p *planner) staying() []*model.Observation {
	leaving := sets.New(p.Delete...)
	return slices.DeleteFunc(slices.Clone(p.Observed.Composed), func(o *model.Observation) bool { return leaving.Has(o) || o.IsTerminating() })
}

// needs returns nil if the XR's own objects suffice. A teardown is consent to all deletions, whatever is below them.
func (p *planner) needs(undesired []*model.Observation, destructive []model.Overwrite, moves []secretMove) *model.Needs {
	needs := model.Needs{Updates: destructive}
	for _, m := range moves {
		needs.Secrets = append(needs.Secrets, m.from, m.to)
	}
	if len(undesired) > 0 && !p.Job.XR.IsDeleting() {
		needs.Undesired = undesired
		needs.Staying = p.staying()
	}
	for _, o := range p.Delete {
		if isComposedUsage(o) {
			needs.Usages = append(needs.Usages, o)
		}
	}
	for _, o := range p.Observed.Composed {
		if xr.IsPausedByHold(o.Object) && !p.hasMark(o) && !o.IsTerminating() && p.desiredAs(o) != nil {
			needs.Paused = append(needs.Paused, o)
		}
	}
	if len(needs.Undesired)+len(needs.Usages)+len(needs.Paused)+len(needs.Updates)+len(needs.Secrets) == 0 {
		return nil
	}
	return &needs
}

// desiredAs returns the resource that writes the object, or nil.
func (p *planner) desiredAs(o *model.Observation) *model.Resource {
	for _, res := range p.Apply {
		if model.IdentityOf(res.Ref) == model.IdentityOf(o.Ref) {
			return res
		}
	}
	return nil
}

// references also records the names of the objects that a hold keeps, for a backup and restore.
func (p *planner) references(omissions []omission) model.References {
	if len(p.refusals) > 0 {
		p.Refs = p.refsDespiteRefusals()
	}
	if p.Job.IsPreview() {
		return p.References
	}
	for _, o := range omissions {
		top := o.top()
		mustSurviveRestore := o.NeedsConsent || top.Restored
		if mustSurviveRestore && !o.IsDue() && !identity.DesiresName(p.Desired.Draft, top) {
			p.GeneratedNames[top.Name] = top.Ref.Name
		}
	}
	return p.References
}

// refsDespiteRefusals returns the planned references without new ones to blocked resources, because the next reconcile would trust
// the objects that have their names. It keeps the stored references to the refused objects, which may be the XR's.
func (p *planner) refsDespiteRefusals() []xr.Ref {
	// known has the objects that the XR references or controls.
	known := sets.New[model.Identity]()
	for _, o := range p.Observed.Composed {
		if p.Observed.Controls(o.Object) {
			known.Insert(model.IdentityOf(o.Ref))
		}
	}
	refs := map[model.Identity]xr.Ref{}
	for _, ref := range p.Job.XR.ResourceRefs() {
		object := p.Observed.Resolve(ref)
		known.Insert(model.IdentityOf(object))
		if p.refusals.Has(object) {
			refs[model.IdentityOf(object)] = ref
		}
	}
	for _, ref := range p.Refs {
		if id := model.IdentityOf(p.Observed.Resolve(ref)); known.Has(id) || !p.refusals.Block(ref.Namespace) {
			refs[id] = ref
		}
	}
	return xr.SortedRefs(slices.AppendSeq([]xr.Ref{}, maps.Values(refs)))
}

// dependencies leaves out the kinds that are neither served nor desired. The XR may keep such a reference after
// a restore, but must not track it.
func (p *planner) dependencies(secret *model.Resource) []dependency.Reference {
	refs := slices.DeleteFunc(p.Dependencies, func(ref dependency.Reference) bool {
		version, probed := p.Observed.Versions[ref.GVK]
		return probed && version == "" && !slices.ContainsFunc(p.Apply, func(res *model.Resource) bool { return res.Ref.GVK == ref.GVK })
	})
	if secret != nil && secret.Ref.Namespace != "" {
		refs = append(refs, secret.Ref)
	}
	return refs
}

// endsReselection reports whether to remove the XR's reselection mark, which holds no deletion.
// It waits until all resources are ready, because a pipeline with several stages may drop a
// resource only when its replacement is.
func (p *planner) endsReselection(deletions *model.Deletions) bool {
	if !p.Job.XR.IsReselected() || len(deletions.Verdicts) > 0 {
		return false
	}
	isUnready := func(res *model.Resource) bool { return !res.Ready }
	return p.Desired.Draft.IsReady() && !slices.ContainsFunc(p.Apply, isUnready)
}
