// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/controllers/turns"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// shareWith makes further deployments alternate between the platform's kind and these.
func (p *platform) shareWith(kinds ...schema.GroupVersionKind) {
	for _, kind := range kinds {
		p.CreateComposition(xrKindOf(kind), framework.Step("platform", nil))
	}
	p.otherKinds = kinds
}

// slowly makes runs overlap.
func slowly(next functions.Handler) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		<-time.After(200 * time.Millisecond)
		return next(req)
	}
}

// confineApps makes the XRs of AppKind select the replicas only in their own namespace.
func confineApps(next functions.Handler) functions.Handler {
	return slowly(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := next(req)
		xr := respond.Observed(req)
		if replicas := rsp.GetRequirements().GetResources()["replicas"]; replicas != nil && xr["kind"] == framework.AppKind.Kind {
			replicas.Namespace = new(text(xr, "metadata", "namespace"))
		}
		return rsp, err
	})
}

func TestXRsOfTwoXRDsDoNotOverbookTheirPool(t *testing.T) {
	for name, wrap := range map[string]func(functions.Handler) functions.Handler{"SameSelector": slowly, "OneSelectsInItsNamespace": confineApps} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				const places = 4
				p := newPlatform(t, framework.AppKind, wrap)
				p.shareWith(framework.TeamKind)
				violations := p.watchReplicas()
				for i := range 12 {
					p.WaitCondition(p.deploy(fmt.Sprint("app-", i), 1), "Synced", "True", "ReconcileSuccess")
				}
				p.WaitReady(p.addCluster("a", places))
				p.Eventually("the placements", func() (bool, string) { return len(p.list("replica")) >= places, "fewer" })
				p.WaitAtRest()
				if placed, over := len(p.list("replica")), violations(); placed != places || len(over) > 0 {
					t.Errorf("got %d replicas and the violations %q, want %d and none", placed, over, places)
				}
			})
		})
	}
}

func TestPlacementsOfSeveralXRDsFitTheCapacityThatTheyRead(t *testing.T) {
	label.Mark(t, label.Long)
	forEachSeed(t, func(t *testing.T, random *rand.Rand) {
		p := newPlatform(t, framework.AppKind, confineApps)
		p.shareWith(framework.TeamKind, framework.ClusterAppKind)
		p.lean = random.IntN(2) == 0
		for _, violation := range playScheduler(p, random) {
			t.Error(violation)
		}
	})
}

func TestXRDGetsTheTurnBesideEndlessAllocations(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		p := newPlatform(t, framework.TeamKind, nil)
		p.WaitReady(p.addCluster("a", 10))
		p.allocateWithoutEnd(p.Namespace)
		for i := range 3 {
			p.deploy(fmt.Sprint("app-", i), 1)
		}
		for i := range 3 {
			p.WaitUID(p.Object(partKind, fmt.Sprint("app-", i, "-0")))
		}
	})
}

// All schedulers select the same Gadgets, and one of the others has the XRD of the hung one.
func TestHungSchedulerOfAnotherKindDelaysNoAllocation(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		b := newBlocker()
		defer b.release()
		selectGadgets := func(next functions.Handler) functions.Handler {
			return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				rsp, err := next(req)
				respond.Require(rsp, "gadgets", selectorOf(framework.GadgetKind, map[string]string{roleLabel: "shared"}))
				return rsp, err
			}
		}
		p := newPlatform(t, framework.AppKind, selectGadgets)
		p.shareWith(framework.TeamKind)
		p.WaitReady(p.addCluster("a", 4))
		jobs := p.Compose(framework.AppKind, "jobs", b.wrap(selectGadgets(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			respond.Require(rsp, "jobs", selectorOf(scenario.ConfigMapKind, p.labels("job")))
			if text(respond.Observed(req), "spec", "run") != "" {
				job := p.Object(scenario.ConfigMapKind, "job")
				job.SetLabels(p.labels("job"))
				respond.Desire(rsp, "job", job.Object, fnv1.Ready_READY_TRUE)
			}
			return rsp, nil
		})))
		function := &pkgv1.Function{Name: p.FunctionName("jobs")}
		p.MergePatch(function, `{"metadata":{"annotations":{%q:%q}}}`, pkgv1.AnnotationFunctionCache, pkgv1.FunctionCacheOff)
		hung := p.CreateXR(framework.AppKind, "hung", framework.ComposedBy(jobs))
		p.WaitReady(hung)
		p.WaitAtRest()
		var runs atomic.Int64
		b.matches.Store(new(func(*fnv1.RunFunctionRequest) bool { return runs.Add(1) > 1 })) // The first run yields.
		p.MergePatch(hung, `{"spec":{"run":"yes"}}`)
		p.Eventually("a call to hang", func() (bool, string) { return b.hanging.Load() == 1, "none" })

		for i := range 4 {
			p.deploy(fmt.Sprint("app-", i), 1)
			p.WaitUID(p.Object(partKind, fmt.Sprint("app-", i, "-0")))
		}
		if synced := p.Condition(hung, "Synced"); b.hanging.Load() != 1 || synced["status"] != "True" {
			t.Errorf("the allocations waited until the call had timed out: %v", synced)
		}
	})
}

func TestXRDReportsAKindThatAnotherShardAllocates(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		kinds := env.DefineKinds("Staying", "Moving", "Idle")
		xrd := func(i int) *v1.CompositeResourceDefinition {
			return framework.XRD(kinds[i].Kind, v1.ScopeNamespaced, framework.OpenSchema)
		}
		staying, moving, idle := xrd(0), xrd(1), xrd(2)
		assign := func(xrd *v1.CompositeResourceDefinition, value string) {
			env.MergePatch(xrd, `{"metadata":{"labels":{%q:%s}}}`, shard.Label, value)
		}
		hasNoCondition := func() (bool, string) {
			found := env.Condition(staying, turns.TypeExclusive)
			return len(found) == 0, fmt.Sprint(found)
		}
		p := newPlatformIn(env, kinds[0], nil)
		p.shareWith(kinds[1])
		p.addCluster("a", 2)
		for _, name := range []string{"first", "second"} {
			p.deploy(name, 1)
			p.WaitUID(p.Object(partKind, name+"-0"))
		}
		p.Consistently("one shard reports nothing", time.Second, hasNoCondition)

		assign(idle, `"other"`)
		defer assign(idle, "null")
		p.WaitCondition(staying, turns.TypeExclusive, "True", turns.ReasonOneShard)
		p.WaitCondition(moving, turns.TypeExclusive, "True", turns.ReasonOneShard)
		assign(moving, `"other"`)
		defer assign(moving, "null")
		p.WaitCondition(staying, turns.TypeExclusive, "False", turns.ReasonSeveralShards)
		p.WaitConditionMessage(staying, turns.TypeExclusive, partKind.GroupKind().String(), moving.Name, `shard "other"`)

		assign(moving, "null")
		p.WaitCondition(staying, turns.TypeExclusive, "True", turns.ReasonOneShard)
		assign(idle, "null")
		p.Eventually("the condition to go with the last shard", hasNoCondition)
	})
}

// Each XRD allocates only its own kind, but the XRs of both draw from the same ranges.
func TestXRDReportsAnotherShardThatAllocatesInTheStatus(t *testing.T) {
	label.Mark(t, label.Long)
	framework.ExclusiveScenario(t, func(t *testing.T) {
		env := framework.New(t)
		kinds := env.DefineKinds("Near", "Far", "Unused")
		xrd := func(i int) *v1.CompositeResourceDefinition {
			return framework.XRD(kinds[i].Kind, v1.ScopeNamespaced, framework.OpenSchema)
		}
		near, far, unused := xrd(0), xrd(1), xrd(2)
		n := newNetwork(env, kinds[:2]...)
		n.expectRanges(n.add(0), n.add(1))
		for _, moved := range []*v1.CompositeResourceDefinition{unused, far} {
			env.MergePatch(moved, `{"metadata":{"labels":{%q:"other"}}}`, shard.Label)
			defer env.MergePatch(moved, `{"metadata":{"labels":{%q:null}}}`, shard.Label)
			env.WaitCondition(far, turns.TypeExclusive, "True", turns.ReasonOneShard)
		}
		env.WaitCondition(near, turns.TypeExclusive, "False", turns.ReasonSeveralShards)
		env.WaitConditionMessage(near, turns.TypeExclusive, far.Name)
	})
}
