// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"google.golang.org/grpc/codes"

	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

const (
	labelFunction = "function"
	labelCode     = "code"
	labelFrom     = "from"
)

// Values of labelFrom.
const (
	fromCache = "cache"
	fromCall  = "call"
)

// Metrics counts and times function calls. A function's series are deleted when it is uninstalled.
// It is safe for concurrent use.
type Metrics struct {
	calls, lookups          *prometheus.CounterVec
	callSeconds, iterations *prometheus.HistogramVec
}

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	with := promauto.With(r)
	return &Metrics{
		calls: with.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_function_calls_total",
			Help: "Total number of function calls, by gRPC status code.",
		}, []string{labelFunction, labelCode}),
		callSeconds: with.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "crosswatch_function_call_seconds",
			Help:    "Duration of function calls in seconds, including failed calls.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 16),
		}, []string{labelFunction}),
		lookups: with.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_function_cache_lookups_total",
			Help: "Total number of response cache lookups, by response source: cache (hit) or call (miss).",
		}, []string{labelFunction, labelFrom}),
		iterations: with.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "crosswatch_function_iterations",
			Help:    "Number of iterations per pipeline step, including cache hits.",
			Buckets: prometheus.LinearBuckets(1, 1, pipeline.MaxCalls),
		}, []string{labelFunction}),
	}
}

func (m *Metrics) countCall(function string, startTime time.Time, err error) {
	m.callSeconds.WithLabelValues(function).Observe(time.Since(startTime).Seconds())
	m.calls.WithLabelValues(function, codeOf(err).String()).Inc()
}

// ObserveIterations records how many iterations a step of the function took.
func (m *Metrics) ObserveIterations(function string, n int) {
	m.iterations.WithLabelValues(function).Observe(float64(n))
}

// CountLookup counts a response cache lookup. wasCalled is true for a miss.
func (m *Metrics) CountLookup(function string, wasCalled bool) {
	from := fromCache
	if wasCalled {
		from = fromCall
	}
	m.lookups.WithLabelValues(function, from).Inc()
}

func codeOf(err error) codes.Code {
	var failed *CallError
	switch {
	case err == nil:
		return codes.OK
	case errors.As(err, &failed):
		return failed.Code
	default:
		return codes.Canceled // The caller's context ended.
	}
}

func (m *Metrics) dropFunction(function string) {
	labels := prometheus.Labels{labelFunction: function}
	m.calls.DeletePartialMatch(labels)
	m.callSeconds.DeletePartialMatch(labels)
	m.lookups.DeletePartialMatch(labels)
	m.iterations.DeletePartialMatch(labels)
}
