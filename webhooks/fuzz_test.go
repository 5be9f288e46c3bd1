// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// FuzzReviews sends arbitrary bodies to the webhooks and checks that they neither panic nor deny a
// valid request.
func FuzzReviews(f *testing.F) {
	for _, request := range []string{
		`{"uid":"1","operation":"CREATE","object":{"spec":{"kinds":[{"kind":"ConfigMap"}],"store":"Full","retain":["data"]}}}`,
		`{"uid":"1","operation":"UPDATE","object":{"spec":{"cacheBytes":"-1"}},"oldObject":{"spec":{"cacheBytes":"lots"}}}`,
		`{"uid":"1","operation":"DELETE","kind":{"kind":"Namespace"},"oldObject":{"metadata":{"name":"n","annotations":{"crosswatch.io/allow-deletion":"true"}}}}`,
		`{"uid":"1","operation":"DELETE","oldObject":{"metadata":{"namespace":"n","name":"x"}}}`,
		`{"uid":"1","operation":"DELETE","oldObject":null}`,
	} {
		f.Add([]byte(`{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":` + request + `}`))
	}
	f.Add([]byte(`{}`))
	f.Add([]byte(`{"request":{"uid":"1","object":[[]]}}`))

	policies := &admission.Webhook{Handler: validator[v1alpha1.WatchPolicy](func(_ context.Context, p *v1alpha1.WatchPolicy) (validationResult, error) {
		var out validationResult
		for _, err := range validation.WatchPolicy(p) {
			out.violations = append(out.violations, err.Error())
		}
		return out, nil
	})}
	required := dependents(1, "a/x")
	objects := &admission.Webhook{Handler: &deletionHandler{isVisible: allVisible, engine: fakeEngine{ofObject: required, ofNamespace: required}}}
	f.Fuzz(func(t *testing.T, body []byte) {
		if request, rejected := deniedBy(t, policies, body); rejected {
			p := &v1alpha1.WatchPolicy{}
			if err := json.Unmarshal(request.Object.Raw, p); err == nil && len(validation.WatchPolicy(p)) == 0 {
				t.Errorf("denied a valid WatchPolicy: %s", body)
			}
		}
		if _, rejected := deniedBy(t, objects, body); rejected {
			t.Errorf("denied the deletion of a required object: %s", body)
		}
	})
}

// deniedBy sends body to the webhook and returns the decoded request if it was denied. A response
// without a UID is not a denial, because the API server treats it as a failed call.
func deniedBy(t *testing.T, webhook http.Handler, body []byte) (*admissionv1.AdmissionRequest, bool) {
	t.Helper()
	req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", bytes.NewReader(body))
	req.Header.Set("Content-Type", "application/json")
	recorder := httptest.NewRecorder()
	webhook.ServeHTTP(recorder, req)
	response, review := &admissionv1.AdmissionReview{}, &admissionv1.AdmissionReview{}
	if err := json.Unmarshal(recorder.Body.Bytes(), response); err != nil || response.Response == nil {
		t.Fatalf("cannot decode the response to %s: %s", body, recorder.Body)
	}
	if response.Response.Allowed || response.Response.UID == "" {
		return nil, false
	}
	if err := json.Unmarshal(body, review); err != nil || review.Request == nil {
		t.Fatalf("denied a review without a request: %s", body)
	}
	return review.Request, true
}
