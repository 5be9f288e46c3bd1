// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package faults_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/test/framework/faults"
)

// instantServer answers each request at once.
type instantServer struct{}

func (instantServer) RoundTrip(r *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder().Result()
	response.Request = r
	return response, nil
}

func TestRandomDelaysDifferForEachRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		proxy := faults.InProcess(&rest.Config{Transport: instantServer{}}, seed)
		client, err := rest.HTTPClientFor(proxy.Config())
		if err != nil {
			t.Fatal(err)
		}
		distinctLatencies := func(path string) int {
			latencies := sets.New[time.Duration]()
			for range 20 {
				began := time.Now()
				response, err := client.Get("http://server.invalid" + path)
				if err != nil {
					t.Fatal(err)
				}
				_ = response.Body.Close()
				latencies.Insert(time.Since(began))
			}
			return latencies.Len()
		}
		if got := distinctLatencies("/api/v1/configmaps"); got != 1 {
			t.Errorf("without the switch, the requests have %d different latencies, want 1", got)
		}
		proxy.DelayAtRandom()
		if got := distinctLatencies("/api/v1/configmaps"); got < 10 {
			t.Errorf("20 requests have only %d different latencies", got)
		}
		if got := distinctLatencies("/api/v1"); got != 1 {
			t.Errorf("discovery has %d different latencies, want 1", got)
		}
	})
}
