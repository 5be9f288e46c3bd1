// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"maps"
	"unique"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// Summaries returns, for each XR, the fields that determine whether a change to a Composition or
// Function affects it: its type, namespace, name and deletion timestamp, the fields that select its
// Composition and revision, and the status of its Synced and DeletionsHeld conditions. A deleting XR
// that has recorded a deletion policy also has that record and its finalizers.
//
// Most XRs of a kind differ only in namespace and name. Their summaries are decoded once and share
// nested values, so they must not be modified.
func Summaries(xrs []*Entry) []*unstructured.Unstructured {
	decoded := map[unique.Handle[string]]map[string]any{}
	out := make([]*unstructured.Unstructured, 0, len(xrs))
	for _, e := range xrs {
		shared, ok := decoded[e.summary]
		if !ok {
			shared = entryCodec.decode(e.summary.Value())
			decoded[e.summary] = shared
		}
		content := maps.Clone(shared)
		metadata := maps.Clone(shared["metadata"].(map[string]any))
		metadata["namespace"] = e.GetNamespace()
		metadata["name"] = e.name
		content["metadata"] = metadata
		out = append(out, &unstructured.Unstructured{Object: content})
	}
	return out
}

// compositionFields are in spec.crossplane, or in the spec of a LegacyCluster XR.
var compositionFields = []string{
	"compositionRef", "compositionSelector",
	"compositionRevisionRef", "compositionRevisionSelector", "compositionUpdatePolicy",
}

// summarize returns an object's summary without its namespace and name. It applies to every kind,
// because an XR controller may start after its kind's informer.
func summarize(obj *unstructured.Unstructured) map[string]any {
	spec := pick(obj.Object["spec"], compositionFields...)
	spec["crossplane"] = pick(field[any](obj.Object, "spec", "crossplane"), compositionFields...)
	summary := pick(obj.Object, "apiVersion", "kind")
	summary["metadata"] = pick(obj.Object["metadata"], "deletionTimestamp")
	summary["spec"] = spec
	var conditions []any
	for _, c := range field[[]any](obj.Object, "status", "conditions") {
		if condition, _ := c.(map[string]any); condition["type"] == commonv1.TypeSynced || condition["type"] == commonv1.TypeDeletionsHeld {
			conditions = append(conditions, pick(condition, "type", "status"))
			summary["status"] = map[string]any{"conditions": conditions}
		}
	}
	if policy := field[string](obj.Object, "status", "crossplane", "deletionPolicy"); policy != "" && obj.GetDeletionTimestamp() != nil {
		status := pick(summary["status"], "conditions")
		status["crossplane"] = map[string]any{"deletionPolicy": policy}
		summary["metadata"] = pick(obj.Object["metadata"], "deletionTimestamp", "finalizers")
		summary["status"] = status
	}
	return summary
}

// pick returns the named fields of a value, or an empty map if it is not an object.
func pick(value any, names ...string) map[string]any {
	from, _ := value.(map[string]any)
	out := map[string]any{}
	for _, name := range names {
		if v, ok := from[name]; ok {
			out[name] = v
		}
	}
	return out
}

// field returns a nested value without copying it, or zero if it is missing or has another type.
func field[T any](content map[string]any, path ...string) T {
	value, _, _ := unstructured.NestedFieldNoCopy(content, path...)
	typed, _ := value.(T)
	return typed
}
