// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// restoreMarker returns the path of a field that marks an object without a controller as a composed
// resource or a connection Secret. It returns nil for any other object.
func restoreMarker(live *unstructured.Unstructured, in Request) []string {
	switch {
	case live.GetUID() == in.Owner || metav1.GetControllerOfNoCopy(live) != nil:
		return nil
	case live.GetAnnotations()[v1.AnnotationCompositionResourceName] != "":
		return []string{"metadata", "annotations", v1.AnnotationCompositionResourceName}
	case live.Object["type"] == xr.SecretTypeConnection:
		return []string{"type"}
	}
	return nil
}

// restoreEntry returns the index of the managed fields entry of the client that restored the object,
// or -1. Informers drop that entry, so live must come from the API server.
func restoreEntry(live *unstructured.Unstructured, in Request) int {
	marker := restoreMarker(live, in)
	if marker == nil {
		return -1
	}
	return slices.IndexFunc(xr.ManagedFields(live), func(e xr.ManagedFieldsEntry) bool {
		return e.Owns(marker...) && e.Manager != in.FieldManager && e.Manager != v1.ClientSideManager && !v1.IsOwner(e.Manager)
	})
}

// releaseRestoredFields leaves the fields of a restore entry without an owner. The entry covers the
// whole object, so no field could otherwise be removed when the pipeline stops desiring it. The
// fields are not taken over, because they include those that providers and other controllers set.
func releaseRestoredFields(entry *metav1.ManagedFieldsEntry, manager string) {
	entry.Manager = manager
	entry.Operation = metav1.ManagedFieldsOperationApply
	// The API server drops an empty entry, and would then assign all fields to "before-first-apply".
	entry.FieldsV1 = metav1.NewFieldsV1(`{"f:metadata":{"f:ownerReferences":{}}}`)
}
