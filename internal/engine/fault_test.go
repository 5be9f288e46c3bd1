// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"errors"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

// shortTimeout makes hung requests time out quickly. It also applies to the requests that must succeed.
func shortTimeout(c *engine.Config) { c.Timing = store.Timing{Response: 2 * time.Second} }

func TestFailedSyncIsRetriedWithoutBlockingOtherKinds(t *testing.T) {
	const list, discovery = "/configmaps", "/api/v1"
	cases := map[string]struct {
		responder http.RoundTripper
		of        string
		wantText  string
	}{
		"ListHangs":                  {responder: enginetest.Hang, of: list},
		"ListThrottled":              {responder: enginetest.Status(http.StatusTooManyRequests), of: list, wantText: "not now"},
		"ListFails":                  {responder: enginetest.Status(http.StatusInternalServerError), of: list, wantText: "not now"},
		"DiscoveryHangs":             {responder: enginetest.Hang, of: discovery},
		"DiscoveryThrottled":         {responder: enginetest.Status(http.StatusTooManyRequests), of: discovery, wantText: "not now"},
		"DiscoveryFails":             {responder: enginetest.Status(http.StatusInternalServerError), of: discovery, wantText: "not now"},
		"ListConnectionRefused":      {responder: enginetest.Refuse, of: list},
		"DiscoveryConnectionRefused": {responder: enginetest.Refuse, of: discovery},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, admin *rest.Config) {
				f := enginetest.NewFault(tc.responder, tc.of)
				var settings []func(*engine.Config)
				if tc.wantText == "" {
					settings = append(settings, shortTimeout)
				}
				fx := enginetest.New(t, enginetest.WithTransport(admin, f.Wrap), settings...)
				ns := fx.Namespace()
				c := fx.Start("xrs", leases)

				_, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, ns, "a")))
				var watchErr *apierror.WatchError
				if !errors.As(err, &watchErr) || watchErr.State != watch.Starting && watchErr.State != watch.Failed {
					t.Fatalf("got %v, want a WatchError in state Starting or Failed", err)
				}
				fx.WaitForState(configMaps, watch.Failed)
				for _, substr := range []string{tc.wantText, "will be retried"} {
					if message := fx.Engine.Watch(configMaps).Message; !strings.Contains(message, substr) {
						t.Errorf("the message lacks %q: %s", substr, message)
					}
				}
				fx.Create(leases, ns, "other", nil)
				fx.Expect(types.NamespacedName{Namespace: ns, Name: "other"})
				fx.Flush(c, marker)

				f.Disabled.Store(true)
				fx.WaitForState(configMaps, watch.Active)
				fx.Expect(someXR)
			})
		})
	}
}

// A failed start is retried automatically.
func TestWatchRetriesFailedStart(t *testing.T) {
	for _, suffix := range []string{"/api/v1", "/configmaps"} {
		t.Run(suffix, func(t *testing.T) {
			simulate(t, func(t *testing.T, admin *rest.Config) {
				f := enginetest.NewFault(enginetest.Status(http.StatusServiceUnavailable), suffix)
				f.Left.Store(3)
				fx := enginetest.New(t, enginetest.WithTransport(admin, f.Wrap))
				ns := fx.Namespace()
				fx.Start("xrs", configMaps)
				if state := fx.Engine.Watch(configMaps).State; state == watch.Active {
					t.Error("the watch is Active before its sync")
				}
				fx.WaitForState(configMaps, watch.Active)
				fx.Create(configMaps, ns, "xr", nil)
				fx.Expect(types.NamespacedName{Namespace: ns, Name: "xr"})
			})
		})
	}
}

// Stopping a watch or a controller needs neither a synced informer nor the API server.
func TestStopDoesNotNeedSyncedWatch(t *testing.T) {
	responders := map[string]http.RoundTripper{
		"Hang":              enginetest.Hang,
		"Throttled":         enginetest.Status(http.StatusTooManyRequests),
		"ConnectionRefused": enginetest.Refuse,
	}
	for name, responder := range responders {
		for _, when := range []string{"before the first list", "later"} {
			t.Run(name+" "+when, func(t *testing.T) {
				simulate(t, func(t *testing.T, admin *rest.Config) {
					o := &enginetest.Outage{Resource: "configmaps", Responder: responder}
					fx := enginetest.New(t, o.Config(admin))
					c := fx.Start("xrs", leases)
					fx.WaitForState(leases, watch.Active)
					if when == "later" {
						fx.Require(c, someXR, requires(named(configMaps, "default", "a")))
					}
					o.Begin()
					if _, err := c.Begin(otherXR).Require(t.Context(), requires(named(configMaps, "default", "a"))); when != "later" && err == nil {
						t.Fatal("Require succeeded before the initial list")
					}
					o.AwaitRequest(t)

					fx.Engine.Remove(engine.CompositeID("xrs"))
					if got := fx.Engine.Watches(); len(got) != 0 {
						t.Errorf("got watches %v, want none", got)
					}
				})
			})
		}
	}
}

// Require times out after a second. If the informer syncs at about that time, either Require
// succeeds or the XR is enqueued.
func TestSyncRacingWithTimeoutEnqueuesXR(t *testing.T) {
	for synced := 955 * time.Millisecond; synced <= 1003*time.Millisecond; synced += 6 * time.Millisecond {
		t.Run(synced.String(), func(t *testing.T) {
			simulate(t, func(t *testing.T, admin *rest.Config) {
				release := make(chan struct{})
				fx := enginetest.New(t, enginetest.WithTransport(admin, func(next http.RoundTripper) http.RoundTripper {
					return enginetest.RoundTripper(func(r *http.Request) (*http.Response, error) {
						if strings.HasSuffix(r.URL.Path, "/configmaps") {
							select {
							case <-release:
							case <-r.Context().Done():
								return nil, r.Context().Err()
							}
						}
						return next.RoundTrip(r)
					})
				}))
				c := fx.Start("xrs", leases)
				fx.WaitForState(leases, watch.Active)
				fx.Flush(c, marker)
				time.AfterFunc(synced, func() { close(release) })
				if _, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, "default", "a"))); err != nil {
					fx.Expect(someXR)
				}
			})
		})
	}
}

// requests counts API requests by path.
type requests struct {
	next http.RoundTripper

	mu     sync.Mutex
	byPath map[string]int // guarded by mu
}

func (r *requests) wrap(next http.RoundTripper) http.RoundTripper {
	r.next, r.byPath = next, map[string]int{}
	return r
}

func (r *requests) RoundTrip(req *http.Request) (*http.Response, error) {
	r.mu.Lock()
	r.byPath[req.URL.Path]++
	r.mu.Unlock()
	return r.next.RoundTrip(req)
}

func (r *requests) of(path string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byPath[path]
}

func TestCRDEventDoesNotAffectOtherWatches(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		counts := &requests{}
		fx := enginetest.New(t, enginetest.WithTransport(admin, counts.wrap))
		c := fx.Start("xrs", leases)
		concerned, other := enginetest.NewCRD("Concerned", apiextensionsv1.ClusterScoped), enginetest.NewCRD("Unconcerned", apiextensionsv1.ClusterScoped)
		const path, otherPath, live = "/apis/concerneds.example.org/v1", "/apis/unconcerneds.example.org/v1", "/apis/coordination.k8s.io/v1"
		_, _ = c.Begin(someXR).Require(t.Context(), requires(named(enginetest.KindOf(concerned, "v1"), "", "a")))
		_, _ = c.Begin(otherXR).Require(t.Context(), requires(named(enginetest.KindOf(other, "v1"), "", "a")))
		fx.WaitForState(leases, watch.Active)
		// After five attempts, the backoff exceeds a second.
		fx.Eventually(func() bool { return min(counts.of(path), counts.of(otherPath)) >= 5 }, func() string { return "the watches were not retried" })

		before, otherBefore, liveBefore := counts.of(path), counts.of(otherPath), counts.of(live)
		fx.Engine.KindChanged(schema.ParseGroupResource(concerned.Name))
		fx.Eventually(func() bool { return counts.of(path) >= before+3 }, func() string { return "the watch's backoff was not reset" })
		if counts.of(otherPath) > otherBefore+1 || counts.of(live) > liveBefore {
			t.Errorf("got %d and %d discovery requests for unrelated kinds", counts.of(otherPath)-otherBefore, counts.of(live)-liveBefore)
		}
	})
}

func TestReconcileWaitsOnceForAWatchThatHangs(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		f := enginetest.NewFault(enginetest.Hang, "/configmaps")
		fx := enginetest.New(t, enginetest.WithTransport(admin, f.Wrap))
		ns := fx.Namespace()
		c := fx.Start("xrs", leases)

		r := c.Begin(someXR)
		_, first := r.Require(t.Context(), requires(named(configMaps, ns, "a")))
		timedOut := time.Now()
		_, required := r.Require(t.Context(), requires(named(configMaps, ns, "b")))
		_, composed := r.Depend(t.Context(), named(configMaps, ns, "c"))
		for _, err := range []error{first, required, composed} {
			if !apierror.IsWatchStarting(err) {
				t.Errorf("got %v, want the error of a watch that is starting", err)
			}
		}
		if waited := time.Since(timedOut); waited > 0 {
			t.Errorf("the later references waited for %s of simulated time", waited)
		}
		if references := c.Tracker().References(someXR); len(references) != 3 {
			t.Errorf("got the references %v, want all three", references)
		}
	})
}
