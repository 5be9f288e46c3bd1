// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package enginetest

import (
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
)

// Fault intercepts requests whose path ends in one of the suffixes, until it is disabled.
type Fault struct {
	suffixes  []string
	responder http.RoundTripper
	next      http.RoundTripper

	Disabled atomic.Bool
	Left     atomic.Int64 // requests left to intercept
}

// NewFault returns an enabled Fault that passes the intercepted requests to responder.
func NewFault(responder http.RoundTripper, suffixes ...string) *Fault {
	f := &Fault{suffixes: suffixes, responder: responder}
	f.Left.Store(math.MaxInt64)
	return f
}

// Wrap puts the Fault in front of a transport; see WithTransport.
func (f *Fault) Wrap(next http.RoundTripper) http.RoundTripper {
	f.next = next
	return f
}

// RoundTrip implements http.RoundTripper.
func (f *Fault) RoundTrip(r *http.Request) (*http.Response, error) {
	for _, suffix := range f.suffixes {
		if strings.HasSuffix(r.URL.Path, suffix) && !f.Disabled.Load() && f.Left.Add(-1) >= 0 {
			return f.responder.RoundTrip(r)
		}
	}
	return f.next.RoundTrip(r)
}

// RoundTripper adapts a function to http.RoundTripper.
type RoundTripper func(*http.Request) (*http.Response, error)

// RoundTrip implements http.RoundTripper.
func (f RoundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// Hang blocks until the request is canceled.
var Hang = RoundTripper(func(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
})

// Refuse fails with "connection refused".
var Refuse = RoundTripper(func(*http.Request) (*http.Response, error) {
	return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
})

// Status responds with a Status error that has this HTTP code.
type Status int

// RoundTrip implements http.RoundTripper.
func (s Status) RoundTrip(r *http.Request) (*http.Response, error) {
	body := fmt.Sprintf(`{"kind":"Status","apiVersion":"v1","status":"Failure","message":"not now","code":%d}`, s)
	return &http.Response{
		StatusCode: int(s), Request: r, Body: io.NopCloser(strings.NewReader(body)), Header: http.Header{"Content-Type": {"application/json"}},
	}, nil
}
