// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package transport

import (
	"net/http"
	"strings"
)

// LeaderElectionAgent ends the user agent of requests for the process's own Lease.
const LeaderElectionAgent = "/leader-election"

// writeGuard rejects the writes for which check returns an error.
type writeGuard struct {
	check func(*http.Request) error
	next  http.RoundTripper
}

// GuardWrites returns a wrapper that calls check for every request, and rejects a write if check
// returns an error. The writes of leader election are exempt.
func GuardWrites(check func(*http.Request) error) func(http.RoundTripper) http.RoundTripper {
	return func(next http.RoundTripper) http.RoundTripper { return writeGuard{check, next} }
}

// RoundTrip implements http.RoundTripper.
func (g writeGuard) RoundTrip(r *http.Request) (*http.Response, error) {
	err := g.check(r)
	if err == nil || r.Method == http.MethodGet {
		return g.next.RoundTrip(r)
	}
	// The leader must release its Lease. Leases that XRs compose are not exempt.
	if strings.HasSuffix(r.UserAgent(), LeaderElectionAgent) {
		return g.next.RoundTrip(r)
	}
	if r.Body != nil {
		_ = r.Body.Close()
	}
	return nil, err
}

// WrappedRoundTripper implements the RoundTripperWrapper interface of k8s.io/apimachinery.
func (g writeGuard) WrappedRoundTripper() http.RoundTripper { return g.next }
