// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// controllerFields are written by Crossplane's other controllers, such as those of a nested XR, a
// claim or a Usage, under the same field manager as client-side composition. Functions do not return
// them, so migrating them would remove them with the next apply.
var controllerFields = fieldpath.NewSet(
	fieldpath.MakePathOrDie("metadata", "finalizers"),
	fieldpath.MakePathOrDie("metadata", "ownerReferences"),
	fieldpath.MakePathOrDie("metadata", "labels", "crossplane.io/in-use"),
	fieldpath.MakePathOrDie("metadata", "annotations", "crossplane.io/external-name"),
	fieldpath.MakePathOrDie("spec", "crossplane"),
	fieldpath.MakePathOrDie("spec", "compositionRef"),
	fieldpath.MakePathOrDie("spec", "compositionRevisionRef"),
	fieldpath.MakePathOrDie("spec", "compositionRevisionSelector"),
	fieldpath.MakePathOrDie("spec", "resourceRef"),
	fieldpath.MakePathOrDie("spec", "resourceRefs"),
	fieldpath.MakePathOrDie("spec", "writeConnectionSecretToRef"),
	fieldpath.MakePathOrDie("spec", "of", "resourceRef"),
	fieldpath.MakePathOrDie("spec", "by", "resourceRef"),
)

// clientSideEntry returns the index of the managed fields entry in which Crossplane recorded a
// client-side write of the fields that in.FieldManager now applies, or -1. For the XR itself,
// that is its status.
func clientSideEntry(live *unstructured.Unstructured, in Request) int {
	entries := xr.ManagedFields(live)
	serverSide := slices.ContainsFunc(entries, func(e xr.ManagedFieldsEntry) bool {
		if !e.Applied {
			return false
		}
		return e.Manager == in.FieldManager || v1.IsPredecessor(e.Manager, in.FieldManager)
	})
	return slices.IndexFunc(entries, func(e xr.ManagedFieldsEntry) bool {
		switch {
		case e.Applied || e.Manager != v1.ClientSideManager:
			return false
		case live.GetUID() == in.Owner:
			return e.Subresource == "status"
		case e.Subresource != "":
			return false
		}
		// Without the annotation, an entry next to a server-side apply belongs to another controller.
		return !serverSide || e.Owns("metadata", "annotations", v1.AnnotationCompositionResourceName)
	})
}

// upgradeClientSideEntry returns the object's managed fields with the client-side entry turned into
// an apply by in.FieldManager. Unlike client-go's csaupgrade, it leaves controllerFields behind.
func upgradeClientSideEntry(live *unstructured.Unstructured, in Request) ([]metav1.ManagedFieldsEntry, error) {
	entries := live.GetManagedFields()
	i := clientSideEntry(live, in)
	if i < 0 {
		return entries, nil
	}
	all, err := decodeFields(entries[i].FieldsV1)
	if err != nil {
		return nil, err
	}
	composed := all.RecursiveDifference(controllerFields)
	if isSecret(live) {
		// Crossplane patches a connection Secret and never removes a key, so a takeover must not.
		composed = composed.RecursiveDifference(fieldpath.NewSet(fieldpath.MakePathOrDie("data")))
	}

	upgraded := entries[i]
	upgraded.Manager = in.FieldManager
	upgraded.Operation = metav1.ManagedFieldsOperationApply
	if upgraded.FieldsV1, err = encodeFields(composed); err != nil {
		return nil, err
	}
	remaining := all.Difference(composed)
	if remaining.Empty() {
		entries[i] = upgraded
		return entries, nil
	}
	entries[i].FieldsV1, err = encodeFields(remaining)
	return append(entries, upgraded), err
}
