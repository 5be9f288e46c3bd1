// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package transport

import (
	"net/http"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"
)

const verbApply = "apply"

// Counter measures the operator's load on the API server.
type Counter struct{ requests *prometheus.CounterVec }

// NewCounter registers the metric with r, unless r is nil.
func NewCounter(r prometheus.Registerer) *Counter {
	return &Counter{requests: promauto.With(r).NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_api_requests_total",
		Help: "Requests to the API server, by verb, reason (read, apply, status, event, lease, review, write) and HTTP status code.",
	}, []string{"verb", "reason", "code"})}
}

var requestInfo = &request.RequestInfoFactory{
	APIPrefixes:          sets.NewString("api", "apis"),
	GrouplessAPIPrefixes: sets.NewString("api"),
}

// countingTransport counts API requests. A watch is counted when it starts.
type countingTransport struct {
	requests *prometheus.CounterVec
	next     http.RoundTripper
}

// Wrap returns a transport that counts each request.
func (c *Counter) Wrap(next http.RoundTripper) http.RoundTripper {
	return countingTransport{c.requests, next}
}

// RoundTrip implements http.RoundTripper.
func (c countingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := c.next.RoundTrip(r)
	code := "<error>" // no response
	if err == nil {
		code = strconv.Itoa(response.StatusCode)
	}
	verb, reason := classify(r)
	c.requests.WithLabelValues(verb, reason, code).Inc()
	return response, err
}

// WrappedRoundTripper implements the RoundTripperWrapper interface of k8s.io/apimachinery.
func (c countingTransport) WrappedRoundTripper() http.RoundTripper { return c.next }

// classify returns the verb and reason labels for a request.
func classify(r *http.Request) (verb, reason string) {
	info, err := requestInfo.NewRequestInfo(r)
	if err != nil {
		return strings.ToLower(r.Method), "read" // not a resource path
	}
	verb = info.Verb
	if strings.HasPrefix(r.Header.Get("Content-Type"), string(types.ApplyPatchType)) {
		verb = verbApply
	}
	return verb, reasonOf(verb, info)
}

func reasonOf(verb string, info *request.RequestInfo) string {
	switch {
	case info.Resource == "leases":
		return "lease"
	case strings.HasSuffix(info.Resource, "reviews"):
		return "review"
	case verb == "get" || verb == "list" || verb == "watch":
		return "read"
	case info.Resource == "events":
		return "event"
	case info.Subresource == "status":
		return "status"
	case verb == verbApply:
		return "apply"
	}
	return "write"
}
