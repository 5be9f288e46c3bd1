// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build exclusive

package safety

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// editedCanary is an XR in an unfinished rollout. Its edit omits "replica" just as the new revision starts
// to omit "data". The preview that tells the two apart fails while unavailable is set.
type editedCanary struct {
	*rollouttest.Env

	provider    *buckettest.Provider
	xr          *unstructured.Unstructured
	late        atomic.Bool
	unavailable atomic.Bool
}

func (c *editedCanary) run(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var input struct{ Version string }
	if err := respond.Input(req, &input); err != nil {
		return nil, err
	}
	small, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", "small")
	if !small && c.unavailable.Load() {
		return nil, status.Error(codes.Unavailable, "the function is overloaded")
	}
	rsp := respond.To(req)
	respond.TTL(rsp, 0)
	for name, omitted := range map[string]bool{"data": input.Version == "b" && c.late.Load(), "replica": small} {
		if spec := map[string]any{"forProvider": map[string]any{"version": input.Version}}; !omitted {
			respond.Desire(rsp, name, c.provider.Manifest(buckettest.CacheKind, "", name, spec), fnv1.Ready_READY_TRUE)
		}
	}
	return rsp, nil
}

// editCanary returns once a reconcile has been deferred for the preview.
func editCanary(env *framework.Env) *editedCanary {
	env.T.Helper()
	c := &editedCanary{Env: &rollouttest.Env{Env: env}, provider: buckettest.Start(env)}
	env.ServeFunction("canary", c.run)
	step := func(version string) v1.PipelineStep {
		return framework.Step(env.FunctionName("canary"), map[string]any{"version": version})
	}
	c.Define(framework.AppKind, step("a"))
	// The replica is then due in the first decision, which takes a second pipeline run to confirm.
	env.MergePatch(c.Composition, `{"metadata": {"annotations": {%q: "0s"}}}`, v1.AnnotationDeletionGracePeriod)
	c.xr = env.CreateXR(framework.AppKind, "db", framework.ComposedBy(c.Composition.Name))
	c.provider.Write("data", "rows")
	c.provider.Write("replica", "rows")
	env.WaitCondition(c.xr, commonv1.TypeHealthy, "True", commonv1.ReasonResourcesHealthy)
	c.Govern("steps: [{count: 1}, {approval: Manual}]")
	c.Retarget(func() { c.SetStep(step("b")) })
	c.Wait(v1alpha1.ReasonApprovalRequired)
	env.Settle()

	c.unavailable.Store(true)
	c.late.Store(true)
	env.MergePatch(c.xr, `{"spec": {"small": true}}`)
	env.WaitHold(c.xr)
	if held := env.Condition(c.xr, commonv1.TypeDeletionsHeld); len(held) > 0 {
		env.T.Fatalf("got the condition %v, want a provisional hold before the XR gives up the preview", held)
	}
	return c
}

// waitHeld waits until the XR reports that it holds exactly these resources.
func (c *editedCanary) waitHeld(want ...string) {
	c.T.Helper()
	c.Eventually(fmt.Sprintf("a hold of %q", want), func() (bool, string) {
		live := xr.New(c.Get(c.xr), false)
		var got []string
		for _, hold := range live.Holds() {
			for _, r := range hold.Resources {
				got = append(got, r.ResourceName)
			}
		}
		slices.Sort(got)
		return slices.Equal(got, want) && live.HasCondition(commonv1.TypeDeletionsHeld),
			fmt.Sprintf("%q; the provider destroyed %q", got, c.provider.Destroyed())
	})
}

func (c *editedCanary) expectData() {
	c.T.Helper()
	c.Settle()
	c.provider.Poll()
	if got := c.provider.Read("data"); got != "rows" {
		c.T.Errorf("got the data %q; the provider destroyed %q", got, c.provider.Destroyed())
	}
}

// The test is serial, because it restarts the operator.
func TestRestartKeepsWhatARolloutHoldsDuringThePreviewOfAnEdit(t *testing.T) {
	c := editCanary(framework.New(t))
	c.ForceDelete(c.Policy)
	framework.SharedCluster().Operator.Restart()
	c.waitHeld("data", "replica")
	c.expectData()
}

func TestRetriedPreviewReleasesOnlyWhatTheEditOmits(t *testing.T) {
	c := editCanary(framework.Parallel(t))
	c.ForceDelete(c.Policy)
	c.unavailable.Store(false)
	c.waitHeld("data")
	c.Eventually("the replica to be destroyed", func() (bool, string) { return !c.provider.Exists("replica"), "it exists" })
	c.expectData()
}
