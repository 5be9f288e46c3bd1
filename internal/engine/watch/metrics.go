// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"github.com/prometheus/client_golang/prometheus"
)

const labelState = "state"

var (
	watchStarts = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "crosswatch_watch_starts_total",
		Help: "Total number of watches started.",
	})
	watchStops = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "crosswatch_watch_stops_total",
		Help: "Total number of watches stopped because no controller needs them.",
	})
	watchTransitions = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_watch_transitions_total",
		Help: "Total number of watch state transitions, by new state.",
	}, []string{labelState})
	watchFailures = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_watch_failures_total",
		Help: "Total number of failed attempts to watch a kind, by the state that the error maps to.",
	}, []string{labelState})

	eventsReceived = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "crosswatch_events_received_total",
		Help: "Total number of watch events received.",
	})
)

// Collectors returns the package's process-wide metrics, for the caller to register.
func Collectors() []prometheus.Collector {
	return []prometheus.Collector{watchStarts, watchStops, watchTransitions, watchFailures, eventsReceived}
}
