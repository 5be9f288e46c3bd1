// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// MigrateManagedFields transfers the fields that Crossplane applied to in.FieldManager, so that
// later applies can remove them. It returns the stored object, in.Live if no migration was needed,
// or nil if the object was deleted. The object must be the XR or one of its resources.
func (a *Applier) MigrateManagedFields(ctx context.Context, in Request) (*unstructured.Unstructured, error) {
	if in.Live == nil || !hasPredecessor(in.Live, in) && restoreMarker(in.Live, in) == nil {
		return in.Live, nil
	}
	objects, name := a.resource(in), in.Object.GetName()
	var stored *unstructured.Unstructured
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		live, err := objects.Get(ctx, name, metav1.GetOptions{}) // Informers cache only some managed fields.
		if err != nil {
			return err
		}
		if stored = live; !hasPredecessor(live, in) && restoreEntry(live, in) < 0 {
			return nil // Already migrated; the cache is stale.
		}
		entries, err := migratedEntries(live, in)
		if err != nil {
			return err
		}
		patch, err := json.Marshal(map[string]any{"metadata": map[string]any{
			"uid": in.Live.GetUID(), "resourceVersion": live.GetResourceVersion(), "managedFields": entries,
		}})
		if err != nil {
			return fmt.Errorf("cannot write managed fields: %w", err)
		}
		write := history.StartWrite(ctx, "patch", live, "")
		stored, err = objects.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: in.FieldManager})
		write.End(queryv1alpha1.WriteUpdate, err)
		return err
	})
	if apierror.IsObjectNotFound(err) {
		return nil, nil
	}
	return stored, apierror.Stable(err)
}

func hasPredecessor(live *unstructured.Unstructured, in Request) bool {
	return clientSideEntry(live, in) >= 0 || slices.ContainsFunc(xr.ManagedFields(live), func(e xr.ManagedFieldsEntry) bool {
		return e.Applied && v1.IsPredecessor(e.Manager, in.FieldManager)
	})
}

// migratedEntries returns the managed fields after migration. The field manager has one apply entry
// per subresource.
func migratedEntries(live *unstructured.Unstructured, in Request) ([]metav1.ManagedFieldsEntry, error) {
	entries, err := upgradeClientSideEntry(live, in)
	if err != nil {
		return nil, err
	}
	manager := in.FieldManager
	if i := restoreEntry(live, in); i >= 0 {
		releaseRestoredFields(&entries[i], manager)
	}
	return mergeEntries(entries, manager)
}

// mergeEntries merges the apply entries of the manager and its predecessors.
func mergeEntries(entries []metav1.ManagedFieldsEntry, manager string) ([]metav1.ManagedFieldsEntry, error) {
	var out []metav1.ManagedFieldsEntry
	for _, entry := range entries {
		if entry.Operation != metav1.ManagedFieldsOperationApply || entry.Manager != manager && !v1.IsPredecessor(entry.Manager, manager) {
			out = append(out, entry)
			continue
		}
		entry.Manager = manager
		same := slices.IndexFunc(out, func(e metav1.ManagedFieldsEntry) bool {
			return e.Manager == manager && e.Operation == entry.Operation && e.Subresource == entry.Subresource
		})
		if same < 0 {
			out = append(out, entry)
			continue
		}
		union, err := unionOf(out[same].FieldsV1, entry.FieldsV1)
		if err != nil {
			return nil, err
		}
		out[same].FieldsV1 = union
	}
	return out, nil
}

func unionOf(a, b *metav1.FieldsV1) (*metav1.FieldsV1, error) {
	left, leftErr := decodeFields(a)
	right, rightErr := decodeFields(b)
	if err := cmp.Or(leftErr, rightErr); err != nil {
		return nil, err
	}
	return encodeFields(left.Union(right))
}

func decodeFields(fields *metav1.FieldsV1) (*fieldpath.Set, error) {
	set := &fieldpath.Set{}
	if fields == nil {
		return set, nil
	}
	if err := set.FromJSON(fields.GetRawReader()); err != nil {
		return nil, fmt.Errorf("cannot decode managed fields: %w", err)
	}
	return set, nil
}

func encodeFields(set *fieldpath.Set) (*metav1.FieldsV1, error) {
	raw, err := set.ToJSON()
	if err != nil {
		return nil, fmt.Errorf("cannot encode managed fields: %w", err)
	}
	return metav1.NewFieldsV1(string(raw)), nil
}
