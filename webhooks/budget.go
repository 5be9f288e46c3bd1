// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// budgetValidator warns about a DeletionBudget without an XRD, which can be created later.
func budgetValidator(c client.Reader) validator[v1alpha1.DeletionBudget] {
	return func(ctx context.Context, budget *v1alpha1.DeletionBudget) (validationResult, error) {
		warning, err := validation.BudgetDefinition(ctx, c, budget.Name)
		if warning == "" {
			return validationResult{}, err
		}
		return validationResult{warnings: []string{warning}}, nil
	}
}
