// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"errors"
	"net/http"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// An API server that loads a CRD update late closes the watches that it served with the old schema.
func TestWatchClosedSoonAfterCRDUpdateInvalidatesCache(t *testing.T) {
	t.Parallel()
	watches := &outage{resource: "laggards"}
	fx := newFixture(t, withTransport(func(next http.RoundTripper) http.RoundTripper {
		watches.next = next
		return watches
	}))
	crd := fx.install("Laggard", apiextensionsv1.ClusterScoped, "v1")
	fx.updateCRD(crd, func() { crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Description = "updated" })
	kind, xr := kindOf(crd, "v1"), types.NamespacedName{Name: "a"}
	fx.createWithRetry(kind, "", xr.Name)
	c := fx.start("laggards", kind)
	fx.expect(xr)
	r := c.Begin(xr)
	must(t, r.ValidateCaches(t.Context(), false))

	watches.mu.Lock()
	for _, cancel := range watches.open {
		cancel()
	}
	watches.mu.Unlock()
	fx.expect(xr)
	if err := r.ValidateCaches(t.Context(), false); !errors.Is(err, apierror.ErrStaleCache) {
		t.Errorf("validating a reconcile that read the old cache: got %v, want ErrStaleCache", err)
	}
	must(t, c.Begin(xr).ValidateCaches(t.Context(), true))
}
