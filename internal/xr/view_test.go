// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const stored = `
apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  resourceVersion: "7"
  generation: 2
  managedFields: [{manager: me}]
data: {k: v}
`

func TestView(t *testing.T) {
	u := decode(t, stored)
	before := u.DeepCopy()
	view := View(u)

	assertEqual(t, "view", map[string]any{
		"apiVersion": "v1",
		"kind":       "ConfigMap",
		"metadata":   map[string]any{"name": "a", "generation": int64(2)},
		"data":       map[string]any{"k": "v"},
	}, view)
	view["metadata"].(map[string]any)["name"] = "b"
	view["data"] = nil
	assertEqual(t, "the object after its view", before.Object, u.Object)
}

func TestViewWithoutMetadata(t *testing.T) {
	for name, object := range map[string]map[string]any{
		"Nil":      nil,
		"Empty":    {},
		"NoMap":    {"metadata": "x"},
		"NoFields": {"metadata": map[string]any{}},
	} {
		t.Run(name, func(t *testing.T) {
			assertEqual(t, "view", object, View(&unstructured.Unstructured{Object: object}))
		})
	}
}

func TestChangeHash(t *testing.T) {
	changed := func(change func(*unstructured.Unstructured)) *unstructured.Unstructured {
		u := decode(t, stored)
		change(u)
		return u
	}
	cases := map[string]struct {
		reason string
		other  *unstructured.Unstructured
		same   bool
	}{
		"Copy": {
			reason: "equal objects hash alike", same: true,
			other: changed(func(*unstructured.Unstructured) {}),
		},
		"ResourceVersion": {
			reason: "the resource version is ignored", same: true,
			other: changed(func(u *unstructured.Unstructured) { u.SetResourceVersion("8") }),
		},
		"ManagedFields": {
			reason: "managed fields are ignored", same: true,
			other: changed(func(u *unstructured.Unstructured) { u.SetManagedFields(nil) }),
		},
		"LastApplied": {
			reason: "the last-applied annotation is ignored", same: true,
			other: changed(func(u *unstructured.Unstructured) {
				u.SetAnnotations(map[string]string{corev1.LastAppliedConfigAnnotation: "{}"})
			}),
		},
		"Annotation": {
			reason: "annotations are hashed",
			other:  changed(func(u *unstructured.Unstructured) { u.SetAnnotations(map[string]string{"a": ""}) }),
		},
		"Content": {
			reason: "content is hashed",
			other:  changed(func(u *unstructured.Unstructured) { u.Object["data"] = map[string]any{"k": "w"} }),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			assertEqual(t, tc.reason, tc.same, ChangeHash(decode(t, stored)) == ChangeHash(tc.other))
		})
	}
}

func TestChangeHashIgnoresSystemConditionMessages(t *testing.T) {
	object := func(kind, status, reason, message string) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"status": map[string]any{"conditions": []any{map[string]any{
				"type": kind, "status": status, "reason": reason, "message": message, "lastTransitionTime": message,
			}}},
		}}
	}
	base := object("Synced", "False", "ReconcileError", "a: wrong, b: wrong")
	cases := map[string]struct {
		other *unstructured.Unstructured
		same  bool
	}{
		"another message":                 {object("Synced", "False", "ReconcileError", "b: wrong, a: wrong"), true},
		"another status":                  {object("Synced", "True", "ReconcileError", "a: wrong, b: wrong"), false},
		"another reason":                  {object("Synced", "False", "WaitingForWatch", "a: wrong, b: wrong"), false},
		"a custom condition":              {object("Custom", "False", "ReconcileError", "a: wrong, b: wrong"), false},
		"conditions that are not objects": {&unstructured.Unstructured{Object: map[string]any{"status": map[string]any{"conditions": []any{"odd"}}}}, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := ChangeHash(base) == ChangeHash(tc.other); got != tc.same {
				t.Errorf("the hashes are equal: %v, want %v", got, tc.same)
			}
		})
	}
	worded := object("Custom", "True", "Fine", "one")
	if ChangeHash(worded) == ChangeHash(object("Custom", "True", "Fine", "two")) {
		t.Error("the message of a custom condition was ignored")
	}
	if got := View(base)["status"]; !reflect.DeepEqual(got, base.Object["status"]) {
		t.Errorf("View dropped the message: %v", got)
	}
}
