// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package jsonhash_test

import (
	"fmt"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"pgregory.net/rapid"

	"github.com/crosswatch-io/crosswatch/internal/kube/jsonhash"
)

// Values that are easily confused hash differently.
func TestDistinctValuesHashDifferently(t *testing.T) {
	values := []any{
		nil, false, true, int64(0), int64(1), 0.5, 1.5, 1e19, 1e20, int64(1 << 53), int64(1<<53 + 1), "", "0", "1", "true", "null", int32(1), []string{"a"},
		[]any{}, []any{nil}, []any{""}, []any{[]any{}}, []any{"a", "b"}, []any{"b", "a"}, []any{"ab"}, []any{"ab", ""}, []any{[]any{"a"}, "b"},
		map[string]any{}, map[string]any{"": nil}, map[string]any{"a": nil}, map[string]any{"a": map[string]any{}},
		map[string]any{"a": "b"}, map[string]any{"b": "a"}, map[string]any{"a": "b", "c": "d"}, map[string]any{"a": "d", "c": "b"},
	}
	seen := map[uint64]any{}
	for _, v := range values {
		h := jsonhash.Of(v)
		if earlier, ok := seen[h]; ok {
			t.Errorf("%#v and %#v hash alike", v, earlier)
		}
		seen[h] = v
	}
}

func TestHashMatchesValueEquality(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := drawTree(t, 3), drawTree(t, 3)
		if jsonhash.Of(a) != jsonhash.Of(runtime.DeepCopyJSONValue(a)) {
			t.Fatalf("a copy of %#v hashes differently", a)
		}
		if reflect.DeepEqual(a, b) != (jsonhash.Of(a) == jsonhash.Of(b)) {
			t.Fatalf("%#v and %#v: hash equality differs from value equality", a, b)
		}
	})
}

// drawTree generates a JSON value from a small alphabet, so that equal values are common.
func drawTree(t *rapid.T, depth int) any {
	leaves := []any{nil, true, int64(1), 1.5, "", "a"}
	shape := rapid.IntRange(0, 5).Draw(t, "shape")
	if depth == 0 || shape < 3 {
		return rapid.SampledFrom(leaves).Draw(t, "leaf")
	}
	n := rapid.IntRange(0, 3).Draw(t, "size")
	if shape == 3 {
		items := make([]any, 0, n)
		for range n {
			items = append(items, drawTree(t, depth-1))
		}
		return items
	}
	fields := map[string]any{}
	for i := range n {
		fields[fmt.Sprint("k", i)] = drawTree(t, depth-1)
	}
	return fields
}

func TestWholeFloatEqualsInteger(t *testing.T) {
	if jsonhash.Of([]any{0.0, -1.0}) != jsonhash.Of([]any{int64(0), int64(-1)}) {
		t.Error("equal numbers have different hashes")
	}
}
