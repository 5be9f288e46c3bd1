// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"runtime"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/rand"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// values generates JSON values.
func values(depth int) *rapid.Generator[any] {
	text := rapid.SampledFrom([]string{"", "a", "b", "true", "1"})
	leaves := []*rapid.Generator[any]{
		rapid.Just[any](nil), rapid.Just[any](true), text.AsAny(),
		rapid.Int64().AsAny(), rapid.SampledFrom([]float64{0, 1, 0.5}).AsAny(),
	}
	if depth == 0 {
		return rapid.OneOf(leaves...)
	}
	return rapid.OneOf(append(leaves,
		rapid.SliceOfN(values(depth-1), 0, 3).AsAny(),
		rapid.MapOfN(text, values(depth-1), 0, 3).AsAny(),
	)...)
}

func newEntry(t rapid.TB, content map[string]any) *store.Entry {
	t.Helper()
	entry, err := store.NewEntry(&unstructured.Unstructured{Object: content})
	if err != nil {
		t.Fatal(err)
	}
	return entry
}

func parse(t *testing.T, manifest string) (content map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(manifest), &content); err != nil {
		t.Fatal(err)
	}
	return content
}

func TestEntryRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		labels := rapid.MapOf(rapid.String(), rapid.String().AsAny()).Draw(t, "labels")
		want := map[string]any{
			"metadata": map[string]any{"name": "a", "uid": "b", "namespace": "c", "resourceVersion": "1", "labels": labels},
			"spec":     values(4).Draw(t, "spec"),
			"status":   map[string]any{"conditions": values(2).Draw(t, "conditions")},
		}
		if diff := cmp.Diff(want, newEntry(t, want).Object().Object); diff != "" {
			t.Fatalf("the object changed (-want +got):\n%s", diff)
		}
	})
}

// The decoder's default limits would let a tenant crash the operator.
func TestEntryRoundTripAtLimits(t *testing.T) {
	var deep any
	for range 10_000 {
		deep = []any{deep}
	}
	want := map[string]any{"deep": deep, "long": make([]any, 140_000), "wide": manyKeys(140_000, ""), "invalid": "\xff"}
	if !reflect.DeepEqual(want, newEntry(t, want).Object().Object) {
		t.Error("the object changed")
	}
}

func manyKeys(count int, value any) map[string]any {
	out := make(map[string]any, count)
	for range count {
		out[rand.String(7)] = value
	}
	return out
}

func TestEntrySize(t *testing.T) {
	const keys, copies = 5000, 20
	owners := make([]any, keys/5)
	for i := range owners {
		owners[i] = map[string]any{"apiVersion": "v1", "kind": "A", "name": rand.String(8), "uid": rand.String(36)}
	}
	for name, content := range map[string]map[string]any{
		"Data":            {"data": manyKeys(keys, "")},
		"Labels":          {"metadata": map[string]any{"labels": manyKeys(keys, "")}},
		"Annotations":     {"metadata": map[string]any{"annotations": manyKeys(keys, "")}},
		"OwnerReferences": {"metadata": map[string]any{"ownerReferences": owners}},
		"ManagedFields":   {"metadata": map[string]any{"managedFields": []any{manyKeys(keys, map[string]any{})}}},
	} {
		t.Run(name, func(t *testing.T) {
			serialized, err := json.Marshal(content)
			if err != nil {
				t.Fatal(err)
			}
			entries, before := make([]*store.Entry, copies), heap()
			for i := range entries {
				obj := kruntime.DeepCopyJSON(content)
				// Equal labels would be stored only once.
				if err := unstructured.SetNestedField(obj, rand.String(8), "metadata", "labels", "copy"); err != nil {
					t.Fatal(err)
				}
				entries[i] = newEntry(t, obj)
			}
			if got := (heap() - before) / copies; got > len(serialized) {
				t.Errorf("an object of %d bytes retains %d", len(serialized), got)
			}
			runtime.KeepAlive(entries)
			runtime.KeepAlive(content)
		})
	}
}

func TestSummaries(t *testing.T) {
	const (
		stored = `{kind: X, metadata: {namespace: ns, name: %s, uid: u, deletionTimestamp: t},
			spec: {size: 1, compositionUpdatePolicy: Manual, crossplane: {compositionRef: {name: %s}, resourceRefs: []}},
			status: {conditions: [{type: Ready}, {type: Synced, status: "True", reason: r}]}}`
		summary = `{kind: X, metadata: {namespace: ns, name: %s, deletionTimestamp: t},
			spec: {compositionUpdatePolicy: Manual, crossplane: {compositionRef: {name: %s}}},
			status: {conditions: [{type: Synced, status: "True"}]}}`
	)
	var entries []*store.Entry
	var want []*unstructured.Unstructured
	for name, composition := range map[string]string{"a": "small", "b": "small", "c": "large"} {
		entries = append(entries, newEntry(t, parse(t, fmt.Sprintf(stored, name, composition))))
		want = append(want, &unstructured.Unstructured{Object: parse(t, fmt.Sprintf(summary, name, composition))})
	}
	if diff := cmp.Diff(want, store.Summaries(entries)); diff != "" {
		t.Errorf("wrong summaries (-want +got):\n%s", diff)
	}
}

// heap returns the live heap size in bytes.
func heap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // the second cycle empties sync.Pools
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc) //nolint:gosec // cannot overflow
}
