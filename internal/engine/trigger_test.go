// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

func TestCauseIsFirstEvent(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		c := fx.Start("xrs", configMaps)
		name := types.NamespacedName{Namespace: ns, Name: "xr"}
		fx.WaitForState(configMaps, watch.Active) // XRs in the initial list have no cause
		fx.Create(configMaps, ns, "xr", nil)
		fx.Expect(name)
		if cause := c.Begin(name).Cause(); cause == nil || cause.String() != "ConfigMap "+ns+"/xr" {
			t.Errorf("got cause %v, want the new XR", cause)
		}
		if cause := c.Begin(name).Cause(); cause != nil {
			t.Errorf("cause %v was not cleared", cause)
		}

		for _, required := range []string{"first", "second"} {
			r := requires(named(secrets, ns, required))
			r.From = dependency.Bootstrap // allows a Secret in another namespace
			fx.Require(c, someXR, r)
		}
		for _, required := range []string{"first", "second"} {
			fx.Create(secrets, ns, required, nil)
			fx.Expect(someXR)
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
		fx.Expect(someXR)
		if cause := c.Begin(someXR).Cause(); cause != nil {
			t.Errorf("got cause %v, want nil", cause)
		}
	})
}

// The event for an XR's own write often arrives first, but the external change is the real cause.
func TestCausePrefersExternalChangeToOwnWrite(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		xr := types.NamespacedName{Namespace: ns, Name: "xr"}
		c := fx.Start("xrs", secrets)
		for _, name := range []string{"composed", "required", "other"} {
			fx.Require(c, xr, requires(named(configMaps, ns, name)))
		}
		fx.Flush(c, marker)

		composed := object(configMaps, ns, "composed")
		composed.SetOwnerReferences([]metav1.OwnerReference{{
			APIVersion: "v1", Kind: "Secret", Name: xr.Name, UID: "1", Controller: new(true),
		}})
		must(t, fx.Client.Create(t.Context(), composed))
		fx.Expect(xr)
		fx.Create(configMaps, ns, "required", nil)
		fx.Expect(xr)
		fx.Create(configMaps, ns, "other", nil)
		fx.Expect(xr)
		if cause := c.Begin(xr).Cause(); cause == nil || cause.Object.Name != "required" {
			t.Errorf("got cause %v, want the first object that the XR does not compose", cause)
		}

		composed.SetLabels(map[string]string{"changed": "true"})
		must(t, fx.Client.Update(t.Context(), composed))
		fx.Expect(xr)
		if cause := c.Begin(xr).Cause(); cause == nil || cause.Object.Name != "composed" {
			t.Errorf("got cause %v, want the composed resource", cause)
		}
	})
}

func TestControllerMetricsLifecycle(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		ns := fx.Namespace()
		const controller = "counted"
		c := fx.Start(controller, secrets)
		fx.Require(c, someXR, requires(named(configMaps, ns, "a")))
		fx.Flush(c, marker)

		fx.Create(configMaps, ns, "a", nil)
		fx.Create(configMaps, ns, "b", nil) // not referenced
		fx.Expect(someXR)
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
		fx.Eventually(func() bool {
			diff = cmp.Diff(want, fx.SeriesOf("controller", "composite/"+controller))
			return diff == ""
		}, func() string { return "series (-want +got):\n" + diff })

		fx.Engine.Remove(engine.CompositeID(controller))
		want = map[string]float64{
			"engine_controllers_started_total": 1,
			"engine_controllers_stopped_total": 1,
			"engine_watches_started_total":     2,
			"engine_watches_stopped_total":     2,
		}
		if diff := cmp.Diff(want, fx.SeriesOf("controller", "composite/"+controller)); diff != "" {
			t.Errorf("series after the controller was removed (-want +got):\n%s", diff)
		}
	})
}
