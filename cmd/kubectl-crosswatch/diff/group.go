// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/preview"
)

// identityFields differ between objects that are otherwise identical.
var identityFields = fieldPaths{
	{"metadata", "name"},
	{"metadata", "generateName"},
	{"metadata", "namespace"},
	{"metadata", "ownerReferences"},
	{"metadata", "annotations", v1.AnnotationCompositionResourceName},
	{"metadata", "labels", v1.LabelComposite},
	{"metadata", "labels", v1.LabelClaimName},
	{"metadata", "labels", v1.LabelClaimNamespace},
}

// changeOrder puts the most dangerous changes first.
var changeOrder = []preview.ChangeType{preview.ChangeRemoved, preview.ChangeAdded, preview.ChangeModified}

// groupChanges sorts the changes by changeOrder and groups the identical ones.
func groupChanges(changes []change) [][]change {
	groups := groupBy(changes, change.fingerprint)
	slices.SortStableFunc(groups, func(a, b []change) int {
		return slices.Index(changeOrder, a[0].Type) - slices.Index(changeOrder, b[0].Type)
	})
	return groups
}

// groupBy preserves the order of the items.
func groupBy[T any](items []T, keyOf func(T) string) [][]T {
	var groups [][]T
	index := map[string]int{}
	for _, item := range items {
		key := keyOf(item)
		if i, ok := index[key]; ok {
			groups[i] = append(groups[i], item)
		} else {
			index[key] = len(groups)
			groups = append(groups, []T{item})
		}
	}
	return groups
}

// fingerprint is equal for changes that set the same fields of a kind from and to the same values.
func (c change) fingerprint() string {
	before, after := c.before, c.after
	if c.Type != preview.ChangeModified {
		before, after = withoutPaths(before, identityFields), withoutPaths(after, identityFields)
	}
	return string(appendDelta(fmt.Appendln(nil, c.Type, c.APIVersion, c.Kind, c.LostKeys), "", before, after))
}

// appendDelta appends the path and both values of each field that differs.
func appendDelta(delta []byte, path string, before, after any) []byte {
	if reflect.DeepEqual(before, after) {
		return delta
	}
	switch before := before.(type) {
	case map[string]any:
		if after, ok := after.(map[string]any); ok {
			for _, key := range sets.List(sets.KeySet(before).Union(sets.KeySet(after))) {
				delta = appendDelta(delta, fmt.Sprintf("%s[%q]", path, key), before[key], after[key])
			}
			return delta
		}
	case []any:
		if after, ok := after.([]any); ok && len(before) == len(after) {
			for i := range before {
				delta = appendDelta(delta, fmt.Sprintf("%s[%d]", path, i), before[i], after[i])
			}
			return delta
		}
	}
	return fmt.Appendf(delta, "%s %#v %#v\n", path, before, after) // fmt sorts map keys
}
