// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"context"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

func TestStopWhileReconcileWaitsForSync(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		f := enginetest.NewFault(enginetest.Hang, "/configmaps")
		fx := enginetest.New(t, enginetest.WithTransport(admin, f.Wrap))
		waiting := make(chan struct{}, 1)
		c, err := fx.Engine.Start(engine.CompositeID("xrs"), enginetest.Options(leases, func(ctx context.Context, c *engine.Controller, xr types.NamespacedName) {
			if xr != someXR {
				return // an existing Lease
			}
			waiting <- struct{}{}
			_, _ = c.Begin(xr).Require(ctx, requires(named(configMaps, "default", "a")))
		}))
		must(t, err)
		c.Enqueue(someXR)
		<-waiting

		fx.Engine.Stop(engine.CompositeID("xrs"))
		if got := fx.Engine.Watches(); len(got) != 0 {
			t.Errorf("got watches %v, want none", got)
		}
	})
}

func TestUnstartedControllerStartsNoWatch(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		o := enginetest.Options(leases, func(context.Context, *engine.Controller, types.NamespacedName) {})
		reconciler := o.Reconciler
		o.Reconciler = func(c *engine.Controller) reconcile.Reconciler {
			if _, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, "default", "a"))); err == nil {
				t.Error("Require succeeded before the controller started")
			}
			return reconciler(c)
		}
		_, err := fx.Engine.Start(engine.CompositeID("xrs"), o)
		must(t, err)
		for _, info := range fx.Engine.Watches() {
			if info.GVK != leases {
				t.Errorf("unexpected watch of %s", info.GVK)
			}
		}
	})
}

// Controllers with the same ID must never overlap or leak.
func TestConcurrentStartAndStopLeaveAtMostOneController(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		var running sync.Map // controller name to the controller that is reconciling
		o := func(kind schema.GroupVersionKind) engine.ControllerOptions {
			return enginetest.Options(kind, func(_ context.Context, c *engine.Controller, xr types.NamespacedName) {
				if other, loaded := running.LoadOrStore("xrs", c); loaded && other != c {
					t.Error("two controllers with the same ID are running")
				}
				_, _ = c.Begin(xr).Object()
				running.CompareAndDelete("xrs", c)
			})
		}
		for range 20 {
			var racing sync.WaitGroup
			for _, race := range []func(){
				func() { _, _ = fx.Engine.Start(engine.CompositeID("xrs"), o(leases)) },
				func() { _, _ = fx.Engine.Start(engine.CompositeID("xrs"), o(configMaps)) },
				func() { fx.Engine.Stop(engine.CompositeID("xrs")) },
				func() { fx.Engine.Remove(engine.CompositeID("xrs")) },
				func() {
					if c, ok := fx.Engine.Controller(engine.CompositeID("xrs")); ok {
						_, _ = c.Begin(someXR).Require(t.Context(), requires(named(secrets, "default", "a")))
					}
				},
				fx.Engine.Sweep,
			} {
				racing.Go(race)
			}
			racing.Wait()
			if n := len(fx.Engine.Controllers(engine.RoleComposite)); n > 1 {
				t.Fatalf("%d controllers with the same ID are running", n)
			}
		}
		fx.Engine.Stop(engine.CompositeID("xrs"))
		if got := fx.Engine.Watches(); len(got) != 0 {
			t.Errorf("got watches %v, want none", got)
		}
	})
}
