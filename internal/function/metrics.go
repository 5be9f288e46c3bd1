// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"google.golang.org/grpc/codes"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

const labelFunction = "function_name"

// Metrics counts and times function calls and the use of the response cache. Metrics with the prefix
// function_ have the names, labels, label values and buckets of Crossplane's. A function's series
// are deleted when it is uninstalled. It is safe for concurrent use.
type Metrics struct {
	requests, responses     *prometheus.CounterVec
	callSeconds, iterations *prometheus.HistogramVec

	hits, misses, cacheErrors, expired          *prometheus.CounterVec
	writes, deletes, bytesWritten, bytesDeleted *prometheus.CounterVec
	readSeconds, writeSeconds                   *prometheus.HistogramVec

	all []*prometheus.MetricVec

	mu     sync.Mutex
	caches map[string]*CacheMetrics // by function; guarded by mu
}

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	var all []*prometheus.MetricVec
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		vec := promauto.With(r).NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
		all = append(all, vec.MetricVec)
		return vec
	}
	histogram := func(name, help string, buckets []float64, labels ...string) *prometheus.HistogramVec {
		vec := promauto.With(r).NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets}, labels)
		all = append(all, vec.MetricVec)
		return vec
	}
	request := []string{labelFunction, "function_package", "grpc_target", "grpc_method"}
	response := slices.Concat(request, []string{"grpc_code", "result_severity"})
	m := &Metrics{
		requests: counter("function_run_function_request_total",
			"Total number of function calls started.", request...),
		responses: counter("function_run_function_response_total",
			"Total number of function calls finished, including failed calls.", response...),
		callSeconds: histogram("function_run_function_seconds",
			"Duration of function calls in seconds, including failed calls.", prometheus.DefBuckets, response...),
		iterations: histogram("crosswatch_function_iterations",
			"Number of iterations per pipeline step, including cache hits.", prometheus.LinearBuckets(1, 1, pipeline.MaxCalls), labelFunction),
		expired: counter("crosswatch_function_expired_responses_total",
			"Total number of expired responses, by whether the same request returned the same or a different response.", labelFunction, "result"),
		hits: counter("function_run_function_response_cache_hits_total",
			"Total number of lookups that found a cached response.", labelFunction),
		misses: counter("function_run_function_response_cache_misses_total",
			"Total number of lookups that found no usable response.", labelFunction),
		cacheErrors: counter("function_run_function_response_cache_errors_total",
			"Total number of cached responses that could not be decoded.", labelFunction),
		writes: counter("function_run_function_response_cache_writes_total",
			"Total number of responses added to the cache.", labelFunction),
		deletes: counter("function_run_function_response_cache_deletes_total",
			"Total number of cached responses that expired or were replaced or evicted.", labelFunction),
		bytesWritten: counter("function_run_function_response_cache_bytes_written_total",
			"Total compressed size of the responses added to the cache.", labelFunction),
		bytesDeleted: counter("function_run_function_response_cache_bytes_deleted_total",
			"Total compressed size of the responses removed from the cache.", labelFunction),
		readSeconds: histogram("function_run_function_response_cache_read_seconds",
			"Time to find and decode a cached response.", prometheus.DefBuckets, labelFunction),
		writeSeconds: histogram("function_run_function_response_cache_write_seconds",
			"Time to compress and cache a response.", prometheus.DefBuckets, labelFunction),
		caches: map[string]*CacheMetrics{},
	}
	m.all = all
	return m
}

// startCall counts a request, and returns the function that records its outcome.
func (m *Metrics) startCall(function string, conn *connection, startTime time.Time) func(*pipeline.Response, error) {
	image := conn.target.image
	endpoint := cmp.Or(conn.target.sharedEndpoint, conn.target.endpoint)
	m.requests.WithLabelValues(function, image, endpoint, conn.method()).Inc()
	return func(resp *pipeline.Response, err error) {
		labels := []string{function, image, endpoint, conn.method(), codeOf(err).String(), severityOf(resp)}
		m.responses.WithLabelValues(labels...).Inc()
		m.callSeconds.WithLabelValues(labels...).Observe(time.Since(startTime).Seconds())
	}
}

// severityOf returns the highest severity among the results. resp is nil if the call failed.
func severityOf(resp *pipeline.Response) string {
	has := func(severity fnv1.Severity) bool {
		return resp != nil && slices.ContainsFunc(resp.Message().GetResults(), func(r *fnv1.Result) bool { return r.GetSeverity() == severity })
	}
	switch {
	case has(fnv1.Severity_SEVERITY_FATAL):
		return "Fatal"
	case has(fnv1.Severity_SEVERITY_WARNING):
		return "Warning"
	default:
		return "Normal"
	}
}

// ObserveIterations records how many iterations a step of the function took.
func (m *Metrics) ObserveIterations(function string, n int) {
	m.iterations.WithLabelValues(function).Observe(float64(n))
}

// CacheMetrics holds the response cache series of one function. Updates after the function was
// uninstalled have no effect, so a response that expires later does not recreate the series.
type CacheMetrics struct {
	Hits, Misses, Errors                        prometheus.Counter
	Writes, Deletes, BytesWritten, BytesDeleted prometheus.Counter
	ExpiredSame, ExpiredDifferent               prometheus.Counter
	ReadSeconds, WriteSeconds                   prometheus.Observer
}

// Cache returns the function's response cache series, creating them if needed.
func (m *Metrics) Cache(function string) *CacheMetrics {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.caches[function] == nil {
		m.caches[function] = &CacheMetrics{
			Hits:         m.hits.WithLabelValues(function),
			Misses:       m.misses.WithLabelValues(function),
			Errors:       m.cacheErrors.WithLabelValues(function),
			Writes:       m.writes.WithLabelValues(function),
			Deletes:      m.deletes.WithLabelValues(function),
			BytesWritten: m.bytesWritten.WithLabelValues(function),
			BytesDeleted: m.bytesDeleted.WithLabelValues(function),
			ReadSeconds:  m.readSeconds.WithLabelValues(function),
			WriteSeconds: m.writeSeconds.WithLabelValues(function),

			ExpiredSame:      m.expired.WithLabelValues(function, "same"),
			ExpiredDifferent: m.expired.WithLabelValues(function, "different"),
		}
	}
	return m.caches[function]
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
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.caches, function)
	for _, vec := range m.all {
		vec.DeletePartialMatch(prometheus.Labels{labelFunction: function})
	}
}
