// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependencies

import (
	"testing"
	"time"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestShippedTimersResyncAnXRAndStopItsWatch(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		// This function returns no TTL, so each reconcile calls it, and only the resync causes one.
		server := env.ServeFunction("relay", framework.RelayFunction)
		env.AsShipped()
		env.CreateComposition(framework.AppKind, framework.Step("relay", nil))
		xr := env.CreateXR(framework.AppKind, "xr", nil)
		env.WaitReady(xr)
		env.Eventually("the watch to be reported", env.RunsWatch(framework.GadgetKind, true))

		if env.Cluster.IsSimulated() {
			env.WaitAtRest()
			before := server.TotalCalls()
			<-time.After(2 * app.NewOptions().SyncInterval)
			if calls := server.TotalCalls() - before; calls != 2 {
				t.Errorf("the XR was reconciled %d times in two sync intervals", calls)
			}
		}

		env.Delete(xr)
		env.Eventually("the watch to stop", env.RunsWatch(framework.GadgetKind, false))
	})
}
