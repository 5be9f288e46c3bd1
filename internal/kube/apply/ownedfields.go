// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/crosswatch-io/crosswatch/internal/kube/jsonhash"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// fields is a decoded FieldsV1 tree. Each key selects a child of a value, and a leaf is owned as a
// whole.
//
//	f:<name>   a map field
//	k:<json>   the list items with these keys
//	v:<json>   the list item with this scalar value
//	i:<index>  the list item at this index
//	.          the value itself
type fields map[string]any

const itself = "."

func (f fields) at(key string) fields {
	child, _ := f[key].(map[string]any)
	return child
}

// isLeaf also accepts the form in which informers store an empty map that another manager has filled.
func (f fields) isLeaf() bool {
	onlyItself := len(f) == 1 && f[itself] != nil
	return len(f) == 0 || onlyItself
}

func (f fields) parts() []string {
	return slices.DeleteFunc(sortedKeys(f), func(key string) bool { return key == itself })
}

// ownEntry returns the fields that a manager applied through the subresource, and whether it has an
// entry for the object's API version. The result aliases live.
func ownEntry(live *unstructured.Unstructured, manager, subresource string) (fields, bool) {
	set, version, ok := appliedBy(live, manager, subresource)
	return set, ok && version == live.GetAPIVersion()
}

// appliedBy returns the fields that the manager applied, and the API version of its last apply.
func appliedBy(live *unstructured.Unstructured, manager, subresource string) (set fields, version string, found bool) {
	for _, entry := range xr.ManagedFields(live) {
		if entry.Manager == manager && entry.Applied && entry.Subresource == subresource {
			return entry.Fields, entry.APIVersion, entry.Fields != nil
		}
	}
	return nil, "", false
}

// A part is the child of a value that a FieldsV1 key selects.
type part struct {
	key string
	// values has more than one element only if list items have duplicate keys.
	values []any
	// index is the list position of the first value, or -1 if there is none. It is 0 for a map
	// field.
	index int
}

// partsOf resolves every key against a value. List items are returned in list order, which is
// significant to server-side apply.
func (f fields) partsOf(in any) []part {
	keys := f.parts()
	out := make([]part, 0, len(keys))
	for _, key := range keys {
		out = append(out, resolve(key, in))
	}
	slices.SortStableFunc(out, func(a, b part) int { return cmp.Compare(a.index, b.index) })
	return out
}

func resolve(key string, in any) part {
	element, err := fieldpath.DeserializePathElement(key)
	if err != nil {
		return part{key: key} // An unknown key selects nothing.
	}
	list, _ := in.([]any)
	switch {
	case element.FieldName != nil:
		if v, ok := fieldOf(in, *element.FieldName); ok {
			return part{key: key, values: []any{v}}
		}
	case element.Key != nil:
		return matching(key, list, func(item any) bool { return hasKeys(item, *element.Key) })
	case element.Value != nil:
		return matching(key, list, func(item any) bool { return isSame((*element.Value).Unstructured(), item) })
	case element.Index != nil && *element.Index >= 0 && *element.Index < len(list):
		return part{key: key, values: []any{list[*element.Index]}, index: *element.Index}
	}
	return part{key: key}
}

func fieldOf(in any, name string) (any, bool) {
	m, _ := in.(map[string]any)
	v, ok := m[name]
	return v, ok
}

// hasKeys also matches a list item that omits some of the keys, because managed fields include the
// keys that the API server defaulted.
func hasKeys(item any, keys value.FieldList) bool {
	found := false
	for _, key := range keys {
		v, ok := fieldOf(item, key.Name)
		if ok && !isSame(key.Value.Unstructured(), v) {
			return false
		}
		found = found || ok
	}
	return found
}

func matching(key string, list []any, match func(item any) bool) part {
	out := part{key: key, index: -1}
	for i, item := range list {
		if !match(item) {
			continue
		}
		if out.index < 0 {
			out.index = i
		}
		out.values = append(out.values, item)
	}
	return out
}

// hashFields hashes a field set and the live values of its fields. The order of owned list items
// matters. If the desired map or list is empty, its entries belong to other managers and only its
// presence matters.
func hashFields(set fields, live, desired any) uint64 {
	_, ownsItself := set[itself]
	hash := jsonhash.Of(ownsItself)
	for _, p := range set.partsOf(live) {
		values := jsonhash.EmptyList
		wanted := first(resolve(p.key, desired).values)
		for _, v := range p.values {
			values = jsonhash.Append(values, hashValue(set.at(p.key), v, wanted))
		}
		hash = jsonhash.Append(hash, jsonhash.Field(p.key, values))
	}
	return hash
}

func hashValue(set fields, live, desired any) uint64 {
	switch {
	case !set.isLeaf():
		return hashFields(set, live, desired)
	case isContainer(live) && isContainer(desired) && isEmpty(desired):
		return jsonhash.EmptyMap
	}
	return jsonhash.Of(live)
}

func isContainer(v any) bool {
	switch v.(type) {
	case map[string]any, []any:
		return true
	}
	return false
}

func first(values []any) any {
	if len(values) == 0 {
		return nil
	}
	return values[0]
}

// covers reports whether set contains exactly the desired fields, with the desired values and list
// order. Empty differs from absent: an empty selector matches everything, while an absent one may
// match nothing.
func covers(set fields, desired, live any) bool {
	if set.isLeaf() {
		return len(set) == 0 && isSame(desired, live)
	}
	parts := set.partsOf(desired)
	if len(parts) != length(desired) {
		return false
	}
	index := 0
	for _, wanted := range parts {
		p := resolve(wanted.key, live)
		if len(wanted.values) != 1 || len(p.values) > 1 || p.index < index {
			return false
		}
		if !covers(set.at(p.key), wanted.values[0], first(p.values)) {
			return false
		}
		index = p.index
	}
	return true
}

func length(v any) int {
	switch v := v.(type) {
	case map[string]any:
		return len(v)
	case []any:
		return len(v)
	}
	return 0
}

// extract returns a copy of live that contains only the fields in set.
func extract(set fields, live any) any {
	if len(set) == 0 {
		return runtime.DeepCopyJSONValue(live)
	}
	switch live := live.(type) {
	case map[string]any:
		return extractMap(set, live)
	case []any:
		return extractList(set, live)
	}
	return live
}

func extractMap(set fields, live map[string]any) map[string]any {
	out := map[string]any{}
	for _, key := range set.parts() {
		name, isField := strings.CutPrefix(key, "f:")
		if value, ok := live[name]; ok && isField {
			out[name] = extract(set.at(key), value)
		}
	}
	return out
}

// extractList preserves the live order, which is significant to server-side apply.
func extractList(set fields, live []any) []any {
	out := []any{}
	for _, item := range live {
		one := []any{item}
		for _, key := range set.parts() {
			if strings.HasPrefix(key, "i:") || len(resolve(key, one).values) == 0 {
				continue
			}
			out = append(out, withKeys(key, extract(set.at(key), item), item))
			break
		}
	}
	return out
}

// withKeys adds a list item's merge keys, which the manager may not own.
func withKeys(key string, extracted, item any) any {
	out, ok := extracted.(map[string]any)
	element, err := fieldpath.DeserializePathElement(key)
	if !ok || err != nil || element.Key == nil {
		return extracted
	}
	for _, field := range *element.Key {
		if v, ok := fieldOf(item, field.Name); ok {
			out[field.Name] = v
		}
	}
	return out
}

// Owned returns a copy of the fields that a manager applied through the subresource, without type
// and metadata, as the base for a partial update. It includes fields applied in an earlier API
// version. The result is never nil.
func Owned(live *unstructured.Unstructured, manager, subresource string) map[string]any {
	set, _, ok := appliedBy(live, manager, subresource)
	if !ok || len(set) == 0 {
		return map[string]any{}
	}
	out := extractMap(set, live.Object)
	delete(out, "metadata")
	return out
}

// sortedKeys allocates only once, unlike slices.Sorted.
func sortedKeys(m map[string]any) []string {
	keys := slices.AppendSeq(make([]string, 0, len(m)), maps.Keys(m))
	slices.Sort(keys)
	return keys
}

func isEmpty(v any) bool {
	switch v := v.(type) {
	case nil:
		return true
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	}
	return false
}

// isSame reports whether two JSON values are equal. Numbers are compared by value: 1 equals 1.0.
func isSame(a, b any) bool {
	return value.Equals(value.NewValueInterface(a), value.NewValueInterface(b))
}
