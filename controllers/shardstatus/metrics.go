// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package shardstatus

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

var shardRunning = prometheus.NewDesc("crosswatch_shard_running",
	"1 if a shard that has XRDs holds its Lease, otherwise 0.", []string{"shard"}, nil)

// exportMetrics runs on the leader until ctx is canceled.
func (r *reconciler) exportMetrics(ctx context.Context) error {
	// Registration fails only if a test runs several leaders in one process.
	if metrics.Registry.Register(r) == nil {
		defer metrics.Registry.Unregister(r)
	}
	<-ctx.Done()
	return nil
}

// Describe implements prometheus.Collector.
func (*reconciler) Describe(ch chan<- *prometheus.Desc) { ch <- shardRunning }

// Collect implements prometheus.Collector.
func (r *reconciler) Collect(ch chan<- prometheus.Metric) {
	for name, running := range *r.running.Load() {
		var value float64
		if running {
			value = 1
		}
		ch <- prometheus.MustNewConstMetric(shardRunning, prometheus.GaugeValue, value, string(name))
	}
}
