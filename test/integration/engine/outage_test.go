// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

// outage fails all requests for one resource, including open watches, between begin and end.
type outage struct {
	resource string
	// responder handles requests during the outage. Nil means HTTP 500.
	responder http.RoundTripper
	next      http.RoundTripper

	mu     sync.Mutex
	broken bool                 // guarded by mu
	failed bool                 // a request failed; guarded by mu
	open   []context.CancelFunc // cancels requests for the resource; guarded by mu
	opened time.Time            // time of the last response; guarded by mu
}

func (o *outage) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.HasSuffix(r.URL.Path, "/"+o.resource) {
		return o.next.RoundTrip(r)
	}
	o.mu.Lock()
	if o.broken {
		o.failed = true
		o.mu.Unlock()
		if o.responder != nil {
			return o.responder.RoundTrip(r)
		}
		return status(http.StatusInternalServerError).RoundTrip(r)
	}
	defer o.mu.Unlock()
	ctx, cancel := context.WithCancel(r.Context())
	response, err := o.next.RoundTrip(r.WithContext(ctx))
	o.open, o.opened = append(o.open, cancel), time.Now()
	return response, err
}

// awaitRequest waits until a request has failed.
func (o *outage) awaitRequest(t *testing.T) {
	t.Helper()
	eventually(t, func() bool {
		o.mu.Lock()
		defer o.mu.Unlock()
		return o.failed
	}, func() string { return "no request was made during the outage" })
}

// awaitOpen waits until the last request has been open long enough to count as a healthy watch.
func (o *outage) awaitOpen(t *testing.T) {
	t.Helper()
	const lasts = 2 * time.Second
	eventually(t, func() bool {
		o.mu.Lock()
		defer o.mu.Unlock()
		return len(o.open) > 0 && time.Since(o.opened) > lasts
	}, func() string { return "no watch stayed open" })
}

func (o *outage) begin() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.broken, o.failed = true, false
	for _, cancel := range o.open {
		cancel()
	}
	o.open = nil
}

func (o *outage) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.broken = false
}

// config returns an admin config that is subject to the outage.
func (o *outage) config() *rest.Config {
	return withTransport(func(next http.RoundTripper) http.RoundTripper {
		o.next = next
		return o
	})
}

// withTransport returns an admin config with a wrapped transport.
func withTransport(wrap func(next http.RoundTripper) http.RoundTripper) *rest.Config {
	cfg := rest.CopyConfig(admin)
	cfg.Wrap(wrap)
	return cfg
}

func TestWatchFailsWithoutProgressAndRecovers(t *testing.T) {
	t.Parallel()
	o := &outage{resource: "configmaps"}
	fx := newFixture(t, o.config())
	t.Cleanup(o.begin) // cancels open requests
	ns := fx.namespace()
	c := fx.start("xrs", secrets)
	fx.require(c, someXR, requires(named(configMaps, ns, "a")))
	fx.waitForState(configMaps, watch.Active)
	fx.flush(c, marker)

	o.begin()
	fx.waitForState(configMaps, watch.Failed)
	fx.expect(someXR) // the XR must report the failure
	fx.create(configMaps, ns, "a", nil)

	o.end()
	fx.waitForState(configMaps, watch.Active)
	fx.expect(someXR)
	if fx.engine.Watch(configMaps).Objects == 0 {
		t.Error("the cache is empty after the outage")
	}
}

// An idle kind's resource version does not advance, so a successful watch must count as progress.
func TestWatchToleratesIntermittentFailures(t *testing.T) {
	t.Parallel()
	o := &outage{resource: "configmaps"}
	fx := newFixture(t, o.config())
	t.Cleanup(o.begin)
	ns := fx.namespace()
	c := fx.start("xrs", secrets)
	fx.require(c, someXR, requires(named(configMaps, ns, "a")))
	fx.waitForState(configMaps, watch.Active)
	fx.flush(c, marker)

	for range 3 {
		o.awaitOpen(t)
		o.begin()
		o.awaitRequest(t)
		o.end()
	}
	o.awaitOpen(t)
	if slices.Contains(fx.flush(c, marker), someXR) {
		t.Error("intermittent errors failed the watch and enqueued the XR")
	}
}

func TestXRsReplacedDuringOutageAreUntracked(t *testing.T) {
	t.Parallel()
	o := &outage{resource: "configmaps"}
	fx := newFixture(t, o.config())
	t.Cleanup(o.begin)
	ns := fx.namespace()
	c := fx.start("xrs", configMaps)
	fx.waitForState(configMaps, watch.Active)
	settle := func(obj types.NamespacedName) {
		fx.expect(obj)
		if xr, _ := c.Begin(obj).Object(); xr == nil {
			t.Fatalf("there is no XR %s", obj)
		}
		c.Begin(obj).MarkTracked()
	}
	old := fx.create(configMaps, ns, "old", nil)
	settle(types.NamespacedName{Namespace: ns, Name: "old"})
	_, before := c.Counts()

	o.begin()
	fx.waitForState(configMaps, watch.Failed)
	must(t, fx.client.Delete(t.Context(), old))
	fx.create(configMaps, ns, "new", nil)
	if xr, fresh := c.Begin(types.NamespacedName{Namespace: ns, Name: "old"}).Object(); xr != nil || fresh {
		t.Error("Begin used the cache of a failed watch")
	}
	o.end()
	fx.waitForState(configMaps, watch.Active)
	fx.expect(types.NamespacedName{Namespace: ns, Name: "new"})
	if _, tracked := c.Counts(); tracked != before-1 {
		t.Errorf("got %d tracked XRs, want %d", tracked, before-1)
	}
}

// The resource version expires while the watch is disconnected.
func TestWatchRelistsAfterResourceVersionExpires(t *testing.T) {
	t.Parallel()
	o := &outage{resource: "configmaps"}
	o.responder = roundTripper(func(r *http.Request) (*http.Response, error) {
		if query := r.URL.Query(); query.Get("watch") != "" && query.Get("sendInitialEvents") == "" && query.Get("resourceVersion") != "" {
			return status(http.StatusGone).RoundTrip(r)
		}
		o.end()
		return o.next.RoundTrip(r)
	})
	fx := newFixture(t, o.config(), func(c *engine.Config) { c.FailureTolerance = time.Hour })
	t.Cleanup(o.begin)
	ns := fx.namespace()
	c := fx.start("xrs", secrets)
	fx.require(c, someXR, requires(named(configMaps, ns, "a")))
	fx.waitForState(configMaps, watch.Active)
	fx.flush(c, marker)

	o.begin()
	fx.create(configMaps, ns, "a", nil)
	fx.expect(someXR)
	if got := fx.engine.Watch(configMaps).State; got != watch.Active {
		t.Errorf("the watch is %s", got)
	}
}
