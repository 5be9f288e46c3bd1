// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package budget reports on each DeletionBudget whether its XRD exists. It runs in the default
// shard, because a budget without an XRD belongs to no other. The XR controllers enforce budgets.
package budget

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// Setup adds the controller to the manager.
func Setup(mgr ctrl.Manager) error {
	err := ctrl.NewControllerManagedBy(mgr).
		Named("deletionbudget").
		For(&v1alpha1.DeletionBudget{}).
		Watches(&v1.CompositeResourceDefinition{}, &handler.EnqueueRequestForObject{}). // same name
		Complete(patch.RequeueStale(&reconciler{client: mgr.GetClient()}))
	if err != nil {
		return fmt.Errorf("cannot set up the DeletionBudget controller: %w", err)
	}
	return nil
}

type reconciler struct{ client client.Client }

// Reconcile sets the Accepted condition of one budget.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	budget := &v1alpha1.DeletionBudget{}
	if err := r.client.Get(ctx, req.NamespacedName, budget); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	problem, err := validation.BudgetDefinition(ctx, r.client, budget.Name)
	if err != nil {
		return reconcile.Result{}, err
	}
	accepted := commonv1.True(commonv1.TypeAccepted, commonv1.ReasonBudgetActive)
	if problem != "" {
		accepted = commonv1.False(commonv1.TypeAccepted, commonv1.ReasonDefinitionNotFound, problem)
	}
	if budget.Status.GetCondition(commonv1.TypeAccepted).Same(accepted) {
		return reconcile.Result{}, nil
	}
	budget.Status.SetConditions(accepted)
	return reconcile.Result{}, patch.ReplaceStatus(ctx, r.client, budget)
}
