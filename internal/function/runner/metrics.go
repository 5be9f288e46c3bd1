// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import "github.com/prometheus/client_golang/prometheus"

// Label values of selectionLookups.
const (
	typeObject, typeList  = "object", "list"
	resultHit, resultMiss = "hit", "miss"
)

var (
	selectionLookups = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_selection_cache_lookups_total",
		Help: "Total number of lookups of encoded required resources, by type (object or list) and result (hit or miss).",
	}, []string{"type", "result"})
	selectionBytes = prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "crosswatch_selection_cache_bytes",
		Help: "Estimated memory used by the cache of encoded required resources, in bytes.",
	})
)

// Collectors returns the package's process-wide metrics, for the caller to register.
func Collectors() []prometheus.Collector {
	return []prometheus.Collector{selectionLookups, selectionBytes}
}
