// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestRolloutOfAFunctionDigestCanBeAborted(t *testing.T) {
	env := rollouttest.New(framework.Parallel(t))
	old, upgraded := env.ServeDigest("v1", rollouttest.Function(env.Namespace, "v1")), env.PushDigest("v2")
	env.Define(framework.AppKind, framework.DigestStep(old))
	env.CreateFleet(framework.AppKind, 3)
	env.Govern("steps: [{percent: 50}, {approval: Manual}]")

	target := env.Retarget(func() { env.SetStep(framework.DigestStep(upgraded)) })
	env.Wait(v1alpha1.ReasonPreviewing, "being retried")
	env.RunDigest(upgraded, rollouttest.Function(env.Namespace, "v2"))
	env.Wait(v1alpha1.ReasonApprovalRequired)
	env.WaitSizes("v2,v2,v1")
	env.Abort(target)
	env.WaitSizes("v1,v1,v1")

	env.MergePatch(env.Policy, `{"spec": {"abort": null}}`)
	env.Wait(v1alpha1.ReasonApprovalRequired)
	env.Approve(target, 2)
	env.Wait(v1alpha1.ReasonRolloutComplete)
	env.WaitSizes("v2,v2,v2")
}

func TestRolloutRollsBackUnlessThatWouldDelete(t *testing.T) {
	env, xrs := newRolloutEnv(t, "size: s")
	env.Govern(oneCanary + ", onFailure: Rollback")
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
}

func TestRolloutReturnsNoXRForAFailureAfterATrial(t *testing.T) {
	env, xrs := newRolloutEnv(t, "size: s")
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
}

func TestRolloutFollowsEditsWhileItIsUnfinished(t *testing.T) {
	env, _ := newRolloutEnv(t, "size: s")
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
}
