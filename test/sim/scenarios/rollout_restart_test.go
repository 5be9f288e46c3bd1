// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/rollouttest"
)

// A canary is the only XR of a Composition whose rollouts have a Manual step after the first. It composes
// the protected "data" and the unprotected "replica". With spec.small, it omits the replica, and version
// "b" omits the data too.
type canary struct {
	*rollouttest.Env

	provider *buckettest.Provider
	xr       *unstructured.Unstructured
	// fixed makes all versions desire the data.
	fixed atomic.Bool
}

func (c *canary) run(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	var input struct{ Version string }
	if err := respond.Input(req, &input); err != nil {
		return nil, err
	}
	rsp, spec := respond.To(req), map[string]any{"forProvider": map[string]any{"version": input.Version}}
	respond.TTL(rsp, 0)
	respond.Status(rsp, map[string]any{"value": input.Version})
	small, _, _ := unstructured.NestedBool(respond.Observed(req), "spec", "small")
	if input.Version != "b" || !small || c.fixed.Load() {
		respond.Desire(rsp, "data", c.provider.Manifest(buckettest.BucketKind, "", "data", spec), fnv1.Ready_READY_TRUE)
	}
	if !small {
		respond.Desire(rsp, "replica", c.provider.Manifest(buckettest.CacheKind, "", "replica", spec), fnv1.Ready_READY_TRUE)
	}
	return rsp, nil
}

func newCanary(t *testing.T) *canary {
	t.Helper()
	env := framework.New(t)
	c := &canary{Env: &rollouttest.Env{Env: env}, provider: buckettest.Start(env)}
	env.ServeFunction("canary", c.run)
	c.Define(framework.AppKind, c.step("a"))
	c.xr = env.CreateXR(framework.AppKind, "db", framework.ComposedBy(c.Composition.Name))
	c.provider.Write("data", "rows")
	c.provider.Write("replica", "rows")
	env.WaitCondition(c.xr, commonv1.TypeHealthy, "True", commonv1.ReasonResourcesHealthy)
	c.Govern("steps: [{count: 1}, {approval: Manual}]")
	return c
}

func (c *canary) step(version string) v1.PipelineStep {
	return framework.Step(c.FunctionName("canary"), map[string]any{"version": version})
}

func (c *canary) release() { c.Retarget(func() { c.SetStep(c.step("b")) }) }

// waitDeletion waits until the XR's status lists the deletion of the resource in one of the states.
func (c *canary) waitDeletion(resourceName string, states ...xr.DeletionState) (found xr.Deletion) {
	c.T.Helper()
	c.Eventually(fmt.Sprintf("the deletion of %q to be %s", resourceName, states), func() (bool, string) {
		all := xr.New(c.Get(c.xr), false).Records().Deletions
		i := slices.IndexFunc(all, func(d xr.Deletion) bool { return d.ResourceName == resourceName && slices.Contains(states, d.State) })
		if i >= 0 {
			found = all[i]
		}
		return i >= 0, fmt.Sprintf("%+v", all)
	})
	return found
}

func TestOmissionsStayTogetherAfterARestart(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		c := newCanary(t)
		c.release()
		c.Wait(v1alpha1.ReasonApprovalRequired)

		c.MergePatch(c.xr, `{"spec": {"small": true}}`)
		before := c.waitDeletion("data", xr.DeletionAwaitsPrune)
		c.Cluster.Operator.Restart()
		c.Reconcile(c.xr)
		c.waitDeletion("replica", xr.DeletionAwaitsPrune)
		if after := c.waitDeletion("data", xr.DeletionAwaitsPrune); !after.StartedAt.Equal(&before.StartedAt) {
			t.Errorf("the restart changed the start of the deletion from %s to %s", before.StartedAt, after.StartedAt)
		}

		t.Log("The XR has passed, so its deletions do not halt the rollout.")
		c.Promote(func(a *v1alpha1.RolloutApproval) { a.Step = 2 })
		c.Wait(v1alpha1.ReasonRolloutComplete)
		if got := c.provider.Read("replica"); got != "rows" {
			t.Errorf("got the replica's data %q while the data is held", got)
		}

		t.Log("Without the protected resource, the hold ends.")
		c.fixed.Store(true)
		c.Reconcile(c.xr)
		c.waitDeletion("replica", xr.DeletionDone)
		c.Eventually("the replica to be destroyed", func() (bool, string) { return !c.provider.Exists("replica"), "it exists" })
		c.provider.Poll()
		if got := c.provider.Read("data"); got != "rows" {
			t.Errorf("got the data %q; the provider destroyed %q", got, c.provider.Destroyed())
		}
	})
}

func TestTrialKeepsWaitingForAConsumerAfterARestart(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		c := newCanary(t)
		spec := framework.ComposedBy(c.Compose(framework.AppKind, "consumer", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp, ready := respond.To(req), fnv1.Ready_READY_FALSE
			respond.Require(rsp, "db", respond.Selector{APIVersion: c.xr.GetAPIVersion(), Kind: c.xr.GetKind(), Namespace: c.Namespace, Name: c.xr.GetName()})
			want, _, _ := unstructured.NestedString(respond.Observed(req), "spec", "value")
			found, _ := respond.Required(req, "db")
			for _, db := range found {
				if got, _, _ := unstructured.NestedString(db, "status", "value"); got == want {
					ready = fnv1.Ready_READY_TRUE
				}
			}
			respond.Ready(rsp, ready)
			return rsp, nil
		}))
		spec["value"] = "a"
		consumer := c.CreateXR(framework.AppKind, "app", spec)
		c.WaitCondition(consumer, commonv1.TypeHealthy, "True", commonv1.ReasonResourcesHealthy)

		// Once the canary has settled, only the consumer keeps it from passing.
		expectWait := func(since time.Time) {
			t.Helper()
			c.Eventually("the settled canary to wait for its consumer", func() (bool, string) {
				s := c.Current().Status
				return slices.ContainsFunc(s.Moves, func(m v1alpha1.RolloutMove) bool {
					return m.SettledAt != nil && m.SettledAt.After(since) && m.Failure == "" && m.Consumer != nil && m.Consumer.Name == consumer.GetName()
				}), fmt.Sprintf("%+v", s)
			})
		}
		c.release()
		expectWait(time.Time{})
		restarted := time.Now()
		c.Cluster.Operator.Restart()
		expectWait(restarted)

		c.MergePatch(consumer, `{"spec": {"value": "b"}}`)
		c.Wait(v1alpha1.ReasonApprovalRequired)
	})
}
