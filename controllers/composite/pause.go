// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"fmt"
	"slices"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

const pausedMessage = "Reconciliation is paused by an annotation."

// reconcilePaused changes no value other than Synced, Responsive, the health and the protected data.
func (s *scope) reconcilePaused(ctx context.Context) error {
	s.handle.MarkTracked()
	if err := s.migrate(ctx); err != nil {
		return err
	}
	status, previous := s.ownedStatus()
	if status == nil {
		status = map[string]any{}
	}
	generation := s.xr.GetGeneration()
	synced := commonv1.False(commonv1.TypeSynced, commonv1.ReasonReconcilePaused, pausedMessage).WithObservedGeneration(generation)
	s.conditions = replaceConditions(previous, synced, s.responsiveCondition())
	healthy, progress := health.Paused(previous, generation)
	s.finishStatus(ctx, status, healthy, progress)
	if err := s.reportStatus(ctx, status); err != nil {
		return fmt.Errorf("cannot set the Synced condition to ReconcilePaused: %w", err)
	}
	s.recordConditionEvents()
	return nil
}

// replaceConditions returns a copy of conditions in which updates are added or replace those of the
// same type.
func replaceConditions(conditions []commonv1.Condition, updates ...commonv1.Condition) []commonv1.Condition {
	others := slices.DeleteFunc(slices.Clone(conditions), func(c commonv1.Condition) bool { return findCondition(updates, c.Type) != nil })
	return append(others, updates...)
}
