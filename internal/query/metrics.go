// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

// Metrics counts and times the requests to a Server.
type Metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
}

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	with := promauto.With(r)
	m := &Metrics{
		requests: with.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_query_requests_total",
			Help: "Requests to the query API, by resource and HTTP status code.",
		}, []string{"resource", "code"}),
		seconds: with.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "crosswatch_query_request_seconds",
			Help:    "Duration of requests to the query API.",
			Buckets: prometheus.ExponentialBuckets(0.001, 4, 9),
		}, []string{"resource"}),
	}
	// Export both metrics before the first request.
	m.requests.WithLabelValues(v1alpha1.DependentsQueries.Name, "201")
	m.seconds.WithLabelValues(v1alpha1.DependentsQueries.Name)
	return m
}

func (m *Metrics) instrument(resource v1alpha1.Resource, next http.Handler) http.Handler {
	labels := prometheus.Labels{"resource": resource.Name}
	return promhttp.InstrumentHandlerCounter(m.requests.MustCurryWith(labels),
		promhttp.InstrumentHandlerDuration(m.seconds.MustCurryWith(labels), next))
}
