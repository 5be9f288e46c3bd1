// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr/changefilter"
)

func TestMostSpecificPolicyWins(t *testing.T) {
	rule := func(name, group, kind string) store.Rule {
		return store.Rule{Group: group, Kind: kind, Policy: &store.Policy{Name: name}}
	}
	policies := store.NewPolicies([]store.Rule{
		rule("all", store.Any, store.Any),
		rule("group", "example.org", store.Any),
		rule("kind", store.Any, "Widget"),
		rule("later", "example.org", "Widget"),
		rule("exact", "example.org", "Widget"),
		rule("core", "", "ConfigMap"),
	})
	for kind, want := range map[schema.GroupKind]string{
		{Group: "example.org", Kind: "Widget"}: "exact",
		{Group: "example.org", Kind: "Gadget"}: "group",
		{Group: "example.com", Kind: "Widget"}: "kind",
		{Group: "example.com", Kind: "Gadget"}: "all",
		{Kind: "ConfigMap"}:                    "core",
		{Kind: "Service"}:                      "all",
		{Kind: "Secret"}:                       "",
	} {
		if got := policies.Of(kind).Name; got != want {
			t.Errorf("%s is governed by %q, want %q", kind, got, want)
		}
	}
}

func TestWildcardPoliciesDoNotMatchSecrets(t *testing.T) {
	secret := schema.GroupKind{Kind: "Secret"}
	other := &store.Policy{Name: "other", Mode: store.Full}
	for name, policies := range map[string]*store.Policies{
		"NoPolicies":  nil,
		"AllKinds":    store.NewPolicies([]store.Rule{{Group: store.Any, Kind: store.Any, Policy: other}}),
		"AllCore":     store.NewPolicies([]store.Rule{{Kind: store.Any, Policy: other}}),
		"AnySecret":   store.NewPolicies([]store.Rule{{Group: store.Any, Kind: "Secret", Policy: other}}),
		"OtherSecret": store.NewPolicies([]store.Rule{{Group: "example.org", Kind: "Secret", Policy: other}}),
	} {
		if p := policies.Of(secret); p.Mode != store.OnDemand || !p.OwnNamespaceOnly {
			t.Errorf("%s: Secrets have Mode %s, OwnNamespaceOnly %t", name, p.Mode, p.OwnNamespaceOnly)
		}
	}
	named := store.NewPolicies([]store.Rule{{Kind: "Secret", Policy: other}})
	if p := named.Of(secret); p != other {
		t.Errorf("a policy that names Secrets does not govern them: %+v", p)
	}
}

// node returns a Node-like object, modified by change if that is not nil.
func node(change func(map[string]any)) *unstructured.Unstructured {
	obj := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.org/v1", "kind": "Node",
		"metadata": map[string]any{"name": "a", "uid": "1", "resourceVersion": "1", "labels": map[string]any{"zone": "a"}},
		"spec":     map[string]any{"taint": "none"},
		"status": map[string]any{"free": int64(7), "conditions": []any{
			map[string]any{"type": "Ready", "status": "True", "beat": "1"},
			map[string]any{"type": "Full", "status": "False", "beat": "1"},
		}},
	}}
	if change != nil {
		change(obj.Object)
	}
	return obj
}

func set(value any, path ...any) func(map[string]any) {
	return func(object map[string]any) {
		var at any = object
		for _, step := range path[:len(path)-1] {
			switch step := step.(type) {
			case string:
				at = at.(map[string]any)[step]
			case int:
				at = at.([]any)[step]
			}
		}
		at.(map[string]any)[path[len(path)-1].(string)] = value
	}
}

// Full and Projected modes must agree on which changes are relevant.
func TestDifferAppliesChangeFilter(t *testing.T) {
	version := set("2", "metadata", "resourceVersion")
	label := set("b", "metadata", "labels", "zone")
	beat := set("2", "status", "conditions", 0, "beat")
	unready := set("False", "status", "conditions", 0, "status")
	full := set("True", "status", "conditions", 1, "status")
	free := set(int64(6), "status", "free")
	another := set("2", "metadata", "uid")
	taint := func(object map[string]any) {
		set("x", "spec", "taint")(object)
		set(int64(2), "metadata", "generation")(object)
	}
	for _, tc := range []struct {
		name              string
		reactTo, ignore   []string
		relevant, ignored []func(map[string]any)
	}{
		{name: "All", relevant: []func(map[string]any){label, beat, unready, full, free, another}, ignored: []func(map[string]any){version}},
		{
			name: "Ignored", ignore: []string{".status.conditions[*].beat", ".status.free"},
			relevant: []func(map[string]any){label, unready, full, another}, ignored: []func(map[string]any){version, beat, free},
		},
		{
			name: "IgnoredWhole", ignore: []string{".status"},
			relevant: []func(map[string]any){label, taint, another}, ignored: []func(map[string]any){beat, unready, free},
		},
		{name: "IgnoredSpec", ignore: []string{".spec.taint"}, relevant: []func(map[string]any){free}, ignored: []func(map[string]any){taint}},
		{
			name: "Filtered", ignore: []string{`.status.conditions[?(@.type=="Ready")].status`},
			relevant: []func(map[string]any){full, beat}, ignored: []func(map[string]any){unready},
		},
		{
			name: "ReactedTo", reactTo: []string{`.status.conditions[?(@.type=="Ready")].status`, ".spec['taint']"},
			relevant: []func(map[string]any){label, unready, taint, another}, ignored: []func(map[string]any){version, beat, full, free},
		},
		{
			name: "Missing", reactTo: []string{".status.none", ".spec.taint.deeper[0]"},
			relevant: []func(map[string]any){label, another, set("1", "status", "none")}, ignored: []func(map[string]any){version, unready},
		},
		{
			name: "Both", reactTo: []string{".status.conditions"}, ignore: []string{".status.conditions[*].beat"},
			relevant: []func(map[string]any){unready, full}, ignored: []func(map[string]any){beat, free},
		},
		{name: "Labels", ignore: []string{".metadata"}, relevant: []func(map[string]any){label, another, free}, ignored: []func(map[string]any){version}},
	} {
		changes, err := changefilter.New(tc.reactTo, tc.ignore)
		if err != nil {
			t.Fatalf("%s: %v", tc.name, err)
		}
		for _, mode := range []store.Mode{store.Full, store.Projected} {
			policy := &store.Policy{Mode: mode, Changes: changes}
			before := store.Transform(policy, node(nil))
			for want, all := range map[bool][]func(map[string]any){true: tc.relevant, false: tc.ignored} {
				for i, change := range all {
					if got := policy.Differ(before, store.Transform(policy, node(change))); got != want {
						t.Errorf("%s, %s: change %d has relevance %t, but Differ() = %t", tc.name, mode, i, want, got)
					}
				}
			}
		}
	}
}

// Adding or removing the only field that is not retained counts as a change.
func TestDifferDetectsFullToPartial(t *testing.T) {
	changes, err := changefilter.New([]string{".status.free"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	policy := &store.Policy{Mode: store.Projected, Retain: []string{"spec"}, Changes: changes}
	whole := store.Transform(policy, node(func(object map[string]any) { delete(object, "status") }))
	if partial := store.Transform(policy, node(nil)); !policy.Differ(whole, partial) || !policy.Differ(partial, whole) {
		t.Error("adding or removing status was not detected")
	}
}

// Wildcards iterate over maps in random order.
func TestDifferIgnoresMatchOrder(t *testing.T) {
	changes, err := changefilter.New([]string{".status.*", "..type"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	policy := &store.Policy{Mode: store.Full, Changes: changes}
	for range 100 {
		if policy.Differ(node(nil), node(nil)) {
			t.Fatal("an object differs from itself")
		}
	}
}

// An object is partial only if it has fields that are not retained.
func TestProjectedRetainsFields(t *testing.T) {
	for _, tc := range []struct {
		retain  []string
		want    int
		partial bool
	}{{want: 5, partial: true}, {retain: []string{"spec"}, want: 6, partial: true}, {retain: []string{"status", "spec"}, want: 5}} {
		stored := store.Transform(&store.Policy{Mode: store.Projected, Retain: tc.retain}, node(nil))
		if len(stored.Object) != tc.want || store.IsPartial(stored) != tc.partial {
			t.Errorf("with %q retained, got %v", tc.retain, stored.Object)
		}
	}
}

func FuzzChanges(f *testing.F) {
	for _, path := range []string{".status.free", ".status.conditions[*].beat", `.status.conditions[?(@.type=="Ready")].status`, "..beat", ".a[0:1].b", ".metadata.annotations['a.b/c']", `.metadata.labels.a\.b`} {
		f.Add(path, path)
	}
	f.Fuzz(func(t *testing.T, reactTo, ignore string) {
		changes, err := changefilter.New([]string{reactTo}, []string{ignore})
		if err != nil {
			return
		}
		policy := &store.Policy{Mode: store.Full, Changes: changes}
		before := node(nil)
		if policy.Differ(before, node(nil)) {
			t.Errorf("with reactTo %q and ignore %q, an object differs from itself", reactTo, ignore)
		}
		if !policy.Differ(before, node(set("b", "metadata", "labels", "zone"))) {
			t.Errorf("with reactTo %q and ignore %q, a label change was not detected", reactTo, ignore)
		}
	})
}

// A user's field must not be mistaken for the store's marker field.
func TestMarkerFieldCannotBeSpoofed(t *testing.T) {
	policy := &store.Policy{Mode: store.Full}
	with := func(spec string) *unstructured.Unstructured {
		return store.Transform(policy, node(func(object map[string]any) { object[store.OmittedVersionKey], object["spec"] = "x", spec }))
	}
	if a, b := with("a"), with("b"); store.IsPartial(a) || !policy.Differ(a, b) {
		t.Error("the object was treated as partial")
	}
}

// Secret data must not survive in the last-applied annotation.
func TestSecretDataIsNotDuplicated(t *testing.T) {
	stored := store.Transform(&store.Policy{Mode: store.Full}, node(func(object map[string]any) {
		object["data"] = map[string]any{"password": "c2VjcmV0"}
		object["metadata"].(map[string]any)["annotations"] = map[string]any{"kubectl.kubernetes.io/last-applied-configuration": "c2VjcmV0"}
	}))
	if stored.GetAnnotations() != nil {
		t.Errorf("the password is stored twice: %v", stored.Object)
	}
}
