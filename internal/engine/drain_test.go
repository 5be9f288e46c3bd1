// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"context"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

func TestDrainCancelsReconcilesOnlyAfterItsDeadline(t *testing.T) {
	simulate(t, func(t *testing.T, admin *rest.Config) {
		fx := enginetest.New(t, admin)
		id := engine.CompositeID("xrs")
		started, canceled := make(chan struct{}), make(chan time.Time, 1)
		c, err := fx.Engine.Start(id, enginetest.Options(leases, func(ctx context.Context, _ *engine.Controller, xr types.NamespacedName) {
			if xr == someXR {
				close(started)
				<-ctx.Done()
				canceled <- time.Now()
			}
		}))
		must(t, err)
		c.Enqueue(someXR)
		<-started

		deadline := time.Now().Add(200 * time.Millisecond)
		ctx, cancel := context.WithDeadline(t.Context(), deadline)
		defer cancel()
		fx.Engine.Drain(ctx, id)
		if len(canceled) == 0 {
			t.Fatal("Drain returned during a reconcile")
		}
		if at := <-canceled; at.Before(deadline) {
			t.Errorf("the reconcile was canceled %s before the deadline", deadline.Sub(at))
		}
	})
}
