// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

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
