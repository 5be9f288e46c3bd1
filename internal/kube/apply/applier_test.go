// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"pgregory.net/rapid"

	"github.com/crosswatch-io/crosswatch/test/framework/simapi"
)

const fieldManager = "apiextensions.crossplane.io/composed/test"

func requestFor(s *simapi.Client, spec object) Request {
	o := &unstructured.Unstructured{Object: thing("one", spec)}
	o.SetNamespace(namespace)
	return Request{
		Owner: "uid", Object: o, Resource: things, FieldManager: fieldManager, Live: s.Get(things, namespace, "one"),
	}
}

func applyTo(t testing.TB, a *Applier, s *simapi.Client, spec object) {
	t.Helper()
	if _, _, err := a.Apply(t.Context(), requestFor(s, spec)); err != nil {
		t.Fatal(err)
	}
}

// Server-side normalization must not cause endless applies. After a restart, one write is allowed
// if the stored value differs from the desired one.
func TestApplierConverges(t *testing.T) {
	cases := map[string]struct {
		reason    string
		spec      object
		isPod     bool // Only built-in kinds drop or rewrite values.
		restart   int  // writes allowed after a restart
		rewritten bool
	}{
		"Plain": {
			reason: "The object is stored unchanged.",
			spec:   object{"size": int64(3), "ratio": 0.5, "on": true, "name": "x", "deep": object{"er": object{"still": "y"}}},
		},
		"WholeFloat": {
			reason: "A float without fraction is stored as an integer.",
			spec:   object{"size": 3.0},
		},
		"Quantity": {
			reason:    "The server normalizes quantities.",
			spec:      object{"overhead": object{"memory": "0.1"}},
			rewritten: true,
			isPod:     true,
			restart:   1,
		},
		"EmptyString": {
			reason: "An empty string is a value.",
			spec:   object{"label": "", "size": int64(1)},
		},
		"EmptyStringDropped": {
			reason:  "Some kinds drop empty strings.",
			spec:    object{"hostname": "", "priority": int64(1)},
			isPod:   true,
			restart: 1,
		},
		"EmptyMapDropped": {
			reason:  "An empty selector is dropped by the server.",
			spec:    object{"nodeSelector": object{}, "priority": int64(1)},
			isPod:   true,
			restart: 1,
		},
		"EmptyListDropped": {
			reason:  "An empty list likewise.",
			spec:    object{"volumes": []any{}, "tolerations": []any{}, "priority": int64(1)},
			isPod:   true,
			restart: 1,
		},
		"NullDropped": {
			reason: "Null means nothing.",
			spec:   object{"affinity": nil, "priority": int64(1)},
			isPod:  true,
		},
		"Defaulted": {
			reason: "Defaulted fields are not owned.",
			spec:   object{"strategy": object{"surge": int64(1)}},
		},
		"DefaultedEmptyMap": {
			reason:  "The server fills an empty map.",
			spec:    object{"strategy": object{}},
			restart: 1,
		},
		"DefaultedKey": {
			reason: "A port without protocol is the TCP port.",
			spec:   object{"ports": []any{object{"port": int64(80), "name": "web"}}},
		},
		"KeyedList": {
			reason: "Items are identified by their keys.",
			spec: object{"ports": []any{
				object{"port": int64(80), "protocol": "TCP"}, object{"port": int64(80), "protocol": "UDP", "name": "quic"},
			}},
		},
		"Set": {
			reason: "Set items are identified by value.",
			spec:   object{"tags": []any{"a", "b"}},
		},
		"AtomicList": {
			reason: "An atomic list is one value.",
			spec:   object{"args": []any{"a", "a", object{"b": int64(1)}}},
		},
		"Nothing": {
			reason: "A request may contain no fields.",
			spec:   object{},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := simapi.NewClient(t, crds, namespace)
			startAndApply := func() {
				a := NewApplier(s)
				for range 5 {
					in := requestFor(s, tc.spec)
					if tc.isPod {
						in.Object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Pod"))
						in.Resource = corev1.SchemeGroupVersion.WithResource("pods")
						in.Live = s.Get(in.Resource, namespace, "one")
					}
					if _, _, err := a.Apply(t.Context(), in); err != nil {
						t.Fatal(err)
					}
				}
				if got := a.HasRewritten("uid"); got != tc.rewritten {
					t.Errorf("%s Rewritten: %t, want %t", tc.reason, got, tc.rewritten)
				}
			}
			startAndApply()
			if got := len(s.Writes()); got != 1 {
				t.Errorf("%s Writes: %d, want 1", tc.reason, got)
			}
			startAndApply()
			if got := len(s.Writes()); got > tc.restart {
				t.Errorf("%s Writes after a restart: %d, want %d", tc.reason, got, tc.restart)
			}
		})
	}
}

func TestApplierCorrects(t *testing.T) {
	spec := object{
		"size": int64(1), "empty": object{}, "tags": []any{"a"}, "selector": object{"app": "x"},
		"ports": []any{object{"port": int64(80), "name": "web"}},
	}
	cases := map[string]struct {
		reason  string
		edit    func(spec object)
		want    int
		restart int // additional writes after a restart
	}{
		"Change": {
			reason: "Another manager changed our field.",
			edit:   func(spec object) { spec["size"] = int64(2) },
			want:   1,
		},
		"Removal": {
			reason: "Another manager removed our field.",
			edit:   func(spec object) { delete(spec, "size") },
			want:   1,
		},
		"RemovedItem": {
			reason: "Another manager removed our item of a set.",
			edit:   func(spec object) { spec["tags"] = []any{} },
			want:   1,
		},
		"ChangedItem": {
			reason: "Another manager changed a field of our item.",
			edit:   func(spec object) { spec["ports"].([]any)[0].(object)["name"] = "other" },
			want:   1,
		},
		"IntoAtomic": {
			reason: "Another manager added to a map that is ours as a whole.",
			edit:   func(spec object) { spec["selector"].(object)["tier"] = "y" },
			want:   1,
		},
		"Beside": {
			reason: "Other managers' fields are ignored.",
			edit:   func(spec object) { spec["other"] = "theirs" },
		},
		"IntoEmpty": {
			reason:  "Other managers' entries in an empty map are ignored.",
			edit:    func(spec object) { spec["empty"].(object)["theirs"] = int64(1) },
			restart: 1,
		},
		"ItemBeside": {
			reason: "Other managers' list items are ignored.",
			edit: func(spec object) {
				spec["tags"] = []any{"a", "theirs"}
				spec["ports"] = append(listOf(spec, "ports"), object{"port": int64(81), "protocol": "TCP"})
			},
		},
	}
	for name, tc := range cases {
		for _, restart := range []bool{false, true} {
			t.Run(name+map[bool]string{true: "AfterRestart"}[restart], func(t *testing.T) {
				s := simapi.NewClient(t, crds, namespace)
				a := NewApplier(s)
				applyTo(t, a, s, spec)
				s.Writes()
				applied := hashOwned(requestFor(s, spec), s.Get(things, namespace, "one"))
				s.Edit(things, s.Get(things, namespace, "one"), "other-manager", func(o object) { tc.edit(specOf(o)) })
				want := tc.want
				if restart {
					a = NewApplier(s)
					want += tc.restart
				}
				for range 3 {
					applyTo(t, a, s, spec)
				}
				if got := len(s.Writes()); got != want {
					t.Errorf("%s Writes: %d, want %d", tc.reason, got, want)
				}
				if hashOwned(requestFor(s, spec), s.Get(things, namespace, "one")) != applied {
					t.Errorf("%s It is not as intended: %v", tc.reason, s.Get(things, namespace, "one").Object["spec"])
				}
			})
		}
	}
}

// The order of owned list items matters, as for init containers. The position of other managers'
// items does not.
func TestApplierKeepsTheOrder(t *testing.T) {
	web, admin := object{"port": int64(80), "protocol": "TCP"}, object{"port": int64(81), "protocol": "TCP"}
	spec := func(tags, ports []any) object { return object{"tags": tags, "ports": ports} }
	wanted := spec([]any{"a", "b"}, []any{web, admin})
	cases := map[string]struct {
		reason string
		before object
		edit   func(spec object)
		want   int
	}{
		"SwappedItems": {
			reason: "The desired item order changed.", before: spec([]any{"a", "b"}, []any{admin, web}), want: 1,
		},
		"SwappedSet": {
			reason: "The desired set order changed.", before: spec([]any{"b", "a"}, []any{web, admin}), want: 1,
		},
		"DriftOfItems": {
			reason: "Another manager swapped our items.", before: wanted,
			edit: func(spec object) { slices.Reverse(listOf(spec, "ports")) }, want: 1,
		},
		"DriftOfSet": {
			reason: "Another manager reordered our set.", before: wanted,
			edit: func(spec object) { slices.Reverse(listOf(spec, "tags")) }, want: 1,
		},
		"Between": {
			reason: "Others have items before and between ours.", before: wanted,
			edit: func(spec object) {
				spec["tags"] = []any{"0", "a", "aa", "b"}
				spec["ports"] = []any{object{"port": int64(1), "protocol": "TCP"}, web, object{"port": int64(2), "protocol": "TCP"}, admin}
			},
		},
	}
	for name, tc := range cases {
		for _, restart := range []bool{false, true} {
			t.Run(name+map[bool]string{true: "AfterRestart"}[restart], func(t *testing.T) {
				s := simapi.NewClient(t, crds, namespace)
				a := NewApplier(s)
				applyTo(t, a, s, tc.before)
				if tc.edit != nil {
					s.Edit(things, s.Get(things, namespace, "one"), "other-manager", func(o object) { tc.edit(specOf(o)) })
				}
				if restart {
					a = NewApplier(s)
				}
				s.Writes()
				for range 3 {
					applyTo(t, a, s, wanted)
				}
				if got := len(s.Writes()); got != tc.want {
					t.Errorf("%s Writes: %d, want %d", tc.reason, got, tc.want)
				}
				owned := Owned(s.Get(things, namespace, "one"), fieldManager, "")
				if diff := cmp.Diff(object{"spec": wanted}, owned); diff != "" {
					t.Errorf("%s Owned (-want +got):\n%s", tc.reason, diff)
				}
			})
		}
	}
}

// An empty selector matches everything, so it differs from both a populated and an absent one.
func TestApplierDistinguishesEmptyFromAbsent(t *testing.T) {
	rules := func(peer object) object { return object{"rules": []any{object{"from": []any{peer}}}} }
	for name, tc := range map[string]struct{ before, after object }{
		"AtomicMapEmptied": {object{"selector": object{"app": "x"}}, object{"selector": object{}}},
		"MapAdded":         {object{"size": int64(1)}, object{"size": int64(1), "map": object{}}},
		"MapGone":          {object{"size": int64(1), "map": object{}}, object{"size": int64(1)}},
		"ListAdded":        {object{"size": int64(1)}, object{"size": int64(1), "list": []any{}}},
		"NullAdded":        {object{"size": int64(1)}, object{"size": int64(1), "null": nil}},
		"InAListAdded":     {rules(object{"pods": object{}}), rules(object{"pods": object{}, "namespaces": object{}})},
		"InAListGone":      {rules(object{"pods": object{}, "namespaces": object{}}), rules(object{"pods": object{}})},
	} {
		for _, restart := range []bool{false, true} {
			t.Run(name+map[bool]string{true: "AfterRestart"}[restart], func(t *testing.T) {
				s := simapi.NewClient(t, crds, namespace)
				a := NewApplier(s)
				applyTo(t, a, s, tc.before)
				s.Writes()
				if restart {
					a = NewApplier(s)
				}
				for range 3 {
					applyTo(t, a, s, tc.after)
				}
				if diff := cmp.Diff(tc.after, specOf(s.Get(things, namespace, "one").Object)); diff != "" || len(s.Writes()) != 1 {
					t.Errorf("spec (-want +got):\n%s", diff)
				}
			})
		}
	}
}

func TestKeeps(t *testing.T) {
	sent := object{"ports": []any{object{"port": int64(80), "name": ""}}}
	for name, tc := range map[string]struct {
		ports []any
		want  bool
	}{
		"Defaulted":    {[]any{object{"port": int64(80), "protocol": "TCP"}}, true},
		"Overwritten":  {[]any{object{"port": int64(81)}}, false},
		"Filled":       {[]any{object{"port": int64(80), "name": "web"}}, false},
		"FieldRemoved": {[]any{object{}}, false},
		"ItemAdded":    {[]any{object{"port": int64(80)}, object{"port": int64(81)}}, false},
		"ItemRemoved":  {nil, false},
	} {
		if got := keeps(object{"ports": tc.ports}, sent); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}

func TestApplierEmptiesAList(t *testing.T) {
	s := simapi.NewClient(t, crds, namespace)
	a := NewApplier(s)
	applyTo(t, a, s, object{"args": []any{"a"}})
	s.Writes()
	for range 3 {
		applyTo(t, a, s, object{"args": []any{}})
	}
	if args := listOf(specOf(s.Get(things, namespace, "one").Object), "args"); len(args) > 0 || len(s.Writes()) != 1 {
		t.Errorf("the list has %v", args)
	}
}

func TestApplierHandlesStaleCache(t *testing.T) {
	s := simapi.NewClient(t, crds, namespace)
	a := NewApplier(s)
	applyTo(t, a, s, object{"size": int64(1)})
	old := s.Get(things, namespace, "one")
	applyTo(t, a, s, object{"size": int64(2)})
	s.Writes()

	in := requestFor(s, object{"size": int64(2)})
	in.Live = old
	if _, outcome, err := a.Apply(t.Context(), in); outcome != Unchanged || err != nil {
		t.Errorf("outcome %v, error %v", outcome, err)
	}
	in = requestFor(s, object{"size": int64(1)})
	in.Live = old
	if _, outcome, err := a.Apply(t.Context(), in); outcome != Applied || err != nil {
		t.Errorf("revert was skipped: outcome %v, error %v", outcome, err)
	}
}

// A backup was restored that is older than the last apply.
func TestApplierCorrectsRestoredObject(t *testing.T) {
	s := simapi.NewClient(t, crds, namespace)
	a := NewApplier(s)
	applyTo(t, a, s, object{"size": int64(1)})
	restored := s.Get(things, namespace, "one")
	applyTo(t, a, s, object{"size": int64(2)})

	now := time.Now().Add(StaleCacheTimeout + time.Second)
	a.now = func() time.Time { return now }
	in := requestFor(s, object{"size": int64(2)})
	in.Live = restored
	if _, outcome, err := a.Apply(t.Context(), in); outcome != DriftCorrected || err != nil {
		t.Errorf("outcome %v, error %v", outcome, err)
	}
}

// Tombstones must not accumulate over an XR's lifetime.
func TestApplierPrunesTombstones(t *testing.T) {
	s := simapi.NewClient(t, crds, namespace)
	a := NewApplier(s)
	now := time.Now()
	a.now = func() time.Time { return now }
	for i := range 10 {
		in := requestFor(s, object{})
		in.Object.SetName(strconv.Itoa(i))
		in.Live = in.Object
		a.MarkDeleted(in)
		if !a.IsStale(in) {
			t.Fatal("IsStale() = false for a deleted object")
		}
		now = now.Add(StaleCacheTimeout/2 + time.Second)
	}
	if got := len(a.history.byOwner["uid"].records); got > 2 {
		t.Errorf("got %d tombstones, want at most 2", got)
	}
}

func TestApplierForgets(t *testing.T) {
	s := simapi.NewClient(t, crds, namespace)
	a := NewApplier(s)
	applyTo(t, a, s, object{"size": int64(1)})
	a.ForgetObject(requestFor(s, object{}))
	if got := len(a.history.byOwner["uid"].records); got != 0 {
		t.Errorf("%d records of a deleted object", got)
	}
	applyTo(t, a, s, object{"size": int64(2)})
	a.Forget("uid")
	if got := len(a.history.byOwner); got != 0 {
		t.Errorf("got records for %d XRs, want none", got)
	}
}

// Repeating an apply is a no-op, even after a restart, and the owned fields equal the applied ones.
func TestApplierProperties(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s := simapi.NewClient(t, crds, namespace)
		a := NewApplier(s)
		specs := rapid.SliceOfN(specs(), 1, 4).Draw(rt, "specs")
		for _, spec := range specs {
			applyTo(t, a, s, spec)
			s.Writes()
			applyTo(t, a, s, spec)
			applyTo(t, NewApplier(s), s, spec)
			if writes := s.Writes(); len(writes) > 0 {
				rt.Fatalf("applying %v again wrote", spec)
			}
			owned := Owned(s.Get(things, namespace, "one"), fieldManager, "")
			if !isSame(owned["spec"], spec) {
				rt.Fatalf("owned %v, applied %v", owned["spec"], spec)
			}
		}
	})
}

func specs() *rapid.Generator[object] {
	scalar := rapid.OneOf(
		rapid.Map(rapid.Int64Range(-5, 5), func(n int64) any { return n }),
		rapid.Map(rapid.SampledFrom([]string{"", "x", "y"}), func(s string) any { return s }),
		rapid.Map(rapid.Bool(), func(b bool) any { return b }),
	)
	leaf := rapid.OneOf(scalar, rapid.Map(rapid.SliceOfN(scalar, 1, 3), func(l []any) any { return l }))
	keys := rapid.SampledFrom([]string{"a", "b", "c"})
	inner := rapid.Map(rapid.MapOfN(keys, leaf, 1, 3), func(m object) any { return m })
	plain := rapid.MapOfN(keys, rapid.OneOf(leaf, inner), 1, 3)
	return rapid.Custom(func(t *rapid.T) object {
		spec := plain.Draw(t, "plain")
		var tags, ports []any
		for _, tag := range rapid.SliceOfNDistinct(keys, 0, 3, rapid.ID[string]).Draw(t, "tags") {
			tags = append(tags, tag)
		}
		for _, port := range rapid.SliceOfNDistinct(rapid.Int64Range(1, 3), 0, 3, rapid.ID[int64]).Draw(t, "ports") {
			ports = append(ports, object{"port": port, "protocol": "UDP", "more": leaf.Draw(t, "more")})
		}
		if len(tags) > 0 {
			spec["tags"] = tags
		}
		if len(ports) > 0 {
			spec["ports"] = ports
		}
		return spec
	})
}

func specOf(o object) object {
	spec, _ := o["spec"].(object)
	return spec
}

func listOf(o object, field string) []any {
	list, _ := o[field].([]any)
	return list
}

func TestOwned(t *testing.T) {
	s := simapi.NewClient(t, crds, namespace)
	a := NewApplier(s)
	spec := object{
		"size": int64(1), "tags": []any{"a"}, "ports": []any{object{"port": int64(80), "protocol": "UDP", "name": "q"}},
	}
	applyTo(t, a, s, spec)
	s.Edit(things, s.Get(things, namespace, "one"), "other-manager", func(o object) {
		theirs := specOf(o)
		theirs["theirs"] = true
		theirs["tags"] = []any{"theirs", "a"}
		theirs["ports"] = append([]any{object{"port": int64(1), "protocol": "TCP"}}, listOf(theirs, "ports")...)
	})
	got := Owned(s.Get(things, namespace, "one"), fieldManager, "")
	if diff := cmp.Diff(object{"spec": spec}, got); diff != "" {
		t.Errorf("owned (-want +got):\n%s", diff)
	}
	later := s.Get(things, namespace, "one")
	later.SetAPIVersion("example.org/v2")
	if diff := cmp.Diff(object{"spec": spec}, Owned(later, fieldManager, "")); diff != "" {
		t.Errorf("owned in a later version (-want +got):\n%s", diff)
	}
	if got := Owned(s.Get(things, namespace, "one"), "unknown-manager", ""); len(got) != 0 {
		t.Errorf("unknown manager owns %v", got)
	}
}
