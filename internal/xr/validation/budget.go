// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// BudgetDefinition returns a message if no XRD has the name of a DeletionBudget, and "" otherwise.
func BudgetDefinition(ctx context.Context, c client.Reader, budget string) (string, error) {
	err := c.Get(ctx, client.ObjectKey{Name: budget}, &v1.CompositeResourceDefinition{}, client.UnsafeDisableDeepCopy)
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Sprintf("XRD %q does not exist, so this DeletionBudget limits nothing: create the XRD, or name the budget after an existing XRD", budget), nil
	case err != nil:
		return "", fmt.Errorf("cannot read XRD %q: %w", budget, err)
	}
	return "", nil
}
