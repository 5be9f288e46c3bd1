// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/internal/engine"
)

// fakeEngine returns fixed dependents for every deletion.
type fakeEngine struct {
	Engine

	ofObject, ofNamespace engine.Dependents
}

func (e fakeEngine) RequiredBy(schema.GroupKind, metav1.Object) engine.Dependents {
	return e.ofObject
}
func (e fakeEngine) ContentsRequiredBy(context.Context, string) engine.Dependents {
	return e.ofNamespace
}

func allVisible(context.Context, admission.Request, schema.GroupResource, string) bool { return true }

func dependents(count int, names ...string) engine.Dependents {
	d := engine.Dependents{Count: count}
	for _, name := range names {
		namespace, name, _ := strings.Cut(name, "/")
		d.First = append(d.First, engine.Dependent{Kind: schema.GroupVersionKind{Kind: "App"}, XR: types.NamespacedName{Namespace: namespace, Name: name}})
	}
	return d
}

func TestDeletionHandler(t *testing.T) {
	required := dependents(1, "a/x")
	cases := map[string]struct {
		kind     string
		object   string
		engine   fakeEngine
		warnings []string
	}{
		"NoDependents": {kind: "Wheel", object: `{"metadata":{"name":"w"}}`},
		"Required":     {kind: "Wheel", object: `{"metadata":{"name":"w"}}`, engine: fakeEngine{ofObject: required}, warnings: []string{"Wheel w: required by App a/x"}},
		"Terminating":  {kind: "Wheel", object: `{"metadata":{"name":"w","deletionTimestamp":"2026-01-01T00:00:00Z"}}`, engine: fakeEngine{ofObject: required}},
		"ManyDependents": {
			kind: "Wheel", object: `{"metadata":{"name":"w"}}`, engine: fakeEngine{ofObject: dependents(5, "a/x", "a/y", "b/x")},
			warnings: []string{"Wheel w: required by App a/x, App a/y, App b/x, and 2 more"},
		},
		"Namespace": {
			kind: "Namespace", object: `{"metadata":{"name":"n"}}`, engine: fakeEngine{ofObject: required, ofNamespace: required},
			warnings: []string{"Namespace n: required by App a/x", "objects in namespace n: required by App a/x"},
		},
		"Unreadable": {kind: "Wheel", object: `{"metadata":1}`, engine: fakeEngine{ofObject: required}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := &deletionHandler{engine: tc.engine, isVisible: allVisible}
			req := request(admissionv1.Delete, tc.object, "")
			req.Kind.Kind = tc.kind
			got := d.Handle(t.Context(), req)
			if !got.Allowed {
				t.Errorf("the deletion is denied: %v", got.Result)
			}
			if diff := cmp.Diff(tc.warnings, got.Warnings); diff != "" {
				t.Errorf("warnings (-want +got):\n%s", diff)
			}
		})
	}
}
