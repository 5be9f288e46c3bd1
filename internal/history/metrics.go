// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package history

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics exports the size of a Store.
type Metrics struct{ bytes prometheus.Gauge }

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	return &Metrics{bytes: promauto.With(r).NewGauge(prometheus.GaugeOpts{
		Name: "crosswatch_history_bytes",
		Help: "Estimated memory used by the reconcile history.",
	})}
}
