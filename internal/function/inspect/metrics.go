// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"github.com/prometheus/client_golang/prometheus"
)

var droppedTotal = prometheus.NewCounter(prometheus.CounterOpts{
	Name: "crosswatch_inspect_dropped_total",
	Help: "Total number of function calls dropped from the inspection stream.",
})

// Collectors returns the package's process-wide metrics, for the caller to register.
func Collectors() []prometheus.Collector {
	return []prometheus.Collector{droppedTotal}
}
