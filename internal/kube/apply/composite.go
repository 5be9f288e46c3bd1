// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// updatedFields are the fields of an XR that Crossplane sets with an update.
var updatedFields = [][]string{
	{"metadata", "finalizers"},
	{"metadata", "labels"},
	{"spec", "crossplane", "compositionRef"},
	{"spec", "crossplane", "compositionRevisionRef"},
	{"spec", "compositionRef"},
	{"spec", "compositionRevisionRef"},
	{"spec", "writeConnectionSecretToRef"},
}

// MigrateXR gives the fields that Crossplane or the operator wrote to an XR the managers that the
// operator uses, in the XR's API version. It must succeed before resourceRefs is applied. It returns
// the stored XR, live if no migration was needed, or nil if the XR was deleted.
func (a *Applier) MigrateXR(ctx context.Context, resource schema.GroupVersionResource, live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	in := Request{Owner: live.GetUID(), Object: live, Live: live, Resource: resource, FieldManager: v1.CompositeFieldManager}
	if !hasPredecessor(live, in) && !hasOutdatedEntry(live) && len(takenOverFields(live)) == 0 {
		return live, nil
	}
	return a.editEntries(ctx, in, func(live *unstructured.Unstructured) ([]metav1.ManagedFieldsEntry, error) {
		entries, err := currentEntries(live.GetManagedFields(), live.GetAPIVersion())
		if err != nil {
			return nil, err
		}
		live = live.DeepCopy()
		live.SetManagedFields(entries)
		if err := releaseTakenOverFields(live); err != nil {
			return nil, err
		}
		return migratedEntries(live, in)
	})
}

// MigrateClaim is like MigrateXR for a claim, which the operator never applies.
func (a *Applier) MigrateClaim(ctx context.Context, resource schema.GroupVersionResource, live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if !hasOutdatedEntry(live) {
		return live, nil
	}
	in := Request{Object: live, Live: live, Resource: resource, FieldManager: v1.ClientSideManager}
	return a.editEntries(ctx, in, func(live *unstructured.Unstructured) ([]metav1.ManagedFieldsEntry, error) {
		return currentEntries(live.GetManagedFields(), live.GetAPIVersion())
	})
}

func setOf(paths [][]string) *fieldpath.Set {
	set := fieldpath.NewSet()
	for _, names := range paths {
		path := make(fieldpath.Path, len(names))
		for i := range names {
			path[i].FieldName = &names[i]
		}
		set.Insert(path)
	}
	return set
}

// takenOverFields returns the updatedFields whose content a claim, a parent XR or a user has applied
// with another value. The update that created such a reference still owns the object around the
// name. An apply that omits the reference would leave that object empty, and be rejected.
func takenOverFields(live *unstructured.Unstructured) (paths [][]string) {
	entries := xr.ManagedFields(live)
	for _, path := range updatedFields {
		isApplied := func(e xr.ManagedFieldsEntry) bool { return e.Applied && e.Owns(path...) }
		ownsOnlyObject := func(e xr.ManagedFieldsEntry) bool {
			set := fields(e.Fields)
			for _, name := range path {
				set = set.at("f:" + name)
			}
			return !e.Applied && e.Manager == v1.ClientSideManager && set != nil && len(set.parts()) == 0
		}
		if slices.ContainsFunc(entries, isApplied) && slices.ContainsFunc(entries, ownsOnlyObject) {
			paths = append(paths, path)
		}
	}
	return paths
}

// releaseTakenOverFields removes takenOverFields from the object's update entries.
func releaseTakenOverFields(live *unstructured.Unstructured) error {
	entries := live.GetManagedFields()
	paths := setOf(takenOverFields(live))
	for i, entry := range entries {
		if paths.Empty() || entry.Manager != v1.ClientSideManager {
			continue
		}
		all, err := decodeFields(entry.FieldsV1)
		if err != nil {
			return err
		}
		if entries[i].FieldsV1, err = encodeFields(all.Difference(paths)); err != nil {
			return err
		}
	}
	live.SetManagedFields(entries)
	return nil
}

// followsVersion reports whether the controller of an XR or claim wrote an entry. The apply of the
// status is not included, because each reconcile renews it.
func followsVersion(manager, subresource string, applied bool) bool {
	if applied {
		return subresource == "" && manager == v1.CompositeFieldManager
	}
	return manager == v1.ClientSideManager
}

func hasOutdatedEntry(live *unstructured.Unstructured) bool {
	return slices.ContainsFunc(xr.ManagedFields(live), func(e xr.ManagedFieldsEntry) bool {
		return followsVersion(e.Manager, e.Subresource, e.Applied) && e.APIVersion != live.GetAPIVersion()
	})
}

// currentEntries moves the controller's entries to the version. Their fields are seldom written
// again, so they would outlive the version in which they were written.
func currentEntries(entries []metav1.ManagedFieldsEntry, version string) ([]metav1.ManagedFieldsEntry, error) {
	for i, e := range entries {
		if followsVersion(e.Manager, e.Subresource, e.Operation == metav1.ManagedFieldsOperationApply) {
			entries[i].APIVersion = version
		}
	}
	return mergeDuplicates(entries)
}
