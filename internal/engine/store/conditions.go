// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ConditionCounts counts objects by the status of their conditions, regardless of the generation
// that a condition observed.
type ConditionCounts struct {
	// Total counts all objects.
	Total int
	// Synced, Ready and Healthy count the objects whose condition of that type is True.
	Synced, Ready, Healthy int
	// Unhealthy counts the objects whose Healthy condition is False.
	Unhealthy int
	// Deleting counts the objects whose Ready condition has the reason Deleting.
	Deleting int
	// UnreadySince is the earliest time since which an unpaused XR has been unready or deleting. It
	// is zero if there is no such XR.
	UnreadySince time.Time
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

// unreadySince returns the Unix time at which an XR was created, last lost its health, was resumed
// or was deleted. It returns 0 if the XR is ready or paused. The Ready condition's own time would
// not do, because it also changes with the message.
func unreadySince(obj *unstructured.Unstructured, ready bool) uint32 {
	x := xr.XR{Unstructured: obj}
	if x.Paused() {
		return 0
	}
	var since int64
	switch deleted := x.GetDeletionTimestamp(); {
	case deleted != nil:
		since = deleted.Unix()
	case ready:
		return 0
	default:
		since = x.GetCreationTimestamp().Unix()
	}
	return uint32(max(0, since, x.Records().HealthLostAt.Unix())) //nolint:gosec // It fits until 2106.
}

// CountConditions counts the entries without decoding them.
func CountConditions(entries []*Entry) ConditionCounts {
	counts := ConditionCounts{Total: len(entries)}
	for _, e := range entries {
		since := time.Unix(int64(e.unreadySince), 0)
		isEarliest := counts.UnreadySince.IsZero() || since.Before(counts.UnreadySince)
		if e.unreadySince != 0 && isEarliest {
			counts.UnreadySince = since
		}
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
