// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics counts the calls that a Stream drops.
type Metrics struct{ dropped prometheus.Counter }

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	return &Metrics{dropped: promauto.With(r).NewCounter(prometheus.CounterOpts{
		Name: "crosswatch_inspect_dropped_total",
		Help: "Total number of function calls dropped from the inspection stream.",
	})}
}
