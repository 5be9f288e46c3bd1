// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics exports when the certificates in use expire. It is safe for concurrent use.
type Metrics struct{ expiration *prometheus.GaugeVec }

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	return &Metrics{expiration: promauto.With(r).NewGaugeVec(prometheus.GaugeOpts{
		Name: "crosswatch_certificate_expiration_timestamp_seconds",
		Help: "Unix time at which a certificate of the operator expires.",
	}, []string{"certificate"})}
}

// Observe records the certificate that is now in use under the name.
func (m *Metrics) Observe(name string, certificate *x509.Certificate) {
	m.expiration.WithLabelValues(name).Set(float64(certificate.NotAfter.Unix()))
}
