// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package alerts tests the alerts and dashboard in config/prometheus against
// docs/reference/metrics.md and docs/operate/runbook.md. It evaluates the alerts on synthetic
// series with the Prometheus rule engine.
//
// It is a separate module so that the operator does not depend on Prometheus.
package alerts
