// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"errors"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

func TestDeletionThatCannotBeCheckedForDataIsDenied(t *testing.T) {
	const composed = `{"metadata":{"name":"w","ownerReferences":[{"controller":true}]}}`
	failure := errors.New("a name in another namespace")
	for name, tc := range map[string]struct {
		kind, object   string
		denial         string
		err            error
		busy, starting bool
		want           string // in the denial or the warning
	}{
		"WithoutData": {kind: "Wheel", object: composed},
		"WithData":    {kind: "Wheel", object: composed, denial: "data", want: "denied: data"},
		"Failed":      {kind: "Wheel", object: composed, err: failure, want: "denied: cannot check"},
		"Busy":        {kind: "Namespace", object: `{}`, busy: true, want: "denied: cannot check"},
		"NotComposed": {kind: "Wheel", object: `{}`, busy: true},
		"Confirmed":   {kind: "Namespace", object: `{"metadata":{"annotations":{"crosswatch.io/allow-deletion":"true"}}}`, busy: true},
		"Starting":    {kind: "Namespace", object: `{}`, starting: true, want: "the operator is starting"},
	} {
		t.Run(name, func(t *testing.T) {
			h := &dataHandler{
				next:      admission.HandlerFunc(func(context.Context, admission.Request) admission.Response { return allowSilently() }),
				converged: func() bool { return !tc.starting }, slots: make(chan struct{}, 1),
				denial: func(context.Context, *unstructured.Unstructured, metav1.DeletionPropagation) (string, error) {
					return tc.denial, tc.err
				},
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if tc.busy {
				h.slots <- struct{}{}
				cancel()
			}
			req := request(admissionv1.Delete, tc.object, "")
			req.Kind.Kind = tc.kind
			response := h.Handle(ctx, req)
			got := strings.Join(response.Warnings, "")
			if !response.Allowed {
				got = "denied: " + response.Result.Message
			}
			if (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) || strings.Contains(got, failure.Error()) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
