// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/pkgtest"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutHaltsAtTheCanaryAndCompletesWithAFix(t *testing.T) {
	env, xrs := rollouttest.NewFleet(t, "size: s")
	expectWrites := env.RecordWrites()
	waitMetric := func(name, label, value string, want float64) {
		t.Helper()
		env.Eventually(name+" for "+value, func() (bool, string) {
			return framework.Metric(t, name, map[string]string{"policy": env.Policy.GetName(), label: value}) == want, "another value"
		})
	}
	env.Govern(rollouttest.OneCanary)

	bad := env.Publish("size: rejected")
	env.Wait(v1alpha1.ReasonTooManyFailures, "db-0", "ReconcileError at Gadget/db-0")
	env.WaitReady(xrs.XR(0))
	pkgtest.WaitEvent(env.Env, env.Policy, "Warning", v1alpha1.ReasonTooManyFailures, bad)
	waitMetric("crosswatch_rollout_phase", "phase", "Halted", 1)
	waitMetric("crosswatch_rollout_xrs", "state", "failed", 1)
	env.ExpectRest()
	expectWrites("db-0")

	fixed := env.Publish("size: m")
	env.Wait(v1alpha1.ReasonRolloutComplete, fixed)
	env.WaitSizes("m,m,m")
	pkgtest.WaitEvent(env.Env, env.Policy, "Normal", v1alpha1.ReasonRolloutComplete, fixed)
	waitMetric("crosswatch_rollout_phase", "phase", "Halted", 0)
	waitMetric("crosswatch_rollout_xrs", "state", "updated", 3)
	env.ExpectRest()

	env.Delete(env.Policy)
	waitMetric("crosswatch_rollout_xrs", "state", "updated", 0)
}
