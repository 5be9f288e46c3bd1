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

// fakeEngine returns fixed effects for every deletion.
type fakeEngine struct {
	ofObject, ofNamespace engine.Effects
	incomplete            bool
}

func (e fakeEngine) DeletionEffects(schema.GroupKind, metav1.Object) engine.Effects {
	return e.ofObject
}
func (e fakeEngine) NamespaceDeletionEffects(context.Context, string) engine.Effects {
	return e.ofNamespace
}
func (e fakeEngine) AllReconciled(context.Context) bool { return !e.incomplete }
func (e fakeEngine) DeniesDeletions() bool              { return false }
func (e fakeEngine) IncompleteXRs() int                 { return 0 }
func (e fakeEngine) Referenced() (resources []schema.GroupResource, _ <-chan struct{}) {
	return nil, nil
}

func allVisible(context.Context, admission.Request, schema.GroupResource, string) bool { return true }

func operatorName(context.Context) (string, error) { return "operator", nil }

func dependents(count int, names ...string) engine.Dependents {
	d := engine.Dependents{Count: count}
	for _, name := range names {
		namespace, name, _ := strings.Cut(name, "/")
		d.First = append(d.First, engine.Dependent{Kind: schema.GroupVersionKind{Kind: "App"}, XR: types.NamespacedName{Namespace: namespace, Name: name}})
	}
	return d
}

func TestDeletionHandler(t *testing.T) {
	required := engine.Effects{Requiring: dependents(1, "a/x")}
	denied := engine.Effects{Requiring: dependents(5, "a/x", "a/y", "b/x"), Protecting: dependents(1, "a/y"), DeniedBy: "p"}
	cases := map[string]struct {
		kind     string
		object   string
		effects  fakeEngine
		rejected string // substring of the expected denial message
		warnings []string
	}{
		"NoDependents": {kind: "Wheel", object: `{"metadata":{"name":"w"}}`},
		"Required":     {kind: "Wheel", object: `{"metadata":{"name":"w"}}`, effects: fakeEngine{ofObject: required}, warnings: []string{"Wheel w: required by App a/x"}},
		"Terminating":  {kind: "Wheel", object: `{"metadata":{"name":"w","deletionTimestamp":"2026-01-01T00:00:00Z"}}`, effects: fakeEngine{ofObject: denied}},
		"Denied":       {kind: "Wheel", object: `{"metadata":{"name":"w"}}`, effects: fakeEngine{ofObject: denied}, rejected: "Wheel w: required by App a/y, and WatchPolicy \"p\""},
		"Allowed": {
			kind: "Wheel", object: `{"metadata":{"name":"w","annotations":{"crosswatch.io/allow-deletion":"true"}}}`, effects: fakeEngine{ofObject: denied},
			warnings: []string{"Wheel w: required by App a/x, App a/y, App b/x, and 2 more"},
		},
		"NotAllowed": {kind: "Wheel", object: `{"metadata":{"name":"w","annotations":{"crosswatch.io/allow-deletion":"false"}}}`, effects: fakeEngine{ofObject: denied}, rejected: "WatchPolicy"},
		"Incomplete": {
			kind: "Wheel", object: `{"metadata":{"name":"w"}}`, effects: fakeEngine{ofObject: denied, incomplete: true},
			warnings: []string{"Wheel w: required by App a/x, App a/y, App b/x, and 2 more"},
		},
		"Namespace": {
			kind: "Namespace", object: `{"metadata":{"name":"n"}}`, effects: fakeEngine{ofObject: required, ofNamespace: required},
			warnings: []string{"Namespace n: required by App a/x", "objects in namespace n: required by App a/x"},
		},
		"NamespaceDenied": {kind: "Namespace", object: `{"metadata":{"name":"n"}}`, effects: fakeEngine{ofNamespace: denied}, rejected: "objects in namespace n: required by"},
		"Unreadable":      {kind: "Wheel", object: `{"metadata":1}`, effects: fakeEngine{ofObject: denied}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := &deletionHandler{engine: tc.effects, isVisible: allVisible, operator: operatorName}
			req := request(admissionv1.Delete, tc.object, "")
			req.Kind.Kind = tc.kind
			got := d.Handle(t.Context(), req)
			if got.Allowed != (tc.rejected == "") || !got.Allowed && !strings.Contains(got.Result.Message, tc.rejected) {
				t.Errorf("allowed %t: %v, want denial %q", got.Allowed, got.Result, tc.rejected)
			}
			if diff := cmp.Diff(tc.warnings, got.Warnings); diff != "" {
				t.Errorf("warnings (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOperatorDeletionIsDeniedLikeAUsage(t *testing.T) {
	const prefix, remedy = `WatchPolicy "p" denies the deletion of Wheel w `, `: to delete it anyway, annotate it with crosswatch.io/allow-deletion: "true"`
	required := func(count, tearingDown int) engine.Effects {
		xrs := dependents(count, "/other-tenant")
		return engine.Effects{Requiring: xrs, Protecting: xrs, TearingDown: tearingDown, DeniedBy: "p", CoveredBy: "p"}
	}
	for name, tc := range map[string]struct {
		effects  engine.Effects
		starting bool
		cause    string
	}{
		"Required":                {effects: required(1, 0), cause: "while another XR requires it"},
		"RequiredAlsoByATeardown": {effects: required(2, 1), cause: "while another XR requires it"},
		"RequiredOnlyByTeardowns": {effects: required(2, 2)},
		"NotRequired":             {effects: engine.Effects{CoveredBy: "p"}},
		"Starting":                {effects: engine.Effects{CoveredBy: "p"}, starting: true, cause: "until the operator has reconciled all XRs after its start"},
		"StartingWithoutAPolicy":  {effects: engine.Effects{Requiring: dependents(1, "/x")}, starting: true},
	} {
		t.Run(name, func(t *testing.T) {
			// A new XR does not suspend the check, because the operator's retries would pass sooner or later.
			d := &deletionHandler{
				engine: fakeEngine{ofObject: tc.effects, incomplete: true}, isVisible: allVisible, operator: operatorName,
				converged: func() bool { return !tc.starting },
			}
			req := request(admissionv1.Delete, `{"metadata":{"name":"w"}}`, "")
			req.Kind.Kind, req.UserInfo.Username = "Wheel", "operator"
			got := d.Handle(t.Context(), req)
			if got.Allowed != (tc.cause == "") || len(got.Warnings) > 0 {
				t.Fatalf("got allowed %t and warnings %q, want the cause %q and no warnings", got.Allowed, got.Warnings, tc.cause)
			}
			if want := prefix + tc.cause + remedy; !got.Allowed && (got.Result.Reason != metav1.StatusReasonConflict || got.Result.Message != want) {
				t.Errorf("got %v, want a conflict with the message %q", got.Result, want)
			}
		})
	}
}
