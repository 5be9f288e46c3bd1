// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"iter"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// Stored format 2 has an annotation on a kept Secret for each managed resource that needs it. Its label names only
// one of them, and is absent from a composed Secret that was detached.

const keptEntryPrefix = "kept-for.crosswatch.io/"

// IsKeptEntry reports whether the annotation is one that KeptMigration removes.
func IsKeptEntry(key string) bool { return strings.HasPrefix(key, keptEntryPrefix) }

func keptEntries(obj *unstructured.Unstructured) iter.Seq[types.UID] {
	return func(yield func(types.UID) bool) {
		annotations, _ := nestedValue(obj.Object, "metadata", "annotations").(map[string]any)
		for key := range annotations {
			if uid, isEntry := strings.CutPrefix(key, keptEntryPrefix); isEntry && !yield(types.UID(uid)) {
				return
			}
		}
	}
}

// KeptMigration returns the values for a JSON merge patch that replace an object's entries with its label. Both maps
// are empty if it has none. The UID of a managed resource that is gone is as good as KeptPermanently.
func KeptMigration(obj *unstructured.Unstructured) (labels, annotations map[string]any) {
	labels, annotations = map[string]any{}, map[string]any{}
	for uid := range keptEntries(obj) {
		annotations[keptEntryPrefix+string(uid)] = nil
	}
	if len(annotations) == 0 {
		return labels, annotations
	}
	labels[LabelKeptFor] = KeptFor(obj)
	if len(obj.GetOwnerReferences()) == 0 {
		labels[LabelLeftover] = "true" // An XR that uses the Secret removes it.
	}
	return labels, annotations
}
