// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// CanLag reports whether a resource could look healthy after an update that its controller has yet
// to process or to complete. That is so if it reports no generation, or updates asynchronously.
func CanLag(before, after *unstructured.Unstructured) bool {
	conditions := newResource(before).Conditions
	has := func(match func(commonv1.Condition) bool) bool { return slices.ContainsFunc(conditions, match) }
	switch {
	case len(conditions) == 0:
		return false
	// An imported Upjet resource has had no operation yet, so only its group identifies it.
	case strings.HasSuffix(before.GroupVersionKind().Group, ".upbound.io"),
		has(func(c commonv1.Condition) bool {
			return c.Type == typeAsyncOperation || c.Type == typeLastAsyncOperation
		}):
		return true
	case before.GetGeneration() == after.GetGeneration() && !maps.Equal(annotationsOf(before), annotationsOf(after)):
		return true // No generation covers an annotation, such as the external name.
	}
	return xr.New(before, false).ObservedGeneration() == nil && newResource(before).observedGeneration() == 0
}

// annotationsOf omits the annotations that caches drop.
func annotationsOf(obj *unstructured.Unstructured) map[string]string {
	return (&unstructured.Unstructured{Object: xr.View(obj)}).GetAnnotations()
}
