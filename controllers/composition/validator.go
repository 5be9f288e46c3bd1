// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
)

// validator sets the Synced and ValidPipeline conditions of CompositionRevisions.
type validator struct {
	client client.Client
}

// Reconcile updates the conditions of one CompositionRevision if they changed.
func (v *validator) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	revision := &v1.CompositionRevision{}
	err := v.client.Get(ctx, req.NamespacedName, revision)
	switch {
	case apierrors.IsNotFound(err):
		return reconcile.Result{}, nil
	case err != nil:
		return reconcile.Result{}, fmt.Errorf("cannot get CompositionRevision %q: %w", req.Name, err)
	case revision.DeletionTimestamp != nil:
		return reconcile.Result{}, nil
	case isOrphan(*revision):
		// XRs must not select a restored revision until its Composition has checked the numbering.
		return reconcile.Result{}, nil
	}
	functions := &pkgv1.FunctionRevisionList{}
	if err := v.client.List(ctx, functions); err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot list FunctionRevisions: %w", err)
	}

	before := revision.DeepCopy()
	condition := validPipeline(revision.Spec.Pipeline, functions.Items)
	synced := commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess)
	revision.Status.SetConditions(synced.WithObservedGeneration(revision.Generation), condition.WithObservedGeneration(revision.Generation))
	return reconcile.Result{}, patch.Status(ctx, v.client, before, revision)
}

// validPipeline returns False if a step's active FunctionRevision lacks the composition capability.
// A function that is not installed or declares no capabilities is assumed to have it.
func validPipeline(pipeline []v1.PipelineStep, functions []pkgv1.FunctionRevision) commonv1.Condition {
	incapable := map[string]bool{}
	for i := range functions {
		f := &functions[i]
		capabilities := f.Status.Capabilities
		if f.Spec.DesiredState == pkgv1.RevisionActive && len(capabilities) > 0 && !pkgv1.HasCapability(capabilities, pkgv1.CapabilityComposition) {
			incapable[f.FunctionID()] = true
		}
	}
	var violations []string
	for _, step := range pipeline {
		if incapable[step.FunctionID()] {
			violations = append(violations, fmt.Sprintf("step %q: function %q lacks the capability %q",
				step.Step, step.FunctionID(), pkgv1.CapabilityComposition))
		}
	}
	if len(violations) > 0 {
		return commonv1.False(commonv1.TypeValidPipeline, commonv1.ReasonMissingCapabilities, strings.Join(violations, "; "))
	}
	return commonv1.True(commonv1.TypeValidPipeline, commonv1.ReasonValidPipeline)
}
