// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// storeReselection marks the XR if the operator is replacing its selection. One write sets the mark
// and the references, so that the XR never has the new revision without the mark. last is the revision
// of the XR's last complete pipeline, if that is known.
//
// A template that renders an empty reference erases the selection in each upgrade, and does not mean
// to change it. Crossplane stops such an XR.
func (p *phases) storeReselection(ctx context.Context, last string) error {
	erased := p.xr.HasEmptyCompositionRef() || p.xr.HasEmptyRevisionRef() && revision.IsManual(p.xr, p.definition)
	moved := len(p.xr.ResourceRefs()) > 0 && p.revision.Name != cmp.Or(p.xr.CompositionRevisionRef(), last)
	if !erased || !moved {
		return nil
	}
	desired := p.asXR(&unstructured.Unstructured{Object: map[string]any{}})
	desired.SetCompositionRef(p.composition)
	desired.SetCompositionRevisionRef(p.revision.Name)
	if err := p.writeReselected(ctx, desired.Unstructured, p.revision.Name); err != nil {
		return fmt.Errorf("cannot switch to Composition %q: %w", p.composition, err)
	}
	return nil
}

// writeReselected writes the fields of desired, and the value of the annotation. nil removes it.
func (p *phases) writeReselected(ctx context.Context, desired *unstructured.Unstructured, value any) error {
	desired.Object["metadata"] = map[string]any{"annotations": map[string]any{v1.AnnotationReselected: value}}
	desired.SetGroupVersionKind(p.xr.GroupVersionKind())
	desired.SetNamespace(p.key.Namespace)
	desired.SetName(p.key.Name)
	stored, outcome, err := p.deps.Applier.Update(ctx, apply.Request{
		Owner: p.xr.GetUID(), Object: desired, Resource: p.resource, Epoch: p.epoch, Live: p.xr.Unstructured, FieldManager: v1.ClientSideManager,
	})
	if outcome != apply.Unchanged {
		p.recordWrite(stored)
	}
	return err
}

// finishReselection removes the mark once it keeps nothing. It waits until all resources are ready,
// because a pipeline with several stages may drop a resource only when its replacement is.
func (p *phases) finishReselection(ctx context.Context) error {
	unready := slices.ContainsFunc(p.out.Resources, func(r composer.ComposedStatus) bool { return !r.Ready })
	if !p.xr.IsReselected() || len(p.out.Decision.Verdicts)+len(p.out.Withheld) > 0 || unready || p.out.Ready != nil && !*p.out.Ready {
		return nil
	}
	err := p.writeReselected(ctx, &unstructured.Unstructured{Object: map[string]any{}}, nil)
	if err != nil {
		return fmt.Errorf("cannot remove the annotation %s: %w", v1.AnnotationReselected, err)
	}
	return nil
}
