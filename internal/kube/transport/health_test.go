// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package transport

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
)

// healthFixture sends requests with scripted responses.
type healthFixture struct {
	*Health
	t     *testing.T
	clock *clocktesting.FakePassiveClock
}

func newHealthFixture(t *testing.T) *healthFixture {
	t.Helper()
	clock := clocktesting.NewFakePassiveClock(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	return &healthFixture{t: t, clock: clock, Health: NewHealth(time.Minute, clock)}
}

func (f *healthFixture) after(d time.Duration) { f.clock.SetTime(f.clock.Now().Add(d)) }

// send sends a request and calls meanwhile while it is in flight.
func (f *healthFixture) send(code int, err error, meanwhile func()) {
	f.t.Helper()
	f.sendFor(f.t.Context(), code, err, meanwhile)
}

func (f *healthFixture) sendFor(ctx context.Context, code int, err error, meanwhile func()) {
	f.t.Helper()
	transport := f.Wrap(roundTripper(func(*http.Request) (*http.Response, error) {
		meanwhile()
		return &http.Response{StatusCode: code, Body: http.NoBody}, err
	}))
	response, got := transport.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodGet, "https://api/", nil))
	if !errors.Is(got, err) {
		f.t.Errorf("the transport's error is %v, want %v", got, err)
	}
	_ = response.Body.Close()
}

func (f *healthFixture) assertReady(ready bool, when string) {
	f.t.Helper()
	f.assertReadyWithPing(ready, when, func(context.Context) {})
}

func (f *healthFixture) assertReadyWithPing(ready bool, when string, ping func(context.Context)) {
	f.t.Helper()
	probe := httptest.NewRequestWithContext(f.t.Context(), http.MethodGet, "/readyz", nil)
	if err := f.Checker(ping)(probe); (err == nil) != ready {
		f.t.Errorf("%s: ready is %t, error %v", when, err == nil, err)
	}
}

var errRefused = errors.New("connection refused")

func noop() {}

func TestReadinessFailsAfterFailureTolerance(t *testing.T) {
	cases := map[string]struct {
		code  int
		err   error
		ready bool
	}{
		"Refused":         {err: errRefused},
		"TooManyRequests": {code: http.StatusTooManyRequests},
		"Unavailable":     {code: http.StatusServiceUnavailable},
		"Forbidden":       {code: http.StatusForbidden, ready: true},
		"OK":              {code: http.StatusOK, ready: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := newHealthFixture(t)
			r.send(http.StatusOK, nil, noop)
			r.after(time.Hour)
			r.assertReady(true, "idle for an hour")
			r.send(tc.code, tc.err, noop)
			r.after(time.Minute)
			r.assertReady(true, "for a minute")
			r.send(tc.code, tc.err, noop)
			r.after(time.Second)
			r.assertReady(tc.ready, "for longer than a minute")
			r.send(http.StatusOK, nil, noop)
			r.assertReady(true, "after a response")
		})
	}
}

func TestReadinessWithHungRequest(t *testing.T) {
	r := newHealthFixture(t)
	r.send(http.StatusOK, nil, func() {
		r.after(time.Hour)
		r.assertReady(false, "one request hangs")
		r.send(http.StatusOK, nil, noop)
		r.assertReady(true, "another request succeeds")
		r.after(time.Hour)
		r.assertReady(false, "no further responses")
	})
	r.assertReady(true, "the hung request completes")
}

func TestReadinessPingsBeforeFailing(t *testing.T) {
	r := newHealthFixture(t)
	ping := func(code int, err error) func(context.Context) {
		return func(ctx context.Context) { r.sendFor(ctx, code, err, noop) }
	}
	never := func(context.Context) { t.Error("unexpected ping while healthy") }
	r.assertReadyWithPing(true, "nothing was sent", never)
	r.send(http.StatusInternalServerError, nil, noop)
	r.after(time.Minute)
	r.assertReadyWithPing(true, "for a minute", never)
	r.after(time.Second)
	r.assertReadyWithPing(false, "the ping fails", ping(0, errRefused))
	r.assertReadyWithPing(true, "the ping succeeds", ping(http.StatusOK, nil))
	r.assertReadyWithPing(true, "after a successful ping", never)
}

func TestReadinessIgnoresCanceledRequests(t *testing.T) {
	r := newHealthFixture(t)
	ctx, cancel := context.WithCancel(t.Context())
	r.sendFor(ctx, 0, context.Canceled, cancel)
	r.after(time.Hour)
	r.assertReady(true, "the request was canceled")

	r.send(0, errRefused, noop)
	r.sendFor(ctx, 0, context.Canceled, noop)
	r.after(time.Hour)
	r.assertReady(false, "one before it failed")
}

func TestReadinessCountsTimeoutAsFailure(t *testing.T) {
	r := newHealthFixture(t)
	ctx, cancel := context.WithDeadline(t.Context(), time.Unix(0, 0))
	defer cancel()
	r.sendFor(ctx, 0, context.DeadlineExceeded, noop)
	r.after(time.Hour)
	r.assertReady(false, "the last request timed out")
}
