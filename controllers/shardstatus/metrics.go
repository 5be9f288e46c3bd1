// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package shardstatus

import (
	"context"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// Metrics exports the state of each shard. It has series only on the leader.
type Metrics struct {
	running *prometheus.Desc
	source  atomic.Pointer[reconciler] // nil unless this replica leads
}

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{running: prometheus.NewDesc("crosswatch_shard_running",
		"1 if a shard that has XRDs has a leader, otherwise 0.", []string{"shard"}, nil)}
	if r != nil {
		r.MustRegister(m)
	}
	return m
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(ch chan<- *prometheus.Desc) { ch <- m.running }

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(ch chan<- prometheus.Metric) {
	r := m.source.Load()
	if r == nil {
		return
	}
	for name, running := range *r.running.Load() {
		var value float64
		if running {
			value = 1
		}
		ch <- prometheus.MustNewConstMetric(m.running, prometheus.GaugeValue, value, string(name))
	}
}

// exportMetrics runs on the leader until ctx is canceled.
func (r *reconciler) exportMetrics(ctx context.Context) error {
	r.metrics.source.Store(r)
	defer r.metrics.source.Store(nil)
	<-ctx.Done()
	return nil
}
