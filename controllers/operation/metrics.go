// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	corev1 "k8s.io/api/core/v1"
)

// Metrics counts and times the attempts of Operations.
type Metrics struct {
	// attempts is keyed by the Succeeded condition after the attempt.
	attempts       map[corev1.ConditionStatus]prometheus.Counter
	attemptSeconds prometheus.Histogram
}

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	with := promauto.With(r)
	attempts := with.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_operation_attempts_total",
		Help: "Total number of Operation attempts, by result: succeeded, retrying or failed.",
	}, []string{"result"})
	return &Metrics{
		attempts: map[corev1.ConditionStatus]prometheus.Counter{
			corev1.ConditionTrue:    attempts.WithLabelValues("succeeded"),
			corev1.ConditionUnknown: attempts.WithLabelValues("retrying"),
			corev1.ConditionFalse:   attempts.WithLabelValues("failed"),
		},
		attemptSeconds: with.NewHistogram(prometheus.HistogramOpts{
			Name:    "crosswatch_operation_attempt_seconds",
			Help:    "Duration of Operation attempts in seconds.",
			Buckets: prometheus.ExponentialBuckets(0.004, 2, 16),
		}),
	}
}
