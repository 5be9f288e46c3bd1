// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

// A usageChain is an XR whose ConfigMaps each use the next one. The first is the app, which is slow to delete.
type usageChain struct {
	usagetest.Fixture

	composition *v1.Composition
	script      scenario.Script
	xr, app     *unstructured.Unstructured
	// usages[i] protects used[i].
	usages, used []*unstructured.Unstructured
}

func newUsageChain(env *framework.Env, usages, others int, replay bool) *usageChain {
	env.T.Helper()
	label.Mark(env.T, label.Safety)
	c := &usageChain{Env: env.AsShipped(), script: scenario.Script{Resources: scenario.Resources{}}}
	compose := func(name string) *unstructured.Unstructured {
		c.script.Resources[name] = scenario.NewResource(scenario.ConfigMapKind, name)
		return c.Object(scenario.ConfigMapKind, name)
	}
	target := func(obj *unstructured.Unstructured) map[string]any {
		return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "resourceRef": map[string]any{"name": obj.GetName()}}
	}
	c.app = compose("app")
	user := c.app
	for i := range usages {
		used := compose(fmt.Sprint("used-", i))
		usage := scenario.NewResource(usagetest.Kind, fmt.Sprint("usage-", i))
		usage.Spec = map[string]any{"of": target(used), "by": target(user), "replayDeletion": replay}
		c.script.Resources[usage.Name] = usage
		c.usages = append(c.usages, c.Object(usagetest.Kind, usage.Name))
		c.used = append(c.used, used)
		user = used
	}
	for i := range others {
		compose(fmt.Sprint("other-", i))
	}
	c.composition = scenario.ComposeScript(c.Env, framework.AppKind, "chain", c.script)
	c.xr = c.CreateXR(framework.AppKind, "xr", framework.ComposedBy(c.composition.Name))
	c.WaitAvailable(c.usages...)
	c.Patch(c.app, usagetest.Hold)
	return c
}

// dropAndRevert drops all resources, and reverts that while the app is being deleted. It calls between
// before and after the revert.
func (c *usageChain) dropAndRevert(between func()) {
	var uids []types.UID
	for _, used := range c.used {
		uids = append(uids, c.WaitUID(used))
		c.AssertDenied(used) // A Usage with replayDeletion could replay this.
	}

	scenario.EditScript(c.Env, c.composition, scenario.Script{})
	c.WaitTerminating(c.app)
	c.WaitCondition(c.usages[0], "Ready", "False", "Deleting")
	between()
	c.script.Name = "reverted"
	scenario.EditScript(c.Env, c.composition, c.script)
	scenario.WaitRun(c.Env, c.xr, c.script.Name)
	between()
	c.Patch(c.app, usagetest.Release)

	c.WaitAvailable(c.usages...)
	c.WaitReady(c.xr)
	c.Settle()
	c.AssertIntact(c.app)
	c.AssertIntact(c.usages...)
	for i, used := range c.used {
		c.Consistently("the used object is kept", 0, c.Intact(used, uids[i]))
		c.AssertDenied(used)
	}
}

func TestRevertRestoresDroppedUsages(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		usages, others int
		replay         bool
	}{
		"One":           {usages: 1},
		"Two":           {usages: 2},
		"Eleven":        {usages: 11},
		"MoreResources": {usages: 2, others: 24},
		"Replay":        {usages: 2, replay: true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newUsageChain(framework.Parallel(t), tc.usages, tc.others, tc.replay)
			c.dropAndRevert(func() { c.Settle() })
		})
	}
}

func TestRevertRestoresDroppedUsagesAcrossRestarts(t *testing.T) {
	c := newUsageChain(framework.New(t), 11, 24, true)
	c.dropAndRevert(c.Cluster.Operator.Restart)
}

func TestDroppedUsagesEndInOrder(t *testing.T) {
	c := newUsageChain(framework.Parallel(t), 3, 0, false)
	c.Patch(c.used[0], usagetest.Hold)
	scenario.EditScript(c.Env, c.composition, scenario.Script{})
	c.WaitTerminating(c.usages[0])
	c.Settle()
	c.AssertIntact(c.used...)
	c.Patch(c.app, usagetest.Release)
	c.WaitTerminating(c.usages[1])
	c.Settle()
	c.AssertIntact(c.used[1:]...)
	c.Patch(c.used[0], usagetest.Release)
	c.WaitDeleted(c.usages...)
	c.WaitDeleted(c.used...)
}

func TestUsageThatAUserDeletesWaitsOnlyForItsOwnUsingObject(t *testing.T) {
	c := newUsageChain(framework.New(t), 1, 0, false)
	usage := c.usages[0]
	deleted := c.WaitUID(usage)
	c.Must(c.Client.Delete(t.Context(), usage))
	c.WaitCondition(usage, "Ready", "False", "Deleting")
	c.Reconcile(c.xr)
	c.Settle()
	c.WaitTerminating(usage)
	c.AssertDenied(c.used[0])

	// The Usage's controller never sees the app absent.
	c.Cluster.Operator.RestartAfter(func() {
		c.Patch(c.app, usagetest.Release)
		c.Must(c.Client.Delete(t.Context(), c.app))
		<-time.After(time.Second) // Timestamps have whole seconds.
		c.MergePatch(c.AddConfigMap("app"), `{"metadata":{"labels":{%q:%q}}}`, v1.LabelComposite, c.xr.GetUID())
	})
	c.WaitAvailable(usage)
	if c.WaitUID(usage) == deleted {
		t.Error("the Usage was not recreated")
	}
}
