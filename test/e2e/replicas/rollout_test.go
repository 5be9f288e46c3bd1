// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package replicas

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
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
		"spec: {compositeTypeRef: {apiVersion: %s, kind: %s}, mode: Pipeline, "+
		"pipeline: [{step: convoy, functionRef: {name: convoy}, input: {apiVersion: example.org/v1, kind: Input}}]}", composition.Name, kind.GroupVersion(), kind.Kind)
	env.runPlugin(pluginCase{line: "diff -f -", stdin: proposal, want: []string{"+++ Gadget/b ", "1 changed, 1 unchanged"}})

	t.Log("While the shard is down, the previous outcome is not reported.")
	east.Stop()
	env.MergePatch(composition, `{"metadata": {"labels": {"edited": "true"}}}`)
	env.runPlugin(pluginCase{line: status, code: 5, want: []string{"has not observed the last change to Composition"}})
	env.startShard("east")
	env.runPlugin(pluginCase{line: status, want: []string{"Complete"}})
}
