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

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/query/preview"
)

// Preview runs the phases of an XR's reconcile in a sandbox. Of the config, it uses only Client,
// Group, DeletionGracePeriod, MaxResources and ForbidAdoption.
func Preview(ctx context.Context, config Config, runner composer.StepRunner, box *preview.Sandbox) error {
	if box.Object == nil {
		return nil // The garbage collector deletes the composed resources.
	}
	if err := store.CheckReadable(box.Object); err != nil {
		return err
	}
	config.Client = proposedReader{config.Client, box.Compositions}
	config.Definition, config.Scope = box.Definition.Name, box.Definition.GetScope()
	config.Dynamic = box.Client()
	config.Applier = apply.NewApplier(config.Dynamic)
	// The composer has no Limiter, because the sandbox's client is not safe for concurrent use.
	config.Composer = composer.New(composer.Config{Runner: runner, Applier: config.Applier, Client: config.Dynamic})
	s := newReconciler(config, nil).newScope(client.ObjectKeyFromObject(box.Object), box.Object, box.Resource)
	s.handle = previewHandle{}

	if err := s.previewRevision(ctx, box); err != nil {
		return err
	}
	if err := s.initialize(ctx); err != nil {
		return err
	}
	grace, err := v1.DeletionGracePeriod(s.revision.Annotations, config.DeletionGracePeriod)
	if err != nil {
		return fmt.Errorf("cannot use Composition %q: %w", s.composition, err)
	}
	box.Deletions = deletion.Predict(s.asXR(cmp.Or(box.Stored, box.Object)), s.before, s.revision.Name, grace)

	s.out, err = config.Composer.Compose(ctx, s.composerInput(box, box))
	for _, result := range s.out.Results {
		if result.Severity != pipeline.Normal {
			box.Warnings = append(box.Warnings, result.Note())
		}
	}
	if len(s.out.Superseded) > 0 {
		box.Warnings = append(box.Warnings, supersededMessage(s.out.Superseded))
	}
	if !s.out.Complete || box.Stored == nil {
		return err
	}
	return errors.Join(err, s.previewStatus(ctx))
}

// previewRevision selects the revision, and reports if it is not that of a proposed Composition.
func (s *scope) previewRevision(ctx context.Context, box *preview.Sandbox) error {
	if err := s.resolveRevision(ctx); err != nil {
		return err
	}
	isNewer := func(r v1.CompositionRevision) bool { return r.Spec.Revision > s.revision.Spec.Revision }
	proposed := box.Compositions[s.composition].Revisions
	if box.IncludeManual && revision.Pinned(s.xr, s.definition) != "" && slices.ContainsFunc(proposed, isNewer) {
		s.xr = s.xr.Fork()
		s.xr.SetCompositionRevisionRef("")
		if err := s.resolveRevision(ctx); err != nil {
			return err
		}
		// Moving a pinned XR is an edit, which exempts its deletions from the budget.
		s.xr = s.asXR(s.xr.DeepCopy())
		s.xr.SetCompositionRevisionRef(s.revision.Name)
		s.xr.SetGeneration(s.xr.GetGeneration() + 1)
		s.before = s.xr
	}
	if slices.ContainsFunc(proposed, isNewer) {
		box.Held = fmt.Sprintf("pinned to CompositionRevision %q by its Manual update policy or its revision selector", s.revision.Name)
	}
	return nil
}

// previewStatus applies the status that the pipeline desires. The fields that the operator sets
// keep their values, because they depend on the time and on other controllers.
func (s *scope) previewStatus(ctx context.Context) error {
	owned, _ := apply.Owned(s.xr.Unstructured, s.config.Group.OwnerComposite(), "status")["status"].(map[string]any)
	status := map[string]any{}
	maps.Copy(status, s.out.Status)
	for _, field := range []string{"conditions", "claimConditionTypes", "lastHandledReconcileAt", connectionDetails} {
		if value, ok := owned[field]; ok && status[field] == nil {
			status[field] = value
		}
	}
	if err := s.applyStatus(ctx, status); err != nil {
		return fmt.Errorf("cannot write the status that the pipeline desires: %w", err)
	}
	return nil
}

// previewHandle has no engine to report to. The phases that a preview runs call only Wrote.
type previewHandle struct{ reconcileHandle }

func (previewHandle) Wrote(*unstructured.Unstructured) {}

// proposedReader returns proposed Compositions and their revisions in place of the stored ones.
type proposedReader struct {
	client.Reader
	proposed map[string]preview.Composition
}

func (r proposedReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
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
