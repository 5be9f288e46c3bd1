// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store_test

import (
	"encoding/json"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"pgregory.net/rapid"

	"github.com/crosswatch-io/crosswatch/internal/store"
)

// values generates JSON values from a small alphabet, so that duplicates are common.
func values(depth int) *rapid.Generator[any] {
	text := rapid.SampledFrom([]string{"", "a", "b", "true", "1"})
	leaves := []*rapid.Generator[any]{
		rapid.Just[any](nil), rapid.Just[any](true), text.AsAny(),
		rapid.Int64Range(0, 2).AsAny(), rapid.SampledFrom([]float64{0, 1, 0.5}).AsAny(),
	}
	if depth == 0 {
		return rapid.OneOf(leaves...)
	}
	return rapid.OneOf(append(leaves,
		rapid.SliceOfN(values(depth-1), 0, 3).AsAny(),
		rapid.MapOfN(text, values(depth-1), 0, 3).AsAny(),
	)...)
}

func TestInternerPreservesValues(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := store.NewInterner()
		var all, want []any
		for range rapid.IntRange(1, 50).Draw(t, "how many") {
			value := values(4).Draw(t, "value")
			want = append(want, (&unstructured.Unstructured{Object: map[string]any{"v": value}}).DeepCopy().Object["v"])
			all = append(all, p.Intern(value))
		}
		if diff := cmp.Diff(want, all); diff != "" {
			t.Fatalf("interning changed the values (-want +got):\n%s", diff)
		}
	})
}

func TestInternerIsBounded(t *testing.T) {
	p := store.NewInterner()
	for i := range 5 * store.MaxInterned {
		p.Intern(map[string]any{"name": strconv.Itoa(i)})
	}
	if parts, texts := p.Len(); parts > 2*store.MaxInterned || texts > 2*store.MaxInterned {
		t.Errorf("the interner holds %d values and %d strings, want no more than %d of either", parts, texts, 2*store.MaxInterned)
	}
}

// A frequently updated object must not leave its old versions in memory.
func TestInternerSkipsLargeValues(t *testing.T) {
	p := store.NewInterner()
	before := heap()
	for i := range 1000 {
		text := strings.Repeat("x", 50<<10) + strconv.Itoa(i)
		p.Intern(map[string]any{"log": text, "list": []any{map[string]any{"text": text}}})
	}
	if grown := int(heap()) - int(before); grown > 1<<20 { //nolint:gosec // the heap size fits in an int
		t.Errorf("%d bytes of old values are retained", grown)
	}
	runtime.KeepAlive(p)
}

// composedObject is a typical composed resource as the API server returns it.
const composedObject = `{"apiVersion": "v1", "kind": "ConfigMap", "data": {"size": "none"}, "metadata": {
	"name": "xr-%[1]d-%[2]d", "namespace": "default", "uid": "2747717d-0e05-4b5a-%04[2]d-%012[1]d", "resourceVersion": "%[1]d%[2]d",
	"creationTimestamp": "2026-12-17T12:11:46Z", "labels": {"crossplane.io/composite": "xr-%[1]d"},
	"annotations": {"crossplane.io/composition-resource-name": "%[2]d"},
	"ownerReferences": [{"apiVersion": "example.org/v1", "kind": "Gadget", "name": "xr-%[1]d", "uid": "f7-%012[1]d", "controller": true, "blockOwnerDeletion": true}],
	"managedFields": [{
		"apiVersion": "v1", "fieldsType": "FieldsV1", "manager": "apiextensions.crossplane.io/composed/one", "operation": "Apply", "time": "2026-12-17T12:11:46Z",
		"fieldsV1": {"f:data": {"f:size": {}}, "f:metadata": {
			"f:annotations": {"f:crossplane.io/composition-resource-name": {}}, "f:labels": {"f:crossplane.io/composite": {}},
			"f:ownerReferences": {"k:{\"uid\":\"f7-%012[1]d\"}": {}}}}}]}}`

// This benchmark measures the memory per composed resource, before and after transformation.
func BenchmarkStoredObjectSize(b *testing.B) {
	const each = 5
	interner := store.NewInterner()
	for name, keep := range map[string]func(*unstructured.Unstructured) *unstructured.Unstructured{
		"whole": func(o *unstructured.Unstructured) *unstructured.Unstructured { return o },
		"full": func(o *unstructured.Unstructured) *unstructured.Unstructured {
			return interner.Transform(store.XRPolicy(), o)
		},
		"projected": func(o *unstructured.Unstructured) *unstructured.Unstructured {
			return interner.Transform(&store.Policy{Mode: store.Projected}, o)
		},
	} {
		b.Run(name, func(b *testing.B) {
			var all []any
			before := heap()
			for b.Loop() {
				obj := &unstructured.Unstructured{}
				if err := json.Unmarshal(fmt.Appendf(nil, composedObject, len(all)/each, len(all)%each), &obj.Object); err != nil {
					b.Fatal(err)
				}
				all = append(all, keep(obj))
			}
			fmt.Printf("figure cached_%s=%d bytes/object\n", name, (heap()-before)/uint64(len(all)))
			runtime.KeepAlive(all)
		})
	}
}

// heap returns the live heap size in bytes.
func heap() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}
