// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutRollsBackUnlessThatWouldDelete(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env, xrs := rollouttest.NewFleet(t, "size: s")
		env.Govern(rollouttest.OneCanary + ", onFailure: Rollback")
		expectWrites := env.RecordWrites()
		env.Publish("size: rejected")
		env.Wait(v1alpha1.ReasonRolledBack)
		env.WaitSizes("s,s,s")
		env.WaitCondition(xrs.XR(0), "Healthy", "True", "ResourcesHealthy")
		env.ExpectRest()
		expectWrites("db-0,db-0")

		target := env.Publish("size: rejected, backup: true")
		env.Wait(v1alpha1.ReasonCannotReturn, "ConfigMap")
		env.ExpectRest()
		env.WaitSizes("rejected,s,s")
		backup := env.ConfigMap("db-0", nil, nil)
		env.WaitUID(backup)
		env.Abort(target)
		env.Eventually("the abort to delete the new resource", env.Gone(backup))
		env.WaitSizes("s,s,s")
	})
}

func TestRolloutReturnsNoXRForAFailureAfterATrial(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		env, xrs := rollouttest.NewFleet(t, "size: s")
		env.Govern("steps: [{count: 2}, {approval: Manual}], onFailure: Rollback")
		env.Publish("size: m")
		env.Wait(v1alpha1.ReasonApprovalRequired)

		env.MergePatch(xrs.XR(0), `{"spec": {"size": "rejected"}}`)
		env.Wait(v1alpha1.ReasonTooManyFailures, "db-0")
		env.ExpectRest()
		if s := env.Wait(v1alpha1.ReasonTooManyFailures); s.Updated != 2 {
			t.Errorf("%d XRs use the target, want 2", s.Updated)
		}
		env.WaitSizes("rejected,m,s")
	})
}

func TestRolloutFollowsEditsWhileItIsUnfinished(t *testing.T) {
	label.Mark(t, label.Long)
	framework.Scenario(t, func(t *testing.T) {
		env, _ := rollouttest.NewFleet(t, "size: s")
		stable := env.Govern("steps: [{count: 1, soak: 1h}]")
		env.Publish("size: rejected")
		env.Wait(v1alpha1.ReasonTooManyFailures)

		t.Log("The failed XR gets the fix first.")
		env.Publish("size: m")
		env.Wait(v1alpha1.ReasonSoaking)
		env.WaitSizes("m,s,s")

		t.Log("A revert waits neither for the XR in flight nor for the soak.")
		env.Publish("size: ignored")
		env.WaitSizes("ignored,s,s")
		env.Publish("size: s")
		env.Wait(v1alpha1.ReasonRolloutComplete, stable)
		env.WaitSizes("s,s,s")
	})
}
