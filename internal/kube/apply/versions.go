// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// removedVersion is part of the error with which the API server rejects every apply to a custom
// resource while a managed fields entry names a version that the CRD no longer has. The error has
// no reason of its own.
const removedVersion = "request to convert CR to an invalid group/version"

// sendDespiteRemovedVersion moves the managed fields to the object's version if the API server
// cannot convert them. While a version exists, the API server's conversion is more accurate.
func (a *Applier) sendDespiteRemovedVersion(ctx context.Context, in Request) (*unstructured.Unstructured, error) {
	result, err := a.sendAllowingEmpty(ctx, in)
	if err == nil || !strings.Contains(err.Error(), removedVersion) {
		return result, err
	}
	var readVersion string
	stored, moveErr := a.editEntries(ctx, in, func(live *unstructured.Unstructured) ([]metav1.ManagedFieldsEntry, error) {
		readVersion = live.GetResourceVersion()
		return inVersion(live.GetManagedFields(), live.GetAPIVersion())
	})
	if moveErr != nil {
		return nil, fmt.Errorf("cannot replace a removed API version in the managed fields: %w", moveErr)
	}
	// The optimistic lock must skip only this write.
	if stored != nil && in.Live != nil && in.Live.GetResourceVersion() == readVersion {
		in.Live = stored
	}
	return a.sendAllowingEmpty(ctx, in)
}

// inVersion moves the entries of all managers to the version, because any one that names a removed
// version blocks all applies. It modifies entries. A field whose path differs between the versions
// loses its owner and keeps its value.
func inVersion(entries []metav1.ManagedFieldsEntry, version string) ([]metav1.ManagedFieldsEntry, error) {
	for i := range entries {
		entries[i].APIVersion = version
	}
	return mergeDuplicates(entries)
}

// withoutRemovedVersions moves the entries to the object's version if one of them names a removed
// version. The API server reports no error for such a write: Kubernetes 1.37 keeps the old entries,
// and 1.34 erases all entries. A dry run therefore comes first.
func (a *Applier) withoutRemovedVersions(ctx context.Context, in Request, live *unstructured.Unstructured, entries []metav1.ManagedFieldsEntry,
) ([]metav1.ManagedFieldsEntry, error) {
	namesAnotherVersion := func(e metav1.ManagedFieldsEntry) bool { return e.APIVersion != live.GetAPIVersion() }
	if !slices.ContainsFunc(entries, namesAnotherVersion) {
		return entries, nil
	}
	result, err := a.writeEntries(ctx, in, live, entries, metav1.DryRunAll)
	if err != nil {
		return nil, err
	}
	erased := len(result.GetManagedFields()) == 0
	ignored := reflect.DeepEqual(result.GetManagedFields(), live.GetManagedFields())
	if erased || ignored {
		return inVersion(entries, live.GetAPIVersion())
	}
	return entries, nil
}
