// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package install

import (
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// An installation applies the CRDs together with the Deployment. The test fails if the operator exits.
func TestOperatorWaitsUntilItsCRDsAreServed(t *testing.T) {
	c := newTestCluster(t, "")
	manifests := filepath.Join(configDir, "default")
	framework.Must(t, c.plane.ApplyKustomize(t.Context(), manifests))
	c.kubectl("delete", "crd/clusterusages.protection.crossplane.io")
	c.eventually(func(got string) bool { return !strings.Contains(got, "ClusterUsage") }, "get", "--raw=/apis/protection.crossplane.io/v1beta1")

	var hasLooked atomic.Bool
	cfg := c.serviceAccount()
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			response, err := next.RoundTrip(r)
			if r.URL.Path == "/apis/protection.crossplane.io/v1beta1" {
				hasLooked.Store(true)
			}
			return response, err
		})
	})
	c.run(cfg, framework.OperatorOptions())
	framework.Eventually(t, "the operator to look for the kind", func() (bool, string) { return hasLooked.Load(), "" })

	framework.Must(t, c.plane.ApplyKustomize(t.Context(), manifests))
	c.eventually(equals("True"), "get", "dependencywatchstatus/cluster", "-o", statusOf("Converged"))
}
