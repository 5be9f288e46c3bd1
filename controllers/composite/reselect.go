// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// selectComposition is like findComposition, but replaces a reference that the operator chose for a
// version that is no longer referenceable. It never picks one of several matches for an existing XR.
func (p *phases) selectComposition(ctx context.Context) (string, error) {
	name, cause := findComposition(ctx, p.deps.Client, p.xr, p.definition)
	if cause == nil || !p.mayReselect(ctx) || !p.referencesFormerVersion(ctx) {
		return name, cause
	}
	p.reselected = true
	unset := p.xr.Fork()
	unset.SetCompositionRef("")
	if revision.NamedComposition(unset, p.definition) != "" {
		return findComposition(ctx, p.deps.Client, unset, p.definition)
	}
	all, err := selectableCompositions(ctx, p.deps.Client, unset)
	if err != nil {
		return "", err
	}
	matching := revision.Matching(unset, all)
	if len(matching) != 1 {
		return "", fmt.Errorf("%w, and %d Compositions for %s match the XR: make exactly one match, or set compositionRef",
			cause, len(matching), p.xr.GetAPIVersion())
	}
	return matching[0], nil
}

// mayReselect reports whether no user has decided on the XR's Composition.
func (p *phases) mayReselect(ctx context.Context) bool {
	if p.definition.Spec.EnforcedCompositionRef != nil || revision.IsManual(p.xr, p.definition) {
		return false
	}
	choice := p.xr.CompositionChoice()
	kind, key := p.xr.ClaimRef()
	if key.Name == "" || metav1.GetControllerOfNoCopy(p.xr) != nil {
		return choice.IsOperators()
	}
	// An XR does not always keep the evidence, for example if its claim has created it again.
	if choice.Applied || !choice.ByOperator && len(p.xr.CompositionSelector()) == 0 {
		return false
	}
	claim := p.deps.Claim(ctx, dependency.Reference{GVK: p.resource.GroupVersion().WithKind(kind.Kind), Namespace: key.Namespace, Name: key.Name})
	return claim != nil && p.asXR(claim).CompositionChoice().IsOperators()
}

// referencesFormerVersion reports whether the XR's Composition is for another version of its kind than
// the referenceable one. If it was deleted, the version in which the reference was written decides.
func (p *phases) referencesFormerVersion(ctx context.Context) bool {
	current := p.definition.GetCompositeGroupVersionKind()
	composition := &v1.Composition{}
	err := p.deps.Client.Get(ctx, client.ObjectKey{Name: p.xr.CompositionRef()}, composition, client.UnsafeDisableDeepCopy)
	composed := composition.Spec.CompositeTypeRef.GroupVersionKind()
	if apierrors.IsNotFound(err) {
		composed = schema.FromAPIVersionAndKind(p.xr.CompositionChoice().APIVersion, current.Kind)
	}
	return p.xr.GroupVersionKind() == current && composed.GroupKind() == current.GroupKind() && composed != current
}

// needsVersionEvidence reports whether the managed fields show that the operator chose the XR's
// Composition for another version. They are the only evidence once that Composition is deleted.
func (p *phases) needsVersionEvidence(ctx context.Context) bool {
	choice := p.xr.CompositionChoice()
	if !choice.IsOperators() || choice.APIVersion == p.xr.GetAPIVersion() || p.xr.CompositionUpdatePolicy() == string(v1.UpdateManual) {
		return false
	}
	composition := &v1.Composition{}
	err := p.deps.Client.Get(ctx, client.ObjectKey{Name: p.xr.CompositionRef()}, composition, client.UnsafeDisableDeepCopy)
	return apierrors.IsNotFound(err) || err == nil && composition.Spec.CompositeTypeRef.APIVersion != p.xr.GetAPIVersion()
}

// storeReselection marks the XR if the operator is replacing its selection. One write sets the mark
// and the references, so that the XR never has the new revision without the mark. last is the revision
// of the XR's last complete pipeline, if that is known.
//
// A template that renders an empty reference erases the selection in each upgrade, and does not mean
// to change it. Crossplane stops such an XR.
func (p *phases) storeReselection(ctx context.Context, last string) error {
	erased := p.xr.HasEmptyCompositionRef() || p.xr.HasEmptyRevisionRef() && revision.IsManual(p.xr, p.definition)
	moved := len(p.xr.ResourceRefs()) > 0 && p.revision.Name != cmp.Or(p.xr.CompositionRevisionRef(), last)
	if !p.reselected && (!erased || !moved) {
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
