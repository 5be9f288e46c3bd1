// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package transport

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
)

// Health tracks API server reachability for the readiness probe by observing the operator's regular
// requests. It is safe for concurrent use.
type Health struct {
	tolerance time.Duration
	clock     clock.PassiveClock

	mu       sync.Mutex // guards the fields below
	inFlight int        // requests in flight
	failed   bool       // a request failed since the last healthy response
	// since is the start of the current period without a healthy response. It is zero if no request
	// is in flight or has failed.
	since time.Time
}

// NewHealth returns a Health that fails once the API server has been unreachable for the tolerance.
func NewHealth(tolerance time.Duration, clock clock.PassiveClock) *Health {
	return &Health{tolerance: tolerance, clock: clock}
}

// Wrap returns a transport that records the outcome of each request.
func (h *Health) Wrap(next http.RoundTripper) http.RoundTripper {
	return &healthTransport{health: h, next: next}
}

// probeTimeout limits the check's own API request. It is below the kubelet's probe timeout.
const probeTimeout = 3 * time.Second

// Checker returns the readiness check. Before failing, it calls ping, which must use the wrapped
// transport, because the earlier failures may be specific to one kind.
func (h *Health) Checker(ping func(context.Context)) healthz.Checker {
	return func(request *http.Request) error {
		if h.unreachable() {
			ctx, cancel := context.WithTimeout(request.Context(), probeTimeout)
			defer cancel()
			ping(ctx)
		}
		if h.unreachable() {
			return fmt.Errorf("the API server has been unreachable for more than %s: check its health and network connectivity", h.tolerance)
		}
		return nil
	}
}

func (h *Health) unreachable() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !h.since.IsZero() && h.clock.Since(h.since) > h.tolerance
}

func (h *Health) requestStarted() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.inFlight++
	if h.since.IsZero() {
		h.since = h.clock.Now()
	}
}

// outcome is the result of a request.
type outcome int

const (
	outcomeResponded outcome = iota
	outcomeFailed
	outcomeCanceled // by the client, so not a health signal
)

func (h *Health) requestFinished(o outcome) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.inFlight--
	switch o {
	case outcomeResponded:
		h.failed = false
		h.since = h.clock.Now()
	case outcomeFailed:
		h.failed = true
	case outcomeCanceled:
		// A canceled request says nothing about the API server's health.
	}
	if h.inFlight == 0 && !h.failed {
		h.since = time.Time{}
	}
}

type healthTransport struct {
	health *Health
	next   http.RoundTripper
}

// RoundTrip implements http.RoundTripper. A watch counts as complete once it is established.
func (t *healthTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	t.health.requestStarted()
	response, err := t.next.RoundTrip(request)
	switch {
	case err == nil && isHealthyStatus(response.StatusCode):
		t.health.requestFinished(outcomeResponded)
	case errors.Is(request.Context().Err(), context.Canceled):
		t.health.requestFinished(outcomeCanceled)
	default:
		t.health.requestFinished(outcomeFailed)
	}
	return response, err
}

// WrappedRoundTripper implements the RoundTripperWrapper interface of k8s.io/apimachinery.
func (t *healthTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

// isHealthyStatus reports whether the API server processed the request, even if it rejected it.
func isHealthyStatus(code int) bool {
	return code < http.StatusInternalServerError && code != http.StatusTooManyRequests
}
