// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"slices"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

func TestRBACChangeRetriesForbiddenXR(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		c := fx.Start("xrs", leases)
		fx.WaitForState(leases, watch.Active)
		c.Enqueue(someXR, otherXR)
		fx.Expect(someXR, otherXR)

		c.Begin(someXR).Finish(engine.Outcome{Forbidden: true})
		fx.Engine.RBACChanged()
		fx.ExpectOnly(c, someXR, otherXR)
		fx.Engine.RBACChanged()
		if slices.Contains(fx.Flush(c, marker), someXR) {
			t.Error("the XR was retried without a new Forbidden error")
		}
	})
}

// A permission may be granted between the Forbidden response and the end of the reconcile.
func TestRBACChangeDuringReconcileRetriesForbiddenXR(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		var refused sync.Once
		c := fx.StartWith("xrs", leases, func(c *engine.Controller, xr types.NamespacedName) {
			if xr == someXR {
				refused.Do(func() {
					fx.Engine.RBACChanged()
					c.Begin(xr).Finish(engine.Outcome{Forbidden: true})
				})
			}
		})
		fx.WaitForState(leases, watch.Active)
		c.Enqueue(someXR)
		fx.Expect(someXR)
		fx.Expect(someXR)
		if slices.Contains(fx.Flush(c, marker), someXR) {
			t.Error("the XR was retried without a new Forbidden error")
		}
	})
}
