// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

func TestHistoryHidesActivityInOtherNamespaces(t *testing.T) {
	own := v1alpha1.Trigger{Reason: v1alpha1.TriggerCreated, Object: queried}
	foreign := own
	foreign.Object.Namespace = "other"
	update := []v1alpha1.Write{{Action: v1alpha1.WriteUpdate, Object: queried}}
	noOp := []v1alpha1.Write{{Action: v1alpha1.WriteNoOp, Object: queried}}

	want := []v1alpha1.Reconcile{{Trigger: hiddenTrigger, Writes: update}, {Trigger: own}}
	for name, recorded := range map[string][]v1alpha1.Reconcile{
		"idle neighbor": {{Number: 2, Trigger: foreign, Writes: update}, {Number: 1, Trigger: own}},
		"busy neighbor": {
			{Number: 4, Trigger: foreign},
			{Number: 3, Trigger: foreign, Writes: update},
			{Number: 2, Trigger: foreign, Writes: noOp},
			{Number: 1, Trigger: own},
		},
	} {
		got, err := visibleReconciles(t.Context(), tenantCaller(), queried, recorded)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: error %v, -want +got:\n%s", name, err, diff)
		}
	}
}

// readerOfXRs may read the kind of queried in all namespaces, and no other kind.
func readerOfXRs() *Caller {
	authorize := func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		if xrs, _ := meta.UnsafeGuessKindToResource(queried.GroupVersionKind()); a.GetResource() == xrs.Resource {
			return authorizer.DecisionAllow, "", nil
		}
		return authorizer.DecisionNoOpinion, "", nil
	}
	return NewCaller(&user.DefaultInfo{Name: "reader"}, authorizer.AuthorizerFunc(authorize), func(_ context.Context, gvk schema.GroupVersionKind) (store.Kind, error) {
		resource, _ := meta.UnsafeGuessKindToResource(gvk)
		return store.Kind{GVK: gvk, Resource: resource, Namespaced: true}, nil
	})
}

func TestPriorityRevealsNothingAboutUnreadableObjects(t *testing.T) {
	secretIn := func(namespace string) v1alpha1.ObjectReference {
		return v1alpha1.ObjectReference{APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: "token"}
	}
	for name, tc := range map[string]struct {
		caller  *Caller
		trigger v1alpha1.ObjectReference
		want    v1alpha1.Priority
	}{
		"readable trigger":                    {readerOfXRs(), queried, v1alpha1.PriorityBulk},
		"no event":                            {readerOfXRs(), v1alpha1.ObjectReference{}, v1alpha1.PriorityBulk},
		"hidden trigger in the namespace":     {readerOfXRs(), secretIn("own"), ""},
		"hidden trigger in another namespace": {readerOfXRs(), secretIn("other"), ""},
		"hidden XRs in the fan-out":           {tenantCaller(), secretIn("own"), ""},
	} {
		recorded := []v1alpha1.Reconcile{{
			Trigger: v1alpha1.Trigger{Object: tc.trigger}, Priority: v1alpha1.PriorityBulk,
			Writes: []v1alpha1.Write{{Action: v1alpha1.WriteUpdate, Object: queried}},
		}}
		got, err := visibleReconciles(t.Context(), tc.caller, queried, recorded)
		if err != nil || len(got) != 1 || got[0].Priority != tc.want {
			t.Errorf("%s: got %+v and error %v, want priority %q", name, got, err, tc.want)
		}
	}
}
