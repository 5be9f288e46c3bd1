// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package enginetest

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"
)

// Outage fails all requests for one resource, including open watches, between Begin and End.
type Outage struct {
	Resource string
	// Responder handles requests during the outage. Nil means HTTP 500.
	Responder http.RoundTripper
	// Next reaches the API server. Config sets it.
	Next http.RoundTripper

	mu     sync.Mutex
	broken bool                 // guarded by mu
	failed bool                 // a request failed; guarded by mu
	open   []context.CancelFunc // cancels requests for the resource; guarded by mu
	opened time.Time            // time of the last request or response; guarded by mu
}

// RoundTrip implements http.RoundTripper.
func (o *Outage) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.HasSuffix(r.URL.Path, "/"+o.Resource) {
		return o.Next.RoundTrip(r)
	}
	o.mu.Lock()
	if o.broken {
		o.failed = true
		o.mu.Unlock()
		if o.Responder != nil {
			return o.Responder.RoundTrip(r)
		}
		return Status(http.StatusInternalServerError).RoundTrip(r)
	}
	ctx, cancel := context.WithCancel(r.Context())
	o.open = append(o.open, cancel)
	o.opened = time.Now()
	o.mu.Unlock()

	response, err := o.Next.RoundTrip(r.WithContext(ctx))
	o.mu.Lock()
	defer o.mu.Unlock()
	o.opened = time.Now()
	return response, err
}

// AwaitRequest waits until a request has failed.
func (o *Outage) AwaitRequest(t *testing.T) {
	t.Helper()
	eventually(t, func() bool {
		o.mu.Lock()
		defer o.mu.Unlock()
		return o.failed
	}, func() string { return "no request was made during the outage" })
}

// AwaitOpen waits until the last request has been open long enough to count as a healthy watch.
func (o *Outage) AwaitOpen(t *testing.T) {
	t.Helper()
	const lasts = 2 * time.Second
	eventually(t, func() bool {
		o.mu.Lock()
		defer o.mu.Unlock()
		return len(o.open) > 0 && time.Since(o.opened) > lasts
	}, func() string { return "no watch stayed open" })
}

// Begin starts the outage and cancels the open requests.
func (o *Outage) Begin() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.broken = true
	o.failed = false
	o.cancelLocked()
}

// CloseWatches cancels the open requests, and lets new ones succeed.
func (o *Outage) CloseWatches() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.cancelLocked()
}

func (o *Outage) cancelLocked() {
	for _, cancel := range o.open {
		cancel()
	}
	o.open = nil
}

// End lets new requests succeed.
func (o *Outage) End() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.broken = false
}

// Config returns an admin config that is subject to the outage.
func (o *Outage) Config(admin *rest.Config) *rest.Config {
	return WithTransport(admin, func(next http.RoundTripper) http.RoundTripper {
		o.Next = next
		return o
	})
}

// WithTransport returns an admin config with a wrapped transport.
func WithTransport(admin *rest.Config, wrap func(next http.RoundTripper) http.RoundTripper) *rest.Config {
	cfg := rest.CopyConfig(admin)
	cfg.Wrap(wrap)
	return cfg
}
