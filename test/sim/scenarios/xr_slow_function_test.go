// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"
	"time"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// gRPC sends the function the earliest of the deadlines of the reconcile, the pipeline and the call.
func TestCallDeadlineAllowsForASlowFunction(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, server := scenario.NewApp(t, "slow", framework.FromSpecFunction)
		env.WaitReady(env.CreateXR(framework.AppKind, "patient", framework.UnnamedConfigMaps("a")))
		if got := server.LastTimeout(); got < time.Minute {
			t.Errorf("the function had %s to respond, want at least a minute", got)
		}
	})
}
