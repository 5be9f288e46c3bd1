// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package replicas

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

func TestPluginFollowsRolloutOfAnotherShard(t *testing.T) {
	env := newEnv(t)
	env.startShard(shard.Default, "--query-bind-address="+env.installQueryAPI())
	east := env.startShard("east", "--query-bind-address="+framework.FreeAddress(t))
	env.Must(env.Cluster.WaitForQueryAPI(t.Context()))
	kind := env.DefineKind("Convoy")
	env.assign(kind, "east")
	env.waitOwner(kind, "east")
	env.ServeFunction("convoy", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		if req.GetInput() != nil && functions.XR(req).Name == "b" {
			respond.Desire(rsp, "gadget", framework.Gadget("b", map[string]any{"size": "large"}), fnv1.Ready_READY_TRUE)
		}
		return rsp, nil
	})
	composition := env.CreateComposition(kind, framework.Step("convoy", nil))
	env.WaitReady(env.CreateXR(kind, "a", nil), env.CreateXR(kind, "b", nil))
	env.Create(&unstructured.Unstructured{Object: env.ParseYAML(
		"{apiVersion: crosswatch.io/v1alpha1, kind: RolloutPolicy, metadata: {name: convoys}, spec: {compositionRef: {name: %s}}}", composition.Name)})
	const status = "rollout status convoys --timeout=2s"
	env.runPlugin(pluginCase{line: status, want: []string{"Complete"}})

	proposal := fmt.Sprintf("apiVersion: apiextensions.crossplane.io/v1\nkind: Composition\nmetadata: {name: %s}\n"+
		"spec: {pipeline: [{step: convoy, functionRef: {name: convoy}, input: {apiVersion: example.org/v1, kind: Input}}]}", composition.Name)
	env.runPlugin(pluginCase{line: "diff -f -", stdin: proposal, code: 3, want: []string{"+++ Gadget/b ", "1 changed, 1 unchanged"}})

	t.Log("While the shard is down, the previous outcome is not reported.")
	east.Stop()
	env.MergePatch(composition, `{"metadata": {"labels": {"edited": "true"}}}`)
	env.runPlugin(pluginCase{line: status, code: 5, want: []string{"has not observed the last change to Composition"}})
	env.startShard("east")
	env.runPlugin(pluginCase{line: status, want: []string{"Complete"}})
}

// The default shard collects revisions, and another shard runs the rollout.
func TestRolloutOnAnotherShardKeepsItsStableRevision(t *testing.T) {
	env := newEnv(t)
	env.StartOperator(collectRevisions)
	env.StartOperator(func(o *app.Options, _ *rest.Config) { o.Shard, o.LeaderElect = "west", true })
	rollout, kind := rollouttest.New(env.Env), env.defineKind("Rolled", "west")
	rollout.Define(kind, rollout.Step("size: s"))
	rollout.CreateFleet(kind, 2)
	named := func(name string) client.Object {
		return &v1.CompositionRevision{ObjectMeta: metav1.ObjectMeta{Name: name}}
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
