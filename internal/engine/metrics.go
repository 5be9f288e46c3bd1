// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

const (
	labelController = "controller"
	labelResult     = "result"
)

// Metrics holds the metrics of an Engine's controllers and watches. A controller's series are
// deleted together with its tracker.
type Metrics struct {
	eventsMatched, eventsEnqueued, missedChanges, reconciles, circuitOpenings *prometheus.CounterVec

	eventLatency *prometheus.HistogramVec
	circuitsOpen *prometheus.GaugeVec
	watches      *watch.Metrics
}

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	with := promauto.With(r)
	return &Metrics{
		eventsMatched: with.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_events_matched_total",
			Help: "Total number of watch events that matched at least one XR, including events on the XRs themselves.",
		}, []string{labelController}),
		eventsEnqueued: with.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_events_enqueued_total",
			Help: "Total number of reconcile requests enqueued by watch events.",
		}, []string{labelController}),
		eventLatency: with.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "crosswatch_event_to_reconcile_seconds",
			Help:    "Time from the first event that enqueues an XR to the start of its reconcile.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 18),
		}, []string{labelController}),
		missedChanges: with.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_missed_changes_total",
			Help: "Total number of missed changes detected by the verifier. Always zero without --verify-interval.",
		}, []string{labelController}),
		reconciles: with.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_reconciles_total",
			Help: "Total number of XR reconciles, by result.",
		}, []string{labelController, labelResult}),
		circuitOpenings: with.NewCounterVec(prometheus.CounterOpts{
			Name: "crosswatch_circuit_openings_total",
			Help: "Total number of times an XR was throttled because of an update loop.",
		}, []string{labelController}),
		circuitsOpen: with.NewGaugeVec(prometheus.GaugeOpts{
			Name: "crosswatch_circuits_open",
			Help: "Number of XRs currently throttled because of an update loop.",
		}, []string{labelController}),
		watches: watch.NewMetrics(r),
	}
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

func (m *Metrics) forController(controller string) controllerMetrics {
	labels := prometheus.Labels{labelController: controller}
	return controllerMetrics{
		matched:    m.eventsMatched.With(labels),
		enqueued:   m.eventsEnqueued.With(labels),
		missed:     m.missedChanges.With(labels),
		latency:    m.eventLatency.With(labels),
		reconciles: m.reconciles.MustCurryWith(labels),

		circuitOpenings: m.circuitOpenings.With(labels),
		circuitsOpen:    m.circuitsOpen.With(labels),
	}
}

func (m *Metrics) dropController(controller string) {
	labels := prometheus.Labels{labelController: controller}
	m.eventsMatched.DeletePartialMatch(labels)
	m.eventsEnqueued.DeletePartialMatch(labels)
	m.eventLatency.DeletePartialMatch(labels)
	m.missedChanges.DeletePartialMatch(labels)
	m.reconciles.DeletePartialMatch(labels)
	m.circuitOpenings.DeletePartialMatch(labels)
	m.circuitsOpen.DeletePartialMatch(labels)
}
