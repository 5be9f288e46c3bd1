// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"reflect"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/queue"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

// Bursts returns the options with which an XR's changes wait for each other, for up to maxDelay.
func Bursts(maxDelay time.Duration) engine.BurstOptions {
	return engine.BurstOptions{MaxDelay: maxDelay, Classify: classifyComposed}
}

func classifyComposed(old, current *unstructured.Unstructured) queue.Change {
	switch {
	case current == nil, old != nil && isSetback(old, current):
		return queue.Setback
	case health.IsManaged(current) && !health.IsReady(current) && isFirstReconcile(old, current):
		return queue.Progress
	}
	return queue.Composed
}

// isFirstReconcile reports whether a managed resource is new to its provider, which writes the metadata
// several times, and then the first conditions.
func isFirstReconcile(old, current *unstructured.Unstructured) bool {
	if old == nil {
		return true
	}
	if hasConditions(old) {
		return false
	}
	return hasConditions(current) || reflect.DeepEqual(old.Object["status"], current.Object["status"])
}

// isSetback reports whether a resource has started to fail or to terminate, which a rollout must learn
// at once, or may have drifted, which the circuit breaker must count. The API server removes a field
// from the XR's managed fields when another client changes its value.
func isSetback(old, current *unstructured.Unstructured) bool {
	if health.HasFailed(current) && !health.HasFailed(old) {
		return true
	}
	if current.GetDeletionTimestamp() != nil && old.GetDeletionTimestamp() == nil {
		return true
	}
	return !reflect.DeepEqual(appliedFields(old), appliedFields(current))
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
