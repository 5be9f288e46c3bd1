// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// CanLag reports whether a resource could look healthy after a write that its controller has yet to
// process or to complete. That is so for every managed resource, and for any other object that has a
// status without an observed generation. before is nil if it is unknown, or the object is new.
func CanLag(before, after *unstructured.Unstructured) bool {
	status, _ := after.Object["status"].(map[string]any)
	switch r := newResource(after); {
	case protect.IsManaged(after):
		return true
	case len(status) == 0:
		return false
	case before != nil && before.GetGeneration() == after.GetGeneration() && !maps.Equal(annotationsOf(before), annotationsOf(after)):
		return true // No generation covers an annotation.
	default:
		return status[xr.FieldObservedGeneration] == nil && r.observedGeneration() == 0
	}
}

// annotationsOf omits the annotations that caches drop.
func annotationsOf(obj *unstructured.Unstructured) map[string]string {
	return (&unstructured.Unstructured{Object: xr.View(obj)}).GetAnnotations()
}
