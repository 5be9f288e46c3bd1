// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/claimtest"
)

func TestClaimsAtRestMakeNoRequests(t *testing.T) {
	const count = 20
	env := newClaimEnv(t)
	resyncOften := func(o *app.Options, _ *rest.Config) { o.SyncInterval = 2 * time.Second }
	env.restartOperator(resyncOften, framework.ExactCounts)
	env.ProtectNamespace(env.Namespace)
	claims := make([]*unstructured.Unstructured, count)
	env.Concurrently(count, func(i int) error {
		claims[i] = env.Object(env.Kind, "db-"+strconv.Itoa(i))
		claims[i].Object["spec"] = object{"size": "s", "tags": object{}, "writeConnectionSecretToRef": claimtest.Named(claims[i].GetName())}
		if i%2 == 0 { // Half of the claims have protected data.
			claims[i].Object["spec"].(object)["composeIn"] = env.Namespace
		}
		return env.Client.Create(t.Context(), claims[i])
	})
	env.WaitReady(claims...)
	env.WaitDeletionDenied(claims[0])
	reconciles := func(labels map[string]string) int {
		return int(framework.Metric(t, "crosswatch_reconciles_total", labels))
	}
	waitResyncs := func() {
		synced := map[string]string{"controller": "claim/" + databaseXRD().Name, "result": "synced"}
		want := reconciles(synced) + 2*count
		env.Eventually("two resyncs", func() (bool, string) { return reconciles(synced) >= want, strconv.Itoa(reconciles(synced)) })
	}
	waitResyncs() // Settle does not wait for the retry after a conflict.
	env.Settle()

	var reads atomic.Int64
	env.restartOperator(resyncOften, framework.ExactCounts,
		intercept(func(r *http.Request, next http.RoundTripper) (*http.Response, error) {
			switch path := r.URL.Path; {
			case !strings.Contains(path, framework.Group+"/v1/") && !strings.Contains(path, "/secrets/") && !strings.Contains(path, "/events"):
			case r.Method != http.MethodGet:
				t.Errorf("write after a restart: %s %s", r.Method, r.URL)
			case !r.URL.Query().Has("watch"):
				reads.Add(1)
			}
			return next.RoundTrip(r)
		}))
	defer env.restartOperator() // Deleting the claims takes writes.
	waitResyncs()
	env.Settle()
	before := int(reads.Load())
	waitResyncs()
	if got := int(reads.Load()) - before; got != 0 {
		t.Errorf("got %d requests at rest, want 0", got)
	}
}
