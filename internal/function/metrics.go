// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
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

// A function's series are deleted when it is uninstalled.
var (
	calls = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_function_calls_total",
		Help: "Total number of function calls, by gRPC status code.",
	}, []string{labelFunction, labelCode})
	callSeconds = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "crosswatch_function_call_seconds",
		Help:    "Duration of function calls in seconds, including failed calls.",
		Buckets: prometheus.ExponentialBuckets(0.001, 2, 16),
	}, []string{labelFunction})
	lookups = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_function_cache_lookups_total",
		Help: "Total number of response cache lookups, by response source: cache (hit) or call (miss).",
	}, []string{labelFunction, labelFrom})
	iterations = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "crosswatch_function_iterations",
		Help:    "Number of iterations per pipeline step, including cache hits.",
		Buckets: prometheus.LinearBuckets(1, 1, pipeline.MaxCalls),
	}, []string{labelFunction})
)

// Collectors returns the package's process-wide metrics, for the caller to register.
func Collectors() []prometheus.Collector {
	return []prometheus.Collector{calls, callSeconds, lookups, iterations}
}

func countCall(function string, startTime time.Time, err error) {
	callSeconds.WithLabelValues(function).Observe(time.Since(startTime).Seconds())
	calls.WithLabelValues(function, codeOf(err).String()).Inc()
}

// ObserveIterations records how many iterations a step of the function took.
func ObserveIterations(function string, n int) {
	iterations.WithLabelValues(function).Observe(float64(n))
}

// CountLookup counts a response cache lookup. wasCalled is true for a miss.
func CountLookup(function string, wasCalled bool) {
	from := fromCache
	if wasCalled {
		from = fromCall
	}
	lookups.WithLabelValues(function, from).Inc()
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

func dropMetricsOf(function string) {
	labels := prometheus.Labels{labelFunction: function}
	calls.DeletePartialMatch(labels)
	callSeconds.DeletePartialMatch(labels)
	lookups.DeletePartialMatch(labels)
	iterations.DeletePartialMatch(labels)
}
