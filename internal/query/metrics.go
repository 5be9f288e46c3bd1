// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
)

var (
	requestsTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_query_requests_total",
		Help: "Requests to the query API, by resource and HTTP status code.",
	}, []string{"resource", "code"})
	requestSeconds = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "crosswatch_query_request_seconds",
		Help:    "Duration of requests to the query API.",
		Buckets: prometheus.ExponentialBuckets(0.001, 4, 9),
	}, []string{"resource"})
)

// Collectors returns the package's process-wide metrics, for the caller to register.
func Collectors() []prometheus.Collector {
	// Export both metrics before the first request.
	requestsTotal.WithLabelValues(v1alpha1.DependentsQueries.Name, "201")
	requestSeconds.WithLabelValues(v1alpha1.DependentsQueries.Name)
	return []prometheus.Collector{requestsTotal, requestSeconds}
}

func instrument(resource v1alpha1.Resource, next http.Handler) http.Handler {
	labels := prometheus.Labels{"resource": resource.Name}
	return promhttp.InstrumentHandlerCounter(requestsTotal.MustCurryWith(labels),
		promhttp.InstrumentHandlerDuration(requestSeconds.MustCurryWith(labels), next))
}
