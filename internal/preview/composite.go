// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/composer/selection"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
)

// CompositeConfig holds what the stages of an XR's reconcile need in a preview.
type CompositeConfig struct {
	// Settings are the operator's. Each preview sets the fields of the XR's kind, and the mode unless
	// that is model.Crossplane.
	model.Settings
	// Cache reads XRDs, Compositions, their revisions and policies.
	Cache  client.Reader
	Runner cluster.StepRunner
}

// previewComposite runs the stages of an XR's reconcile in the sandbox.
func (b *Sandbox) previewComposite(ctx context.Context) error {
	if b.Object == nil {
		return b.previewDeletion(ctx)
	}
	if err := store.CheckReadable(b.Object); err != nil {
		return err
	}
	r := b.newRequest()
	err := b.selectRevision(ctx, r)
	switch x := &r.Client.XR; {
	case x.Latest.IsDeleting() && x.DeletionPolicy() != v1.DeletionPipeline:
		err = composer.DeleteAll(ctx, r) // The garbage collector would delete the same objects.
	case err == nil:
		if err = b.compose(ctx, r); err == nil {
			err = b.checkRedefinition(ctx)
		}
	}
	if errors.Is(err, model.ErrOrphaned) {
		return nil
	}
	return err
}

// previewDeletion runs the first reconcile of a Pipeline teardown. The caller adds the deletion of
// the composed resources, which is the end of every policy.
func (b *Sandbox) previewDeletion(ctx context.Context) error {
	if b.skipped != "" || b.deletionPolicy() != v1.DeletionPipeline {
		return nil
	}
	b.Object = b.Stored.DeepCopy()
	defer func() { b.Object = nil }()
	b.Object.SetDeletionTimestamp(cmp.Or(b.Stored.GetDeletionTimestamp(), new(metav1.Now())))
	return b.previewComposite(ctx)
}

func (b *Sandbox) newRequest() *composer.Request {
	config := b.walk.config.Composite
	config.Definition = b.Definition.Name
	config.Scope = b.Definition.GetScope()
	config.Mode = cmp.Or(config.Mode, model.Preview)
	if b.isRehearsal() {
		config.Mode = model.Rehearsal
	}
	clients := cluster.Clients{Cache: proposedReader{config.Cache, b}, Dynamic: b.Client(), Applier: apply.NewApplier(b.Client()), Runner: config.Runner}
	c := cluster.NewClient(clients, config.Settings, b, b.Object, b.Resource, 0)
	memory := model.NewMemory(c.XR.Before)
	return &composer.Request{Client: c, Memory: &composer.Memory{Plan: memory}}
}

// selectRevision selects the revision, and reports if it is not that of a proposed Composition.
func (b *Sandbox) selectRevision(ctx context.Context, r *composer.Request) (err error) {
	x := &r.Client.XR
	s := &r.Values.Selection
	last := x.As(cmp.Or(b.Stored, b.Object)).CompositionRevisionRef()
	in := selection.Input{Settings: x.Job().Settings, XR: x.Latest, Last: last, Revision: b.walk.revisions[b.key]}
	*s, err = selection.Select(ctx, r.Client.Cache, in)
	if policy, _ := selection.PolicyOf(ctx, b.walk.config.Composite.Cache, s.Composition); policy != nil && b.ignoresPolicyOf(s.Composition) {
		b.governed = s.Composition
	}
	x.Unrecorded = s.DeletionPolicy
	if err != nil {
		return err
	}
	if message := report.IgnoredCompositionRef(*s); message != "" {
		b.Warnings = append(b.Warnings, message)
	}
	isNewer := func(other v1.CompositionRevision) bool { return other.Spec.Revision > s.Revision.Spec.Revision }
	proposed := b.walk.inEffect[s.Composition].Revisions
	if b.walk.request.IncludeManual && revision.Pinned(x.Latest, s.XRD) != "" && slices.ContainsFunc(proposed, isNewer) {
		in.XR = x.Latest.Fork()
		in.XR.SetCompositionRevisionRef("")
		*s, err = selection.Select(ctx, r.Client.Cache, in)
		x.Latest = in.XR
		x.Unrecorded = s.DeletionPolicy
		s.Reselected = false
		if err != nil {
			return err
		}
		x.Latest.SetCompositionRevisionRef(s.Revision.Name)
	}
	if slices.ContainsFunc(proposed, isNewer) {
		b.skipped = fmt.Sprintf("pinned to CompositionRevision %q by its Manual update policy, its revision selector or its teardown", s.Revision.Name)
	}
	return nil
}

// ignoresPolicyOf is true for a proposed Composition, so that a diff shows the result of the whole rollout.
// A rehearsal shows the first reconcile, under the RolloutPolicies that a rollback left behind.
func (b *Sandbox) ignoresPolicyOf(composition string) bool {
	return b.walk.inEffect[composition].Object != nil && !b.isRehearsal()
}

func (b *Sandbox) compose(ctx context.Context, r *composer.Request) error {
	if err := b.checkSelection(ctx, r); err != nil {
		return err
	}
	if err := execute.Selection(ctx, r.Client, r.Values.Selection); err != nil {
		return err
	}
	// The composer has no Limiter, because the sandbox's client is not safe for concurrent use.
	compose := (&composer.Composer{Clock: clock.RealClock{}}).Compose
	if b.walk.predictsCrossplane() {
		compose = b.composeAsCrossplane
	}
	t := &r.Values
	err := compose(ctx, r)
	b.composed = t.Results.Complete
	b.requirements = t.Desired.Pipeline.Requirements
	b.rules = t.Observed.Rules
	b.gracePeriod = t.Job.GracePeriod
	b.deletions = t.Plan.Deletions
	b.Warnings = append(b.Warnings, report.Warnings(t)...)
	b.publicNames = t.PublicNames()
	b.addPublicInputs(t)
	if !t.Results.Complete || b.Stored == nil {
		return err
	}
	b.conditionsChange = report.ChangesConditions(r.Client.XR.Before, t)
	if !t.Job.XR.IsDeleting() {
		err = errors.Join(err, report.DryRun(ctx, r.Client, t))
	}
	if !b.isRehearsal() {
		return err
	}
	b.listProtected(t)
	b.takesTurn = composer.TakesTurn(t, b.selectors)
	if out := &t.Desired.Pipeline; len(out.Withheld) > 0 || out.PartlyWithheld { // Its functions would receive less than from Crossplane.
		return errors.Join(err, errors.New("a requirement has no namespace, and its matches outside the XR's namespace would be withheld: "+
			"make the function select the XR's namespace, or declare the requirement in the Composition"))
	}
	return err
}

// listProtected reports the resources that Crossplane would delete after an omission, and the operator would keep.
func (b *Sandbox) listProtected(t *model.Values) {
	x := t.Job.XR
	composition := t.Selection.Composition
	for _, r := range t.Results.Resources {
		if r.Object != nil && !x.IsDeleting() &&
			t.Observed.Rules.Classify(protection.Subject{Object: r.Object, XR: x.Unstructured, ResourceName: r.Name}) == protection.Protected {
			b.protected = append(b.protected, ProtectedResource{Composition: composition, ResourceName: r.Name, Kind: r.Object.GetKind()})
		}
	}
}

// proposedReader returns the proposed XRD, Compositions and revisions in place of the stored ones.
type proposedReader struct {
	client.Reader

	box *Sandbox
}

func (r proposedReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
	if xrd, ok := obj.(*v1.CompositeResourceDefinition); ok && key.Name == r.box.Definition.Name {
		*xrd = *r.box.Definition
		return nil
	}
	if stored, ok := obj.(*v1.CompositionRevision); ok {
		err := r.Reader.Get(ctx, key, obj, options...)
		if c, isProposed := r.box.walk.inEffect[stored.Labels[v1.LabelCompositionName]]; isProposed && c.Object == nil {
			// The garbage collector would delete the revision with its Composition.
			return apierrors.NewNotFound(schema.GroupResource{Resource: "compositionrevisions"}, key.Name)
		}
		return err
	}
	into, isComposition := obj.(*v1.Composition)
	c, isProposed := r.box.walk.inEffect[key.Name]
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
		name, _ := o.FieldSelector.RequiresExactMatch(selection.CompositionIndex)
		if c, ok := r.box.walk.inEffect[name]; ok {
			list.Items = c.Revisions
		}
	case *v1alpha1.RolloutPolicyList:
		list.Items = slices.DeleteFunc(list.Items, func(p v1alpha1.RolloutPolicy) bool { return r.box.ignoresPolicyOf(p.Spec.CompositionRef.Name) })
	case *v1.CompositionList:
		for name, c := range r.box.walk.inEffect {
			list.Items = slices.DeleteFunc(list.Items, func(stored v1.Composition) bool { return stored.Name == name })
			if c.Object != nil && o.LabelSelector.Matches(labels.Set(c.Object.Labels)) {
				list.Items = append(list.Items, *c.Object)
			}
		}
	}
	return nil
}
