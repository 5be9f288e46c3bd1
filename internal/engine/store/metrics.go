// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Metrics counts the reads of all object caches, and exports the idle time of watches.
type Metrics struct {
	readsFromCache, readsFromAPI, evictions prometheus.Counter

	idle *idleCollector
}

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	with := promauto.With(r)
	reads := with.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_store_reads_total",
		Help: "Total number of full-object reads of partially cached kinds, by source.",
	}, []string{"from"})
	idle := &idleCollector{seconds: prometheus.NewDesc("crosswatch_watch_idle_seconds",
		"Time since the watch of a kind last received an event or a bookmark. Omits kinds that have sent no bookmark.", []string{"kind"}, nil)}
	if r != nil {
		r.MustRegister(idle)
	}
	return &Metrics{
		readsFromCache: reads.WithLabelValues("cache"),
		readsFromAPI:   reads.WithLabelValues("api"),
		evictions: with.NewCounter(prometheus.CounterOpts{
			Name: "crosswatch_store_evictions_total",
			Help: "Total number of objects evicted from the on-demand cache because of its size limit.",
		}),
		idle: idle,
	}
}

// ExportIdleTime exports the idle time of the monitor's watches until stop is called.
func (m *Metrics) ExportIdleTime(monitor *Monitor) (stop func()) {
	m.idle.monitor.Store(monitor)
	return func() { m.idle.monitor.Store(nil) }
}

type idleCollector struct {
	seconds *prometheus.Desc
	monitor atomic.Pointer[Monitor] // nil if there are no series
}

// Describe implements prometheus.Collector.
func (c *idleCollector) Describe(ch chan<- *prometheus.Desc) { ch <- c.seconds }

// Collect implements prometheus.Collector. A kind with several watches reports the maximum.
func (c *idleCollector) Collect(ch chan<- prometheus.Metric) {
	monitor := c.monitor.Load()
	if monitor == nil {
		return
	}
	idle := map[schema.GroupKind]time.Duration{}
	for _, p := range monitor.synced() {
		if d, ok := p.idle(); ok {
			idle[p.kind] = max(idle[p.kind], d)
		}
	}
	for kind, d := range idle {
		ch <- prometheus.MustNewConstMetric(c.seconds, prometheus.GaugeValue, d.Seconds(), kind.String())
	}
}
