// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// ConditionCounts counts objects by the status of their conditions, regardless of the generation
// that a condition observed.
type ConditionCounts struct {
	// Synced, Ready and Healthy count the objects whose condition of that type is True.
	Synced, Ready, Healthy int
	// Unhealthy counts the objects whose Healthy condition is False.
	Unhealthy int
	// Deleting counts the objects whose Ready condition has the reason Deleting.
	Deleting int
}

// conditionFlags records which of the ConditionCounts include an object.
type conditionFlags struct{ synced, ready, healthy, unhealthy, deleting bool }

func conditionFlagsOf(obj *unstructured.Unstructured) conditionFlags {
	var flags conditionFlags
	for _, c := range field[[]any](obj.Object, "status", "conditions") {
		condition, _ := c.(map[string]any)
		switch status := condition["status"]; condition["type"] {
		case commonv1.TypeSynced:
			flags.synced = status == "True"
		case commonv1.TypeReady:
			flags.ready = status == "True"
			flags.deleting = condition["reason"] == commonv1.ReasonDeleting
		case commonv1.TypeHealthy:
			flags.healthy = status == "True"
			flags.unhealthy = status == "False"
		}
	}
	return flags
}

// CountConditions counts the entries without decoding them.
func CountConditions(entries []*Entry) ConditionCounts {
	var counts ConditionCounts
	for _, e := range entries {
		if e.conditions.synced {
			counts.Synced++
		}
		if e.conditions.ready {
			counts.Ready++
		}
		if e.conditions.healthy {
			counts.Healthy++
		}
		if e.conditions.deleting {
			counts.Deleting++
		}
		if e.conditions.unhealthy {
			counts.Unhealthy++
		}
	}
	return counts
}
