// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// fault intercepts requests whose path ends in one of the suffixes, until it is disabled.
type fault struct {
	suffixes  []string
	responder http.RoundTripper
	next      http.RoundTripper

	disabled atomic.Bool
	left     atomic.Int64 // requests left to intercept
}

func newFault(responder http.RoundTripper, suffixes ...string) *fault {
	f := &fault{suffixes: suffixes, responder: responder}
	f.left.Store(math.MaxInt64)
	return f
}

func (f *fault) wrap(next http.RoundTripper) http.RoundTripper {
	f.next = next
	return f
}

func (f *fault) RoundTrip(r *http.Request) (*http.Response, error) {
	for _, suffix := range f.suffixes {
		if strings.HasSuffix(r.URL.Path, suffix) && !f.disabled.Load() && f.left.Add(-1) >= 0 {
			return f.responder.RoundTrip(r)
		}
	}
	return f.next.RoundTrip(r)
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// hang blocks until the request is canceled.
var hang = roundTripper(func(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
})

// refuse fails with "connection refused".
var refuse = roundTripper(func(*http.Request) (*http.Response, error) {
	return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
})

// status responds with a Status error that has this HTTP code.
type status int

func (s status) RoundTrip(r *http.Request) (*http.Response, error) {
	body := fmt.Sprintf(`{"kind":"Status","apiVersion":"v1","status":"Failure","message":"not now","code":%d}`, s)
	return &http.Response{
		StatusCode: int(s), Request: r, Body: io.NopCloser(strings.NewReader(body)), Header: http.Header{"Content-Type": {"application/json"}},
	}, nil
}

// shortTimeout makes hung requests time out quickly. It also applies to the requests that must succeed.
func shortTimeout(c *engine.Config) { c.Timing = store.Timing{Response: 2 * time.Second} }

// leases is in an API group that these faults do not affect.
var leases = schema.GroupVersionKind{Group: "coordination.k8s.io", Version: "v1", Kind: "Lease"}

func TestFailedSyncIsRetriedWithoutBlockingOtherKinds(t *testing.T) {
	t.Parallel()
	const list, discovery = "/configmaps", "/api/v1"
	cases := map[string]struct {
		responder http.RoundTripper
		of        string
		wantText  string
	}{
		"ListHangs":                  {responder: hang, of: list},
		"ListThrottled":              {responder: status(http.StatusTooManyRequests), of: list, wantText: "not now"},
		"ListFails":                  {responder: status(http.StatusInternalServerError), of: list, wantText: "not now"},
		"DiscoveryHangs":             {responder: hang, of: discovery},
		"DiscoveryThrottled":         {responder: status(http.StatusTooManyRequests), of: discovery, wantText: "not now"},
		"DiscoveryFails":             {responder: status(http.StatusInternalServerError), of: discovery, wantText: "not now"},
		"ListConnectionRefused":      {responder: refuse, of: list},
		"DiscoveryConnectionRefused": {responder: refuse, of: discovery},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFault(tc.responder, tc.of)
			var settings []func(*engine.Config)
			if tc.wantText == "" {
				settings = append(settings, shortTimeout)
			}
			fx := newFixture(t, withTransport(f.wrap), settings...)
			ns := fx.namespace()
			c := fx.start("xrs", leases)

			_, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, ns, "a")))
			var watchErr *apierror.WatchError
			if !errors.As(err, &watchErr) || watchErr.State != watch.Starting && watchErr.State != watch.Failed {
				t.Fatalf("got %v, want a WatchError in state Starting or Failed", err)
			}
			fx.waitForState(configMaps, watch.Failed)
			for _, substr := range []string{tc.wantText, "will be retried"} {
				if message := fx.engine.Watch(configMaps).Message; !strings.Contains(message, substr) {
					t.Errorf("the message lacks %q: %s", substr, message)
				}
			}
			fx.create(leases, ns, "other", nil)
			fx.expect(types.NamespacedName{Namespace: ns, Name: "other"})
			fx.flush(c, marker)

			f.disabled.Store(true)
			fx.waitForState(configMaps, watch.Active)
			fx.expect(someXR)
		})
	}
}

func TestWatchReportsConversionWebhookOutage(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, admin)
	c := fx.start("xrs", leases)
	crd := fx.install("Converted", apiextensionsv1.ClusterScoped, "v1", "v2")
	v1, v2 := kindOf(crd, "v1"), kindOf(crd, "v2")
	fx.createWithRetry(v1, "", "a")
	fx.updateCRD(crd, func() {
		crd.Spec.Conversion = &apiextensionsv1.CustomResourceConversion{
			Strategy: apiextensionsv1.WebhookConverter,
			Webhook: &apiextensionsv1.WebhookConversion{
				ConversionReviewVersions: []string{"v1"},
				ClientConfig:             &apiextensionsv1.WebhookClientConfig{URL: ptr.To("https://127.0.0.1:1/convert")},
			},
		}
	})

	var err error
	fx.eventually(func() bool { // the API server loads the CRD update asynchronously
		err = fx.client.Get(t.Context(), types.NamespacedName{Name: "a"}, object(v2, "", "a"))
		return err != nil && strings.Contains(err.Error(), "conversion webhook")
	}, func() string { return fmt.Sprintf("the API server does not use the webhook: %v", err) })
	_, _ = c.Begin(someXR).Require(t.Context(), requires(named(v2, "", "a")))
	fx.waitForState(v2, watch.Failed)
	if message := fx.engine.Watch(v2).Message; !strings.Contains(message, "conversion webhook") {
		t.Errorf("the message does not mention the conversion webhook: %s", message)
	}
	fx.flush(c, marker)
	fx.updateCRD(crd, func() { crd.Spec.Conversion = nil })
	fx.waitForState(v2, watch.Active)
	fx.expect(someXR)
}

// A failed start is retried automatically.
func TestWatchRetriesFailedStart(t *testing.T) {
	t.Parallel()
	for _, suffix := range []string{"/api/v1", "/configmaps"} {
		t.Run(suffix, func(t *testing.T) {
			t.Parallel()
			f := newFault(status(http.StatusServiceUnavailable), suffix)
			f.left.Store(3)
			fx := newFixture(t, withTransport(f.wrap))
			ns := fx.namespace()
			fx.start("xrs", configMaps)
			if state := fx.engine.Watch(configMaps).State; state == watch.Active {
				t.Error("the watch is Active before its sync")
			}
			fx.waitForState(configMaps, watch.Active)
			fx.create(configMaps, ns, "xr", nil)
			fx.expect(types.NamespacedName{Namespace: ns, Name: "xr"})
		})
	}
}

// Stopping a watch or a controller needs neither a synced informer nor the API server.
func TestStopDoesNotNeedSyncedWatch(t *testing.T) {
	t.Parallel()
	responders := map[string]http.RoundTripper{
		"Hang":              hang,
		"Throttled":         status(http.StatusTooManyRequests),
		"ConnectionRefused": refuse,
	}
	for name, responder := range responders {
		for _, when := range []string{"before the first list", "later"} {
			t.Run(name+" "+when, func(t *testing.T) {
				t.Parallel()
				o := &outage{resource: "configmaps", responder: responder}
				fx := newFixture(t, o.config())
				c := fx.start("xrs", leases)
				fx.waitForState(leases, watch.Active)
				if when == "later" {
					fx.require(c, someXR, requires(named(configMaps, "default", "a")))
				}
				o.begin()
				if _, err := c.Begin(otherXR).Require(t.Context(), requires(named(configMaps, "default", "a"))); when != "later" && err == nil {
					t.Fatal("Require succeeded before the initial list")
				}
				o.awaitRequest(t)

				fx.engine.Remove(engine.CompositeID("xrs"))
				if got := fx.engine.Watches(); len(got) != 0 {
					t.Errorf("got watches %v, want none", got)
				}
			})
		}
	}
}

// Require times out after a second. If the informer syncs at about that time, either Require
// succeeds or the XR is enqueued.
func TestSyncRacingWithTimeoutEnqueuesXR(t *testing.T) {
	t.Parallel()
	for synced := 955 * time.Millisecond; synced <= 1003*time.Millisecond; synced += 6 * time.Millisecond {
		t.Run(synced.String(), func(t *testing.T) {
			t.Parallel()
			release := make(chan struct{})
			fx := newFixture(t, withTransport(func(next http.RoundTripper) http.RoundTripper {
				return roundTripper(func(r *http.Request) (*http.Response, error) {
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
			c := fx.start("xrs", leases)
			fx.waitForState(leases, watch.Active)
			fx.flush(c, marker)
			time.AfterFunc(synced, func() { close(release) })
			if _, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, "default", "a"))); err != nil {
				fx.expect(someXR)
			}
		})
	}
}
