// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/burst"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

// Bursts returns the options with which an XR's changes wait for each other, for up to maxDelay.
func Bursts(maxDelay time.Duration) engine.BurstOptions {
	return engine.BurstOptions{MaxDelay: maxDelay, OfXR: classifyXR, OfComposed: classifyComposed}
}

// classifyXR keeps the pipeline's status from waiting for a creation, because Compositions pass
// values from one resource to another through the status. The first status has no such value yet.
func classifyXR(old, current *unstructured.Unstructured) burst.Change {
	if hasConditions(old) && !reflect.DeepEqual(pipelineStatus(old), pipelineStatus(current)) {
		return burst.Ordinary
	}
	return burst.Progress
}

func classifyComposed(old, current *unstructured.Unstructured) burst.Change {
	switch {
	case old == nil:
		return burst.Progress
	case current == nil, isSetback(old, current):
		return burst.Urgent
	case !health.IsManaged(current):
		return burst.Ordinary
	case health.IsReady(current) && !health.IsReady(old):
		return burst.Ready
	case !hasConditions(old) && (hasConditions(current) || reflect.DeepEqual(old.Object["status"], current.Object["status"])):
		return burst.Progress // A provider's first reconcile writes the metadata several times, then the conditions.
	}
	return burst.Ordinary
}

// isSetback reports whether a resource has started to fail or to terminate, which a rollout must learn
// at once, or may have drifted, which the circuit breaker must count. The API server removes a field
// from the XR's managed fields when another client changes its value.
func isSetback(old, current *unstructured.Unstructured) bool {
	return health.HasFailed(current) && !health.HasFailed(old) ||
		current.GetDeletionTimestamp() != nil && old.GetDeletionTimestamp() == nil ||
		!reflect.DeepEqual(appliedFields(old), appliedFields(current))
}

// isUrgent reports whether the XR's next reconcile must not wait for a burst. A retry has its own
// delay, and a grace period must see every moment in which its resource is desired again.
func (s *scope) isUrgent(o outcome) bool { return o.needsRetry() || !s.deletions.deadline.IsZero() }

// unreadyManaged counts the managed resources for which both the provider and the pipeline still wait.
func (s *scope) unreadyManaged() (count int) {
	for _, r := range s.out.Resources {
		if !r.Ready && r.Object != nil && health.IsManaged(r.Object) && !health.IsReady(r.Object) {
			count++
		}
	}
	return count
}

func appliedFields(obj *unstructured.Unstructured) (sets []any) {
	value, _, _ := unstructured.NestedFieldNoCopy(obj.Object, "metadata", "managedFields")
	entries, _ := value.([]any)
	for _, e := range entries {
		entry, _ := e.(map[string]any)
		if manager, _ := entry["manager"].(string); strings.HasPrefix(manager, v1.ComposedFieldManagerPrefix) {
			sets = append(sets, entry["fieldsV1"])
		}
	}
	return sets
}

func hasConditions(obj *unstructured.Unstructured) bool {
	_, found, _ := unstructured.NestedFieldNoCopy(obj.Object, "status", "conditions")
	return found
}

// pipelineStatus returns the fields and conditions of an XR that its pipeline sets.
func pipelineStatus(obj *unstructured.Unstructured) any {
	status, _ := obj.Object["status"].(map[string]any)
	status = maps.Clone(status)
	delete(status, "conditions")
	delete(status, xr.FieldObservedGeneration)
	isSystem := func(c commonv1.Condition) bool { return commonv1.IsSystemConditionType(c.Type) }
	return []any{status, slices.DeleteFunc(xr.New(obj, false).Conditions(), isSystem)}
}
