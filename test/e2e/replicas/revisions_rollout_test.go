// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package replicas

import (
	"testing"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// The default shard collects revisions, and another shard runs the rollout.
func TestRolloutOnAnotherShardKeepsItsStableRevision(t *testing.T) {
	label.Mark(t, label.Safety)
	env := newEnv(t)
	env.StartOperator(collectRevisions)
	env.StartOperator(func(o *app.Options, _ *rest.Config) { o.Shard, o.LeaderElect = "west", true })
	rollout, kind := rollouttest.New(env.Env), env.defineKind("Rolled", "west")
	rollout.Define(kind, rollout.Step("size: s"))
	rollout.CreateFleet(kind, 2)
	named := func(name string) client.Object {
		return &v1.CompositionRevision{Name: name}
	}
	stable := named(rollout.Govern("steps: [{count: 1}, {percent: 100}, {approval: Manual}]"))
	uid := env.WaitUID(stable)

	bad := rollout.Publish("size: rejected")
	rollout.Wait(v1alpha1.ReasonTooManyFailures)
	rollout.WaitSizes("rejected,s")
	rollout.Abort(bad) // An unfinished revision would be kept.
	withdrawn := rollout.Publish("size: m")
	rollout.Wait(v1alpha1.ReasonApprovalRequired)
	rollout.Abort(withdrawn)
	target := rollout.Publish("size: l")
	rollout.Wait(v1alpha1.ReasonApprovalRequired)
	rollout.WaitSizes("l,l")
	env.Eventually("a newer unused revision to be collected", env.Gone(named(bad)))
	env.Eventually("the stable revision to be kept", env.Intact(stable, uid))
	rollout.Abort(target)
	rollout.WaitSizes("s,s")

	rollout.Approve(rollout.Publish("size: xl"), 3)
	rollout.Wait(v1alpha1.ReasonRolloutComplete)
	env.Eventually("the former stable revision to be collected", env.Gone(stable))
}
