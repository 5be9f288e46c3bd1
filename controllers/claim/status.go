// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package claim

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

const (
	// maxMessage limits a condition message, in bytes.
	maxMessage = 4096

	connectionDetails = "connectionDetails"
)

// writeStatus replaces the claim's status if it differs, and records an event for a new failure or
// pause.
func (s *scope) writeStatus(ctx context.Context, synced commonv1.Condition) error {
	status := s.desiredStatus(synced)
	if reflect.DeepEqual(s.claim.Object["status"], status) {
		return nil
	}
	stored, err := patch(ctx, s.claims, s.claim, changes{"/status": status}, "status")
	if err != nil {
		return fmt.Errorf("cannot write the status: %w", err)
	}
	s.handle.Wrote(stored)
	switch {
	case synced.Same(conditionOf(s.claim, commonv1.TypeSynced)):
	case synced.Reason == commonv1.ReasonReconcilePaused:
		s.event(corev1.EventTypeNormal, ReasonPaused, synced.Message)
	case synced.Reason == commonv1.ReasonReconcileError:
		s.event(corev1.EventTypeWarning, s.step, synced.Message)
	}
	return nil
}

// desiredStatus returns the status of the bound XR, or else the claim's current status, with the
// claim's own conditions and publication time.
func (s *scope) desiredStatus(synced commonv1.Condition) map[string]any {
	status := map[string]any{}
	maps.Copy(status, field[map[string]any](cmp.Or(s.composite, s.claim), "status"))
	delete(status, "claimConditionTypes")
	delete(status, connectionDetails)
	if s.published {
		status[connectionDetails] = map[string]any{"lastPublishedTime": s.config.Clock.Now().UTC().Format(time.RFC3339)}
	} else if last := field[any](s.claim, "status", connectionDetails); last != nil {
		status[connectionDetails] = last
	}
	status["conditions"] = s.desiredConditions(synced)
	return status
}

func (s *scope) desiredConditions(synced commonv1.Condition) []any {
	updates := []commonv1.Condition{synced}
	if s.ready.Type != "" {
		updates = append(updates, s.ready)
	}
	var shared []string
	if s.composite != nil {
		for _, c := range legacy(s.composite).ClaimConditions() {
			updates, shared = append(updates, c), append(shared, c.Type)
		}
	}
	for i := range updates {
		updates[i].ObservedGeneration = s.claim.GetGeneration()
	}
	desired := legacy(s.claim).Fork()
	desired.SetConditions(updates...)

	return slices.DeleteFunc(slices.Clone(field[[]any](desired.Unstructured, "status", "conditions")), func(item any) bool {
		condition, _ := item.(map[string]any)
		conditionType, _ := condition["type"].(string)
		return s.composite != nil && !slices.Contains(shared, conditionType) && wasCopied(s.claim, conditionType)
	})
}

// wasCopied reports whether a condition of the claim came from the XR, and not from a third party.
func wasCopied(claim *unstructured.Unstructured, conditionType string) bool {
	return !commonv1.IsSystemConditionType(conditionType) && slices.ContainsFunc(xr.ManagedFields(claim), func(e xr.ManagedFieldsEntry) bool {
		_, owns, _ := unstructured.NestedFieldNoCopy(e.Fields, "f:status", "f:conditions", fmt.Sprintf(`k:{"type":%q}`, conditionType))
		return owns && (e.Manager == v1.ClaimFieldManager || e.Manager == v1.ClientSideManager)
	})
}
