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

	"github.com/crosswatch-io/crosswatch/internal/protection/consent"
)

func TestDeletionThatCannotBeCheckedForDataIsDenied(t *testing.T) {
	const composed = `{"metadata":{"name":"w","ownerReferences":[{"controller":true}]}}`
	failure := errors.New("a name in another namespace")
	for name, tc := range map[string]struct {
		kind, object string
		denial       string
		err          error
		busy         bool
		want         string // in the denial
	}{
		"WithoutData":        {kind: "Wheel", object: composed},
		"WithData":           {kind: "Wheel", object: composed, denial: "data", want: "denied: data"},
		"Failed":             {kind: "Wheel", object: composed, err: failure, want: "cannot check it"},
		"Busy":               {kind: "Namespace", object: `{}`, busy: true, want: "cannot check it"},
		"UnreadableKind":     {kind: "Namespace", object: `{}`, err: &consent.ReadError{Subject: "kind Wheel", Err: failure}, want: "cannot read kind Wheel"},
		"BusyWithNamespaces": {kind: "Wheel", object: composed, busy: true},
		"Undecodable":        {kind: "Wheel", object: `[`, want: "cannot decode"},
	} {
		t.Run(name, func(t *testing.T) {
			h := &guardHandler{
				searches: make(chan struct{}, 1),
				denial: func(context.Context, *unstructured.Unstructured, metav1.DeletionPropagation) (string, error) {
					return tc.denial, tc.err
				},
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if tc.busy {
				h.searches <- struct{}{}
				cancel()
			}
			req := request(admissionv1.Delete, tc.object, "")
			req.Kind.Kind = tc.kind
			response := h.handle(ctx, req, nil)
			got := ""
			if !response.Allowed {
				got = "denied: " + response.Result.Message
			}
			if (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) || strings.Contains(got, failure.Error()) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
