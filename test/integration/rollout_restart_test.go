// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package integration

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// The alert on a halted rollout needs the gauge, although the new operator has no status to write.
// The test is serial, because it restarts the operator.
func TestHaltedRolloutIsExportedAfterARestart(t *testing.T) {
	env := rollouttest.New(framework.New(t))
	env.Define(framework.AppKind, env.Step("size: s"))
	env.CreateFleet(framework.AppKind, 2)
	env.Govern("steps: [{count: 1}]")
	env.Publish("size: " + rollouttest.Rejected)
	env.Wait(v1alpha1.ReasonTooManyFailures)
	env.ExpectRest()
	before := env.Current()

	env.Cluster.Operator.Restart()
	env.Eventually("the gauge", func() (bool, string) {
		return framework.Metric(t, "crosswatch_rollout_phase", map[string]string{"policy": before.Name, "phase": "Halted"}) == 1, "it is not 1"
	})
	env.ExpectRest()
	if after := env.Current(); after.ResourceVersion != before.ResourceVersion {
		t.Errorf("a restart changed the status from\n%+v to\n%+v", before.Status, after.Status)
	}
}
