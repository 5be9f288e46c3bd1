// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
)

const modern = `
apiVersion: example.org/v1
kind: App
metadata:
  name: app
  namespace: team
  labels: {crossplane.io/composite: root}
  annotations:
    crossplane.io/paused: "true"
    crossplane.io/reconcile-requested-at: "7"
    crossplane.io/poll-interval: 5m
spec:
  size: 3
  crossplane:
    compositionRef: {name: comp}
    compositionSelector: {matchLabels: {tier: gold, zone: ""}}
    compositionRevisionRef: {name: comp-1234567}
    compositionRevisionSelector: {matchLabels: {channel: stable}}
    compositionUpdatePolicy: Manual
    resourceRefs:
    - {apiVersion: v1, kind: ConfigMap, name: a}
    - {apiVersion: v1, kind: Secret, namespace: elsewhere, name: b}
status:
  lastHandledReconcileAt: "6"
`

const legacy = `
apiVersion: example.org/v1
kind: App
metadata:
  name: app
  labels: {crossplane.io/composite: root}
  annotations:
    crossplane.io/paused: "true"
    crossplane.io/reconcile-requested-at: "7"
    crossplane.io/poll-interval: 5m
spec:
  size: 3
  compositionRef: {name: comp}
  compositionSelector: {matchLabels: {tier: gold, zone: ""}}
  compositionRevisionRef: {name: comp-1234567}
  compositionRevisionSelector: {matchLabels: {channel: stable}}
  compositionUpdatePolicy: Manual
  resourceRefs:
  - {apiVersion: v1, kind: ConfigMap, name: a}
  - {apiVersion: v1, kind: Secret, namespace: elsewhere, name: b}
status:
  lastHandledReconcileAt: "6"
`

// fields holds the results of all getters.
type fields struct {
	Composition, Revision, Policy     string
	CompositionLabels, RevisionLabels map[string]string
	Refs                              []Ref
	Paused                            bool
	Requested, Handled, Root          string
	Interval                          time.Duration
	HasInterval                       bool
}

func read(x XR) fields {
	interval, ok := x.PollInterval()
	return fields{
		Composition:       x.CompositionRef(),
		Revision:          x.CompositionRevisionRef(),
		Policy:            x.CompositionUpdatePolicy(),
		CompositionLabels: x.CompositionSelector(),
		RevisionLabels:    x.CompositionRevisionSelector(),
		Refs:              x.ResourceRefs(),
		Paused:            x.Paused(),
		Requested:         x.ReconcileRequestedAt(),
		Handled:           x.LastHandledReconcileAt(),
		Root:              x.CompositeLabel(),
		Interval:          interval,
		HasInterval:       ok,
	}
}

func TestRead(t *testing.T) {
	full := fields{
		Composition: "comp", Revision: "comp-1234567", Policy: "Manual",
		CompositionLabels: map[string]string{"tier": "gold", "zone": ""},
		RevisionLabels:    map[string]string{"channel": "stable"},
		Refs: []Ref{
			{APIVersion: "v1", Kind: "ConfigMap", Name: "a"},
			{APIVersion: "v1", Kind: "Secret", Namespace: "elsewhere", Name: "b"},
		},
		Paused: true, Requested: "7", Handled: "6", Root: "root",
		Interval: 5 * time.Minute, HasInterval: true,
	}
	cases := map[string]struct {
		reason   string
		manifest string
		legacy   bool
		want     fields
	}{
		"Modern": {"the engine's fields are below spec.crossplane", modern, false, full},
		"Legacy": {"a legacy XR has them directly below spec", legacy, true, full},
		"Bare": {
			reason:   "everything may be absent; the root of an XR without label is the XR",
			manifest: "{apiVersion: example.org/v1, kind: App, metadata: {name: app}}",
			want:     fields{Root: "app"},
		},
		"OtherShapes": {
			reason: "fields of the wrong type are treated as absent",
			manifest: `
apiVersion: example.org/v1
kind: App
metadata: {name: app, annotations: {crossplane.io/paused: "yes", crossplane.io/poll-interval: soon}}
spec: {crossplane: {compositionRef: comp, compositionSelector: [], resourceRefs: [1, {kind: 2}], compositionUpdatePolicy: 3}}
status: []
`,
			want: fields{Root: "app", Refs: []Ref{{}}},
		},
		"NoInterval": {
			reason:   "an interval that isn't positive is ignored",
			manifest: `{apiVersion: example.org/v1, kind: App, metadata: {name: app, annotations: {crossplane.io/poll-interval: 0s}}}`,
			want:     fields{Root: "app"},
		},
		"EmptySelector": {
			reason:   "a selector without labels is a selector",
			manifest: `{apiVersion: example.org/v1, kind: App, metadata: {name: app}, spec: {crossplane: {compositionSelector: {matchLabels: {}}}}}`,
			want:     fields{Root: "app", CompositionLabels: map[string]string{}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			assertEqual(t, tc.reason, tc.want, read(New(decode(t, tc.manifest), tc.legacy)))
		})
	}
}

func setEverything(x XR) {
	x.SetCompositionRef("other")
	x.SetCompositionRevisionRef("other-7654321")
	x.SetResourceRefs([]Ref{
		{APIVersion: "v1", Kind: "Secret", Namespace: "b", Name: "z"},
		{APIVersion: "v1", Kind: "Secret", Namespace: "a", Name: "z"},
		{APIVersion: "apps/v1", Kind: "Deployment"},
	})
}

func TestSet(t *testing.T) {
	for name, tc := range map[string]struct {
		manifest string
		legacy   bool
		path     []string
	}{
		"Modern": {modern, false, []string{"spec", "crossplane"}},
		"Legacy": {legacy, true, []string{"spec"}},
		"Bare":   {"{apiVersion: example.org/v1, kind: App, metadata: {name: app}}", false, []string{"spec", "crossplane"}},
	} {
		t.Run(name, func(t *testing.T) {
			u := decode(t, tc.manifest)
			x := New(u, tc.legacy)
			setEverything(x)

			assertEqual(t, "composition", "other", x.CompositionRef())
			assertEqual(t, "revision", "other-7654321", x.CompositionRevisionRef())
			assertEqual(t, "references, sorted", []Ref{
				{APIVersion: "apps/v1", Kind: "Deployment"},
				{APIVersion: "v1", Kind: "Secret", Namespace: "a", Name: "z"},
				{APIVersion: "v1", Kind: "Secret", Namespace: "b", Name: "z"},
			}, x.ResourceRefs())
			assertEqual(t, "a reference without namespace and name has no such fields",
				any(map[string]any{"apiVersion": "apps/v1", "kind": "Deployment"}),
				nestedSlice(u.Object, append(tc.path, "resourceRefs")...)[0])
			// DeepCopyJSON panics on non-JSON types.
			runtime.DeepCopyJSON(u.Object)

			x.SetCompositionRef("")
			x.SetCompositionRevisionRef("")
			x.SetResourceRefs(nil)
			assertEqual(t, "has a list of references after its removal", false, x.HasResourceRefs())
			for _, field := range []string{"compositionRef", "compositionRevisionRef", "resourceRefs"} {
				assertEqual(t, field+" after its removal", nil, nestedValue(u.Object, append(tc.path, field)...))
			}

			x.SetNoResourceRefs()
			assertEqual(t, "has a list that is empty", true, x.HasResourceRefs() && len(x.ResourceRefs()) == 0)
		})
	}
}

func TestSettersPreserveOtherFields(t *testing.T) {
	u := decode(t, modern)
	setEverything(New(u, false))
	assertEqual(t, "the user's field", any(int64(3)), nestedValue(u.Object, "spec", "size"))
	assertEqual(t, "the engine's other field", "Manual", New(u, false).CompositionUpdatePolicy())
}

// Setters must not modify maps shared with another object.
func TestSettersReplaceSharedMaps(t *testing.T) {
	for name, tc := range map[string]struct {
		manifest string
		legacy   bool
	}{"Modern": {modern, false}, "Legacy": {legacy, true}} {
		t.Run(name, func(t *testing.T) {
			shared := decode(t, tc.manifest)
			before := shared.DeepCopy()
			x := New(shared, tc.legacy).Fork()
			setEverything(x)
			x.SetConditions(synced)
			x.SetCompositionRef("")
			x.SetNoResourceRefs()
			assertEqual(t, "the object whose maps were shared", before.Object, shared.Object)
		})
	}
}

func TestResourceRefsHaveCrossplanesOrder(t *testing.T) {
	want := []Ref{
		{APIVersion: "s3.example.org/v1", Kind: "Bucket", Name: "1st"},
		{APIVersion: "s3.example.org/v1", Kind: "BucketPolicy", Name: "logs"},
		{APIVersion: "s3.example.org/v1", Kind: "Bucket", Name: "logs"},
		{APIVersion: "v1", Kind: "Secret", Namespace: "shop", Name: "admin-token"},
		{APIVersion: "v1", Kind: "Secret", Namespace: "shop", Name: "admin"},
		{APIVersion: "v1", Kind: "Secret", Namespace: "bank", Name: "user"},
		{APIVersion: "v1", Kind: "Secret", Namespace: "shop", Name: "user"},
		{APIVersion: "v1", Kind: "Secret", Namespace: "hop", Name: "users"},
	}
	reversed := slices.Clone(want)
	slices.Reverse(reversed)
	x := New(decode(t, modern), false)
	x.SetResourceRefs(reversed)
	assertEqual(t, "references", want, x.ResourceRefs())
}

func TestSetResourceRefsDoesNotModifyArgument(t *testing.T) {
	refs := []Ref{{Kind: "B"}, {Kind: "A"}}
	New(decode(t, modern), false).SetResourceRefs(refs)
	assertEqual(t, "argument", []Ref{{Kind: "B"}, {Kind: "A"}}, refs)
}
