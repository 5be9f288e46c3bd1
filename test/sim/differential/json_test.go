// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package differential

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"
)

func toJSON(value any) string {
	raw, err := json.Marshal(value)
	utilruntime.Must(err)
	return string(raw)
}

func fromYAML[T any](text string) (value T) {
	utilruntime.Must(yaml.Unmarshal([]byte(text), &value))
	return value
}

func sortedKeys[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }

// get returns the value at a path such as "spec.ports.0.name", or the zero value.
func get[T any](node any, path string) T {
	for key := range strings.SplitSeq(path, ".") {
		list, _ := node.([]any)
		fields, _ := node.(map[string]any)
		node = fields[key]
		if i, err := strconv.Atoi(key); err == nil && i < len(list) {
			node = list[i]
		}
	}
	value, _ := node.(T)
	return value
}

// set stores a copy of value at path and returns the updated node. Maps are updated in place and
// created as needed. A nil value removes the field or list item.
func set(node any, path string, value any) any {
	if path == "" {
		return runtime.DeepCopyJSONValue(value)
	}
	if node == nil && value == nil {
		return nil
	}
	key, rest, _ := strings.Cut(path, ".")
	if list, ok := node.([]any); ok {
		if i, err := strconv.Atoi(key); err == nil && i < len(list) {
			list[i] = set(list[i], rest, value)
		}
		return slices.DeleteFunc(list, func(item any) bool { return item == nil })
	}
	fields, ok := node.(map[string]any)
	if !ok {
		fields = map[string]any{}
	}
	if fields[key] = set(fields[key], rest, value); fields[key] == nil {
		delete(fields, key)
	}
	return fields
}

// descendants returns path and all paths below it that exist in root, in a stable order.
func descendants(root any, path string) []string {
	paths := []string{path}
	switch node := get[any](root, path).(type) {
	case nil:
		return nil
	case map[string]any:
		for _, key := range sortedKeys(node) {
			paths = append(paths, descendants(root, path+"."+key)...)
		}
	case []any:
		for i := range node {
			paths = append(paths, descendants(root, path+"."+strconv.Itoa(i))...)
		}
	}
	return paths
}
