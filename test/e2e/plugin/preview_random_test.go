// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package plugin

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/preview"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// fleetModel holds the inputs that the random changes have produced.
type fleetModel struct {
	*previewEnv
	random *rand.Rand
	color  string
	sites  map[string]*unstructured.Unstructured
}

func (m *fleetModel) pick(choices ...string) string { return choices[m.random.IntN(len(choices))] }

// fields returns random values for a random subset of the names.
func (m *fleetModel) fields(names ...string) map[string]any {
	fields := map[string]any{}
	for _, name := range names {
		if value := m.pick("", "a", "b"); value != "" {
			fields[name] = value
		}
	}
	return fields
}

// next returns a random change, and a function that makes it.
func (m *fleetModel) next() (preview.Request, func()) {
	name, team := m.pick("east", "north", "west"), m.pick("blue", "green")
	var obj *unstructured.Unstructured
	switch n := m.random.IntN(10); {
	case n == 0:
		m.color = m.pick("red", "teal", "gold")
		obj = m.composition(m.color)
	case n <= 2:
		spec := m.fields("flagship")
		spec["team"] = team
		obj = m.xr(m.pick("one", "two", "three"), spec)
	case n == 3 && m.sites[name] != nil:
		obj = m.sites[name]
		delete(m.sites, name)
		return proposeDelete(obj), func() { m.Delete(obj) }
	default:
		obj = m.site(name, team, m.fields("size", "color"))
		m.sites[name] = obj
	}
	return proposeApply(obj), func() { m.apply(obj) }
}

// converge waits until every XR has reconciled the model's inputs, and returns the Gadgets by
// "XR/name". It does not depend on any prediction.
func (m *fleetModel) converge() (gadgets map[string]*unstructured.Unstructured) {
	m.Eventually("the XRs to converge", func() (bool, string) {
		references := 0
		for _, xr := range m.list(m.kind) {
			spec, sites := xr.Object["spec"].(map[string]any), map[string]any{}
			for name, site := range m.sites {
				if site.GetLabels()["team"] == spec["team"] {
					sites[name], _ = site.Object["data"].(map[string]any)
				}
			}
			if got, _, _ := unstructured.NestedString(xr.Object, "status", "value"); got != fleetDigest(spec, m.color, sites) {
				return false, fmt.Sprint(xr.Object["status"])
			}
			deletions, _, _ := unstructured.NestedSlice(xr.Object, "status", "crosswatch", "deletions")
			if slices.ContainsFunc(deletions, func(d any) bool { return d.(map[string]any)["state"] != "Done" }) {
				return false, fmt.Sprint(deletions)
			}
			refs, _, _ := unstructured.NestedSlice(spec, "crossplane", "resourceRefs")
			references += len(refs)
		}
		gadgets = map[string]*unstructured.Unstructured{}
		for _, gadget := range m.list(framework.GadgetKind) {
			if gadget.GetDeletionTimestamp() == nil {
				gadgets[gadget.GetOwnerReferences()[0].Name+"/"+gadget.GetName()] = &gadget
				continue
			}
			// Complete the foreground deletion without waiting for the garbage collector.
			m.Must(client.IgnoreNotFound(m.Client.Patch(m.T.Context(), &gadget, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))))
		}
		return references == len(gadgets), fmt.Sprintf("%d references to %d Gadgets", references, len(gadgets))
	})
	return gadgets
}

type gadgetWrite struct {
	Type          preview.ChangeType
	Before, After map[string]any
}

func gadgetWrites(before, after map[string]*unstructured.Unstructured) map[string]gadgetWrite {
	content := func(obj *unstructured.Unstructured) map[string]any {
		obj = obj.DeepCopy()
		for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"} {
			unstructured.RemoveNestedField(obj.Object, "metadata", field)
		}
		return obj.Object
	}
	writes := map[string]gadgetWrite{}
	for key, old := range before {
		if after[key] == nil {
			writes[key] = gadgetWrite{preview.ChangeRemoved, content(old), nil}
		}
	}
	for key, current := range after {
		if old := before[key]; old == nil {
			writes[key] = gadgetWrite{preview.ChangeAdded, nil, content(current)}
		} else if old.GetGeneration() != current.GetGeneration() || old.GetUID() != current.GetUID() || !cmp.Equal(content(old), content(current)) {
			writes[key] = gadgetWrite{preview.ChangeModified, content(old), content(current)}
		}
	}
	return writes
}

// The function ignores observed resources, so the first reconcile makes all writes.
func TestPreviewPredictsRandomChanges(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	m := &fleetModel{
		previewEnv: newPreviewEnv(t, "RandomFleet"), random: rand.New(rand.NewPCG(seed, 0)),
		color: "red", sites: map[string]*unstructured.Unstructured{},
	}
	for name, team := range map[string]string{"one": "blue", "two": "blue", "three": "green"} {
		m.apply(m.xr(name, map[string]any{"team": team}))
	}
	before, counts := m.converge(), map[preview.ChangeType]int{}
	// A seed that has not caused every type of write after 30 changes gets more.
	for i := 0; i < 30 || len(counts) < 3 && i < 100; i++ {
		// An annotation changes nothing.
		var annotated []*unstructured.Unstructured
		for _, xr := range m.list(m.kind) {
			xr.SetAnnotations(map[string]string{"example.org/note": "unused"})
			annotated = append(annotated, &xr)
		}
		m.expect(proposeApply(annotated...), "", "", "")
		m.Settle() // The operator must also have cached the ConfigMaps that no XR selects yet.

		request, execute := m.next()
		predicted := map[string]gadgetWrite{}
		for _, xr := range m.diff(request) {
			if xr.Error != "" {
				t.Fatalf("change %d: %s: %s", i, xr.XR, xr.Error)
			}
			for _, c := range xr.Changes {
				if c.ObjectReference != xr.XR {
					predicted[xr.XR.Name+"/"+c.Name] = gadgetWrite{c.Type, c.Before, c.After}
					counts[c.Type]++
				}
			}
		}
		execute()
		after := m.converge()
		if diff := cmp.Diff(gadgetWrites(before, after), predicted); diff != "" {
			t.Fatalf("change %d (-actual +predicted):\n%s", i, diff)
		}
		before = after
	}
	t.Logf("predicted writes: %v", counts)
	if len(counts) != 3 {
		t.Error("the changes did not cause every type of write")
	}
}
