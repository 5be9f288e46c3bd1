// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
)

// A real API server responds like this only while it establishes a version's first CRD.
func TestMissingGroupOrVersionServesNothing(t *testing.T) {
	documents := map[string]string{
		"/apis/new.example.org":    `{"kind":"APIGroup","apiVersion":"v1","versions":[{"version":"v1"}]}`,
		"/apis/old.example.org":    `{"kind":"APIGroup","apiVersion":"v1","versions":[{"version":"v2"},{"version":"v1"}]}`,
		"/apis/old.example.org/v1": `{"kind":"APIResourceList","apiVersion":"v1","resources":[{"name":"rooms"}]}`,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		document, ok := documents[r.URL.Path]
		if !ok {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, document)
	}))
	defer server.Close()
	api := discovery.NewDiscoveryClientForConfigOrDie(&rest.Config{Host: server.URL}).RESTClient()

	for group, want := range map[string][]metav1.APIResource{
		"missing.example.org": nil,
		"new.example.org":     nil,
		"old.example.org":     {{Name: "rooms", Version: "v1"}},
	} {
		got, err := ServedResources(t.Context(), api, group)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: got error %v and resources (-want +got):\n%s", group, err, diff)
		}
	}
}
