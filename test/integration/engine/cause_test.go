// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	dto "github.com/prometheus/client_model/go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
)

func TestCauseIsFirstEvent(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	c := fx.start("xrs", configMaps)
	name := types.NamespacedName{Namespace: ns, Name: "xr"}
	fx.waitForState(configMaps, watch.Active) // XRs in the initial list have no cause
	fx.create(configMaps, ns, "xr", nil)
	fx.expect(name)
	if cause := c.Begin(name).Cause(); cause == nil || cause.String() != "ConfigMap "+ns+"/xr" {
		t.Errorf("got cause %v, want the new XR", cause)
	}
	if cause := c.Begin(name).Cause(); cause != nil {
		t.Errorf("cause %v was not cleared", cause)
	}

	for _, required := range []string{"first", "second"} {
		r := requires(named(secrets, ns, required))
		r.From = dependency.Bootstrap // allows a Secret in another namespace
		fx.require(c, someXR, r)
	}
	for _, required := range []string{"first", "second"} {
		fx.create(secrets, ns, required, nil)
		fx.expect(someXR)
	}
	aborted := c.Begin(someXR)
	cause := aborted.Cause()
	if cause == nil || cause.String() != "Secret "+ns+"/first" {
		t.Errorf("got cause %v, want the first Secret", cause)
	}
	aborted.Finish(engine.Outcome{Aborted: true})
	if got := c.Begin(someXR).Cause(); got != cause {
		t.Errorf("got restored cause %v, want %v", got, cause)
	}

	c.Enqueue(someXR)
	fx.expect(someXR)
	if cause := c.Begin(someXR).Cause(); cause != nil {
		t.Errorf("got cause %v, want nil", cause)
	}
}

// The event for an XR's own write often arrives first, but the external change is the real cause.
func TestCausePrefersExternalChangeToOwnWrite(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	xr := types.NamespacedName{Namespace: ns, Name: "xr"}
	c := fx.start("xrs", secrets)
	for _, name := range []string{"composed", "required", "other"} {
		fx.require(c, xr, requires(named(configMaps, ns, name)))
	}
	fx.flush(c, marker)

	composed := object(configMaps, ns, "composed")
	composed.SetOwnerReferences([]metav1.OwnerReference{{
		APIVersion: "v1", Kind: "Secret", Name: xr.Name, UID: "1", Controller: new(true),
	}})
	must(t, fx.client.Create(t.Context(), composed))
	fx.expect(xr)
	fx.create(configMaps, ns, "required", nil)
	fx.expect(xr)
	fx.create(configMaps, ns, "other", nil)
	fx.expect(xr)
	if cause := c.Begin(xr).Cause(); cause == nil || cause.Object.Name != "required" {
		t.Errorf("got cause %v, want the first object that the XR does not compose", cause)
	}

	composed.SetLabels(map[string]string{"changed": "true"})
	must(t, fx.client.Update(t.Context(), composed))
	fx.expect(xr)
	if cause := c.Begin(xr).Cause(); cause == nil || cause.Object.Name != "composed" {
		t.Errorf("got cause %v, want the composed resource", cause)
	}
}

// seriesOf sums the series with the label by metric name. Histograms yield their sample count.
func (fx *fixture) seriesOf(label, value string) map[string]float64 {
	fx.t.Helper()
	families, err := fx.metrics.Gather()
	must(fx.t, err)
	series := map[string]float64{}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			isOurs := slices.ContainsFunc(m.GetLabel(), func(l *dto.LabelPair) bool {
				return l.GetName() == label && l.GetValue() == value
			})
			if isOurs {
				series[family.GetName()] += m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
			}
		}
	}
	return series
}

func TestControllerMetricsLifecycle(t *testing.T) {
	fx := newFixture(t, admin)
	ns := fx.namespace()
	const controller = "counted"
	c := fx.start(controller, secrets)
	fx.require(c, someXR, requires(named(configMaps, ns, "a")))
	fx.flush(c, marker)

	fx.create(configMaps, ns, "a", nil)
	fx.create(configMaps, ns, "b", nil) // not referenced
	fx.expect(someXR)
	r := c.Begin(someXR)
	r.Cause()
	r.Finish(engine.Outcome{Result: "synced"})
	want := map[string]float64{
		"crosswatch_events_matched_total":       1,
		"circuit_breaker_events_total":          1,
		"crosswatch_event_to_reconcile_seconds": 1,
		"crosswatch_reconciles_total":           1,
		"circuit_breaker_opens_total":           0,
		"circuit_breaker_closes_total":          0,
		"engine_controllers_started_total":      1,
		"engine_controllers_stopped_total":      0,
		"engine_watches_started_total":          2,
		"engine_watches_stopped_total":          0,
		"crosswatch_circuits_open":              0,
	}
	var diff string
	fx.eventually(func() bool { // other tests' Secrets may still be queued
		diff = cmp.Diff(want, fx.seriesOf("controller", "composite/"+controller))
		return diff == ""
	}, func() string { return "series (-want +got):\n" + diff })

	fx.engine.Remove(engine.CompositeID(controller))
	want = map[string]float64{
		"engine_controllers_started_total": 1,
		"engine_controllers_stopped_total": 1,
		"engine_watches_started_total":     2,
		"engine_watches_stopped_total":     2,
	}
	if diff := cmp.Diff(want, fx.seriesOf("controller", "composite/"+controller)); diff != "" {
		t.Errorf("series after the controller was removed (-want +got):\n%s", diff)
	}
}
