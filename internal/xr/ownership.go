// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// A ManagedFieldsEntry is one entry of metadata.managedFields.
type ManagedFieldsEntry struct {
	Manager, Subresource, APIVersion string
	// Applied is true for the Apply operation and false for Update.
	Applied bool
	// Fields is the FieldsV1 tree. It is shared with the object and must not be modified.
	Fields map[string]any
}

// ManagedFields returns an object's managed fields without copying or encoding their field sets.
func ManagedFields(u *unstructured.Unstructured) []ManagedFieldsEntry {
	raw := nestedSlice(u.Object, "metadata", "managedFields")
	entries := make([]ManagedFieldsEntry, len(raw))
	for i, item := range raw {
		entry, _ := item.(map[string]any)
		fields, _ := entry["fieldsV1"].(map[string]any)
		entries[i] = ManagedFieldsEntry{
			Manager: nestedString(entry, "manager"), Subresource: nestedString(entry, "subresource"), APIVersion: nestedString(entry, "apiVersion"),
			Applied: nestedString(entry, "operation") == string(metav1.ManagedFieldsOperationApply), Fields: fields,
		}
	}
	return entries
}

// Owns reports whether the entry contains the field at the path, or a field below it.
func (e ManagedFieldsEntry) Owns(path ...string) bool {
	fields := e.Fields
	for _, name := range path {
		fields, _ = fields["f:"+name].(map[string]any)
	}
	return fields != nil
}

// OmitUserFields removes from x, which the manager is about to apply, the fields that a user has
// set to the same value on the live XR. Applying them would make the manager a co-owner, and the
// user's next server-side apply of another value would fail with a conflict.
func (x XR) OmitUserFields(live XR, manager string) {
	for _, path := range [][]string{
		{"metadata", "annotations", v1.AnnotationGeneratedNames},
		{"metadata", "annotations", v1.AnnotationRestoreAfter},
		x.machinery("resourceRefs"),
	} {
		if !reflect.DeepEqual(nestedValue(x.Object, path...), nestedValue(live.Object, path...)) || live.appliedOnlyBy(manager, path) {
			continue
		}
		x.set(nil, path...)
		// Applying an empty map would claim the map itself.
		for n := len(path) - 1; n > 0; n-- {
			if parent, _ := nestedValue(x.Object, path[:n]...).(map[string]any); len(parent) == 0 {
				x.set(nil, path[:n]...)
			}
		}
	}
}

// ResourceRefsAppliedBy reports whether the XR's references are the list that the manager applied.
// Otherwise a user has removed or replaced the list, or none has been written yet.
func (x XR) ResourceRefsAppliedBy(manager string) bool {
	return x.appliedOnlyBy(manager, x.machinery("resourceRefs"))
}

// appliedOnlyBy reports whether the manager, and no other, applied the field at the path.
func (x XR) appliedOnlyBy(manager string, path []string) bool {
	found := false
	for _, entry := range ManagedFields(x.Unstructured) {
		if entry.Applied && entry.Owns(path...) {
			if entry.Manager != manager {
				return false
			}
			found = true
		}
	}
	return found
}
