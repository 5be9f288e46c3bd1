// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

// PreviewConfig holds the dependencies of Preview. Except for Runner, the fields are those of Config.
type PreviewConfig struct {
	Runner              composer.StepRunner
	Client              client.Reader
	Group               v1.Group
	DeletionGracePeriod time.Duration
	MaxResources        int
	ForbidAdoption      bool
	WebhooksDisabled    bool
}

// Preview runs the phases of an XR's reconcile in a sandbox.
func Preview(ctx context.Context, config PreviewConfig, box *preview.Sandbox) error {
	if box.Object == nil {
		return previewDeletion(ctx, config, box)
	}
	if err := store.CheckReadable(box.Object); err != nil {
		return err
	}
	applier := apply.NewApplier(box.Client())
	p := newPhases(phaseDeps{
		Client: proposedReader{config.Client, box.Compositions, box.Definition}, Applier: applier, Group: config.Group,
		Definition: box.Definition.Name, Scope: box.Definition.GetScope(),
		MaxResources: config.MaxResources, ForbidAdoption: config.ForbidAdoption, WebhooksDisabled: config.WebhooksDisabled,
		DeletionGracePeriod: config.DeletionGracePeriod, Policy: previewPolicies(config.Client, box), Revision: box.Revision,
	}, box, box.Object, box.Resource)
	// The composer has no Limiter, because the sandbox's client is not safe for concurrent use.
	c := composer.New(composer.Config{Runner: config.Runner, Applier: applier, Client: box.Client()})

	err := p.previewRevision(ctx, box)
	p.unrecorded = p.changedPolicy()
	switch {
	case p.xr.IsDeleting() && p.deletionPolicy() != v1.DeletionPipeline:
		_, err = c.DeleteAll(ctx, p.inputWithoutPipeline()) // The garbage collector would delete the same objects.
	case err == nil:
		err = p.previewPipeline(ctx, config, box, c)
	}
	if errors.Is(err, composer.ErrOrphaned) {
		return nil
	}
	return err
}

// previewDeletion runs the first reconcile of a Pipeline teardown. The caller adds the deletion of
// the composed resources, which is the end of every policy.
func previewDeletion(ctx context.Context, config PreviewConfig, box *preview.Sandbox) error {
	if box.Held != "" || box.DeletionPolicy() != v1.DeletionPipeline {
		return nil
	}
	box.Object = box.Stored.DeepCopy()
	defer func() { box.Object = nil }()
	box.Object.SetDeletionTimestamp(cmp.Or(box.Stored.GetDeletionTimestamp(), new(metav1.Now())))
	return Preview(ctx, config, box)
}

func (p *phases) previewPipeline(ctx context.Context, config PreviewConfig, box *preview.Sandbox, c *composer.Composer) error {
	if err := p.initialize(ctx); err != nil {
		return err
	}
	grace, err := v1.DeletionGracePeriod(p.revision.Annotations, config.DeletionGracePeriod)
	if err != nil {
		return fmt.Errorf("cannot use Composition %q: %w", p.composition, err)
	}
	box.GracePeriod = grace

	in := p.composerInput(previewGate{p, box})
	in.Preview, in.Hold = true, p.before.OwnHold()
	in.FormerRevision = p.asXR(cmp.Or(box.Stored, box.Object)).CompositionRevisionRef()
	if box.IsRehearsal() {
		in.Inheritance = &composer.Inheritance{}
	}
	p.out, err = c.Compose(ctx, in)
	box.Warnings = append(box.Warnings, warningsOf(p.out)...)
	if err == nil {
		err = p.finishReselection(ctx)
	}
	if !p.out.Complete || box.Stored == nil {
		return err
	}
	box.ConditionsChange = p.conditionsChange()
	if !p.xr.IsDeleting() {
		err = errors.Join(err, p.previewStatus(ctx), p.listProtected(ctx, box))
	}
	return errors.Join(err, withheldError(box, p.out))
}

// previewGate leaves the decision on deletions to the sandbox.
type previewGate struct {
	*phases

	box *preview.Sandbox
}

func (g previewGate) DecideDeletions(_ context.Context, _ []*render.Observation, facts deletion.Input, _ []dependency.Input) (deletion.Decision, error) {
	facts.Now, facts.Window = time.Now(), max(facts.Window, g.box.GracePeriod)
	return g.box.Decide(facts), nil
}

// PendingDefinitions finds none in a rehearsal, because the status of the XRDs is Crossplane's.
func (g previewGate) PendingDefinitions(ctx context.Context) (map[schema.GroupKind]string, error) {
	if g.box.IsRehearsal() {
		return nil, nil
	}
	return g.phases.PendingDefinitions(ctx)
}

// listProtected reports, in a rehearsal, the resources that Crossplane would delete after an omission
// and the operator would keep.
func (p *phases) listProtected(ctx context.Context, box *preview.Sandbox) error {
	if !box.IsRehearsal() {
		return nil
	}
	rules, err := p.ProtectionRules(ctx)
	if err != nil {
		return err
	}
	for _, r := range p.out.Resources {
		if r.Object != nil && rules.Classify(protect.Subject{Object: r.Object, XR: p.xr.Unstructured, Composition: p.composition, ResourceName: r.Name}) == protect.Protected {
			box.Protected = append(box.Protected, queryv1alpha1.ProtectedResource{Composition: p.composition, ResourceName: r.Name, Kind: r.Object.GetKind()})
		}
	}
	return nil
}

// previewPolicies ignores the policy of a proposed Composition, so that a diff shows the result of the
// whole rollout. A rehearsal shows the first reconcile, under the policies that a rollback left behind.
func previewPolicies(c client.Reader, box *preview.Sandbox) policyLookup {
	return func(ctx context.Context, composition string) (*v1alpha1.RolloutPolicy, error) {
		policy, err := policiesIn(c)(ctx, composition)
		if policy == nil || box.Compositions[composition].Object == nil || box.IsRehearsal() {
			return policy, err
		}
		box.Governed = composition
		return nil, nil
	}
}

// conditionsChange reports whether a complete pipeline would change the status of a condition. A
// revision can make an XR unready without changing any resource.
func (p *phases) conditionsChange() bool {
	stored := commonv1.ConditionedStatus{Conditions: p.before.Conditions()}
	differs := func(c commonv1.Condition) bool { return stored.GetCondition(c.Type).Status != c.Status }
	return differs(readyCondition(stored.Conditions, p.out, 0)) || slices.ContainsFunc(p.out.Conditions, differs)
}

// withheldError fails the rehearsal of an XR whose functions would receive less than from Crossplane.
func withheldError(box *preview.Sandbox, out composer.Output) error {
	if !box.IsRehearsal() || len(out.Withheld) == 0 && !out.PartlyWithheld {
		return nil
	}
	return errors.New("a requirement has no namespace, and its matches outside the XR's namespace would be withheld: " +
		"make the function select the XR's namespace, or declare the requirement in the Composition")
}

// warningsOf returns what a reconcile would report in warning events and safeguard conditions.
func warningsOf(out composer.Output) []string {
	warnings := slices.Concat(out.Abandoned, out.Notes)
	if moves, err := json.Marshal(out.SuggestedMoves); err == nil && len(out.SuggestedMoves) > 0 {
		warnings = append(warnings, fmt.Sprintf("if resources were renamed, keep their objects by annotating the Composition with %s: '%s'", v1.AnnotationMoved, moves))
	}
	for _, result := range out.Results {
		if result.Severity != pipeline.Normal {
			warnings = append(warnings, result.Note())
		}
	}
	return append(warnings, holdCauses(out)...)
}

// previewRevision selects the revision, and reports if it is not that of a proposed Composition.
func (p *phases) previewRevision(ctx context.Context, box *preview.Sandbox) error {
	if err := p.resolveRevision(ctx); err != nil {
		return err
	}
	if message := p.ignoredCompositionRef(); message != "" {
		box.Warnings = append(box.Warnings, message)
	}
	isNewer := func(r v1.CompositionRevision) bool { return r.Spec.Revision > p.revision.Spec.Revision }
	proposed := box.Compositions[p.composition].Revisions
	if box.IncludeManual && revision.Pinned(p.xr, p.definition) != "" && slices.ContainsFunc(proposed, isNewer) {
		p.xr = p.xr.Fork()
		p.xr.SetCompositionRevisionRef("")
		if err := p.resolveRevision(ctx); err != nil {
			return err
		}
		p.xr.SetCompositionRevisionRef(p.revision.Name)
	}
	if slices.ContainsFunc(proposed, isNewer) {
		box.Held = fmt.Sprintf("pinned to CompositionRevision %q by its Manual update policy, its revision selector or its teardown", p.revision.Name)
	}
	return p.storeReselection(ctx, p.asXR(cmp.Or(box.Stored, box.Object)).CompositionRevisionRef())
}

// previewStatus applies the status that the pipeline desires. The fields that the operator sets
// keep their values, because they depend on the time and on other controllers.
func (p *phases) previewStatus(ctx context.Context) error {
	owned, _ := apply.Owned(p.xr.Unstructured, v1.CompositeFieldManager, "status")["status"].(map[string]any)
	status := map[string]any{}
	maps.Copy(status, p.out.Status)
	for _, field := range []string{"conditions", "claimConditionTypes", "lastHandledReconcileAt", xr.FieldDeletionHolds, xr.FieldRecords, connectionDetails} {
		if value, ok := owned[field]; ok && status[field] == nil {
			status[field] = value
		}
	}
	if !xcrd.DefinesObservedGeneration(p.definition) {
		delete(status, xr.FieldObservedGeneration)
		if value, ok := owned[xr.FieldObservedGeneration]; ok {
			status[xr.FieldObservedGeneration] = value
		}
	}
	if err := p.applyStatus(ctx, status); err != nil {
		return fmt.Errorf("cannot write the status that the pipeline desires: %w", err)
	}
	return nil
}

// proposedReader returns the proposed XRD, Compositions and revisions in place of the stored ones.
type proposedReader struct {
	client.Reader
	proposed   map[string]preview.Composition
	definition *v1.CompositeResourceDefinition
}

func (r proposedReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
	if xrd, ok := obj.(*v1.CompositeResourceDefinition); ok && key.Name == r.definition.Name {
		*xrd = *r.definition
		return nil
	}
	if revision, ok := obj.(*v1.CompositionRevision); ok {
		err := r.Reader.Get(ctx, key, obj, options...)
		if c, isProposed := r.proposed[revision.Labels[v1.LabelCompositionName]]; isProposed && c.Object == nil {
			// The garbage collector would delete the revision with its Composition.
			return apierrors.NewNotFound(schema.GroupResource{Resource: "compositionrevisions"}, key.Name)
		}
		return err
	}
	into, isComposition := obj.(*v1.Composition)
	c, isProposed := r.proposed[key.Name]
	switch {
	case !isComposition || !isProposed:
		return r.Reader.Get(ctx, key, obj, options...)
	case c.Object == nil:
		return apierrors.NewNotFound(schema.GroupResource{Resource: "compositions"}, key.Name)
	}
	*into = *c.Object
	return nil
}

func (r proposedReader) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if err := r.Reader.List(ctx, list, options...); err != nil {
		return err
	}
	o := (&client.ListOptions{}).ApplyOptions(options)
	switch list := list.(type) {
	case *v1.CompositionRevisionList:
		name, _ := o.FieldSelector.RequiresExactMatch(compositionIndex)
		if c, ok := r.proposed[name]; ok {
			list.Items = c.Revisions
		}
	case *v1.CompositionList:
		for name, c := range r.proposed {
			list.Items = slices.DeleteFunc(list.Items, func(stored v1.Composition) bool { return stored.Name == name })
			if c.Object != nil && o.LabelSelector.Matches(labels.Set(c.Object.Labels)) {
				list.Items = append(list.Items, *c.Object)
			}
		}
	}
	return nil
}
