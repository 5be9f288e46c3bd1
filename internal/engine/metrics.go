// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"github.com/prometheus/client_golang/prometheus"
)

const (
	labelController = "controller"
	labelResult     = "result"
)

// Process-wide metrics. A controller's series are deleted together with its tracker.
var (
	eventsMatched = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_events_matched_total",
		Help: "Total number of watch events that matched at least one XR, including events on the XRs themselves.",
	}, []string{labelController})
	eventsEnqueued = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_events_enqueued_total",
		Help: "Total number of reconcile requests enqueued by watch events.",
	}, []string{labelController})
	eventLatency = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "crosswatch_event_to_reconcile_seconds",
		Help:    "Time from the first event that enqueues an XR to the start of its reconcile.",
		Buckets: prometheus.ExponentialBuckets(0.0005, 2, 18),
	}, []string{labelController})

	missedChanges = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_missed_changes_total",
		Help: "Total number of missed changes detected by the verifier. Always zero without --verify-interval.",
	}, []string{labelController})

	reconciles = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_reconciles_total",
		Help: "Total number of XR reconciles, by result.",
	}, []string{labelController, labelResult})

	circuitOpenings = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_circuit_openings_total",
		Help: "Total number of times an XR was throttled because of an update loop.",
	}, []string{labelController})
	circuitsOpen = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "crosswatch_circuits_open",
		Help: "Number of XRs currently throttled because of an update loop.",
	}, []string{labelController})
)

// Collectors returns the package's process-wide metrics, for the caller to register.
func Collectors() []prometheus.Collector {
	return []prometheus.Collector{eventsMatched, eventsEnqueued, eventLatency, missedChanges, reconciles, circuitOpenings, circuitsOpen}
}

// controllerMetrics caches a controller's series to avoid a label lookup per event.
type controllerMetrics struct {
	matched, enqueued prometheus.Counter
	missed            prometheus.Counter
	latency           prometheus.Observer
	reconciles        *prometheus.CounterVec // by result
	circuitOpenings   prometheus.Counter
	circuitsOpen      prometheus.Gauge
}

// resetGauges clears the gauges of a stopped controller.
func (m controllerMetrics) resetGauges() {
	m.circuitsOpen.Set(0)
}

func metricsOf(controller string) controllerMetrics {
	labels := prometheus.Labels{labelController: controller}
	return controllerMetrics{
		matched:    eventsMatched.With(labels),
		enqueued:   eventsEnqueued.With(labels),
		missed:     missedChanges.With(labels),
		latency:    eventLatency.With(labels),
		reconciles: reconciles.MustCurryWith(labels),

		circuitOpenings: circuitOpenings.With(labels),
		circuitsOpen:    circuitsOpen.With(labels),
	}
}

func dropMetricsOf(controller string) {
	labels := prometheus.Labels{labelController: controller}
	eventsMatched.DeletePartialMatch(labels)
	eventsEnqueued.DeletePartialMatch(labels)
	eventLatency.DeletePartialMatch(labels)
	missedChanges.DeletePartialMatch(labels)
	reconciles.DeletePartialMatch(labels)
	circuitOpenings.DeletePartialMatch(labels)
	circuitsOpen.DeletePartialMatch(labels)
}
