// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
)

var (
	attempts = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_operation_attempts_total",
		Help: "Total number of Operation attempts, by result: succeeded, retrying or failed.",
	}, []string{"result"})

	// attemptsByStatus is keyed by the Succeeded condition after the attempt.
	attemptsByStatus = map[corev1.ConditionStatus]prometheus.Counter{
		corev1.ConditionTrue:    attempts.WithLabelValues("succeeded"),
		corev1.ConditionUnknown: attempts.WithLabelValues("retrying"),
		corev1.ConditionFalse:   attempts.WithLabelValues("failed"),
	}

	attemptSeconds = prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "crosswatch_operation_attempt_seconds",
		Help:    "Duration of Operation attempts in seconds.",
		Buckets: prometheus.ExponentialBuckets(0.004, 2, 16),
	})
)

// Collectors returns the package's process-wide metrics, for the caller to register.
func Collectors() []prometheus.Collector { return []prometheus.Collector{attempts, attemptSeconds} }
