// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package framework

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

func TestMetricRejectsUnknownNames(t *testing.T) {
	for name, tc := range map[string]struct{ metric, label, err string }{
		"EmptyVector":          {metric: "crosswatch_reconciles_total", label: "result"},
		"ExcludedLabel":        {metric: "crosswatch_api_requests_total", label: "!reason"},
		"LeaderOnlyGauge":      {metric: "crosswatch_watches", label: "state"},
		"ControllerRuntime":    {metric: "controller_runtime_reconcile_total", label: "controller"},
		"WorkQueue":            {metric: "workqueue_depth", label: "controller"},
		"UnknownMetric":        {metric: "crosswatch_reconcile_total", label: "result", err: "no metric"},
		"UnknownLabel":         {metric: "crosswatch_reconciles_total", label: "kind", err: "no label"},
		"UnknownExcludedLabel": {metric: "workqueue_depth", label: "!kind", err: "no label"},
	} {
		got, err := sumMetric(tc.metric, map[string]string{tc.label: "absent"})
		if got != 0 || (err != nil) != (tc.err != "") || err != nil && !strings.Contains(err.Error(), tc.err) {
			t.Errorf("%s: got %v and error %v, want 0 and error %q", name, got, err, tc.err)
		}
	}
}

func TestMetricKeepsCountersOfStoppedOperators(t *testing.T) {
	const counter, gauge = "crosswatch_events_received_total", "crosswatch_history_bytes"
	before := Metric(t, counter, nil)
	expect := func(wantCounter, wantGauge float64) {
		t.Helper()
		if c, g := Metric(t, counter, nil)-before, Metric(t, gauge, nil); c != wantCounter || g != wantGauge {
			t.Errorf("got counter %v and gauge %v, want %v and %v", c, g, wantCounter, wantGauge)
		}
	}
	first, second := prometheus.NewRegistry(), prometheus.NewRegistry()
	for _, registry := range []*prometheus.Registry{first, second} {
		promauto.With(registry).NewCounter(prometheus.CounterOpts{Name: counter}).Inc()
		promauto.With(registry).NewGauge(prometheus.GaugeOpts{Name: gauge}).Set(10)
		operatorSeries.add(registry)
	}
	expect(2, 20)
	Must(t, operatorSeries.retire(first))
	expect(2, 10)
	Must(t, operatorSeries.retire(second))
	expect(2, 0)
}
