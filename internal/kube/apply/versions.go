// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/xr"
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

func namesAnotherVersion(live *unstructured.Unstructured) bool {
	return slices.ContainsFunc(xr.ManagedFields(live), func(e xr.ManagedFieldsEntry) bool { return e.APIVersion != live.GetAPIVersion() })
}
