// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/priority"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

const (
	// stalledPrefix starts the plural of each kind whose reconciles hold the pool.
	stalledPrefix = "stalled"
	slowCallCost  = 5 * time.Second
	// slowSlots is fewer than the stalled reconciles. With much fewer, the limiter would reject their calls,
	// and they would return their workers.
	slowSlots = 48
)

// A stalledPlatform has four XRDs with a function of their own, beside a healthy platform.
type stalledPlatform struct {
	*overload

	// slow stands only for the function of the stalled XRDs.
	slow    *overload
	stalled []*unstructured.Unstructured
}

func newStalledPlatform(t *testing.T) *stalledPlatform {
	t.Helper()
	p := &stalledPlatform{overload: newOverload(t, shape{}, 2), slow: &overload{slots: make(chan struct{}, slowSlots)}}
	p.ServeFunction("slow", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		p.slow.slots <- struct{}{}
		defer func() { <-p.slow.slots }()
		<-time.After(p.slow.record(""))
		return composeMember(req), nil
	})
	kinds := p.DefineKinds("Stalled0App", "Stalled1App", "Stalled2App", "Stalled3App")
	for _, kind := range kinds {
		p.CreateComposition(kind, framework.Step("slow", nil))
	}
	for i := range 30 * len(kinds) {
		p.stalled = append(p.stalled, p.member(kinds[i%len(kinds)], p.Namespace, fmt.Sprint("stalled-", i), object{}))
		p.Create(p.stalled[i])
	}
	p.WaitReady(p.stalled...)
	return p
}

func (p *stalledPlatform) hangWrites(on faults.Predicate) *faults.Injection {
	hang := p.Cluster.Operator.Proxy.Inject(faults.Fault{Hang: true, On: faults.All(faults.Persists, on)})
	p.T.Cleanup(hang.Heal)
	return hang
}

// holdsPool checks that the stalled XRDs have borrowed every worker, including those for urgent XRs.
func (p *stalledPlatform) holdsPool() (bool, string) {
	borrowed := 0
	for id, running := range p.RunningReconciles() {
		if strings.HasPrefix(id.Name, stalledPrefix) {
			borrowed += max(0, running[priority.Urgent]-1) + max(0, running[priority.Bulk]-1)
		}
	}
	return borrowed >= poolSize, fmt.Sprintf("the stalled XRDs have borrowed %d workers", borrowed)
}

// expectPrompt waits for a change that begins while the pool is held. In simulated time, that must take less
// than half of a slow call, besides the given timer, and the pool must have no idle worker meanwhile.
// When a slow call ends, the pool may lend its worker to an XR of the change.
func (p *stalledPlatform) expectPrompt(what string, timer time.Duration, change func() framework.Check) {
	p.T.Helper()
	p.await(p.holdsPool)
	began := time.Now()
	arrived := change()
	checks := 0
	exhausted := 0
	p.await(func() (bool, string) {
		checks++
		if p.BorrowedWorkers() == poolSize {
			exhausted++
		}
		return arrived()
	})
	took := time.Since(began)
	p.T.Logf("%s took %s, and the pool was exhausted at %d of %d checks", what, took.Round(time.Second/10), exhausted, checks)
	if framework.IsSimulated() && (took >= timer+slowCallCost/2 || exhausted < checks) {
		p.T.Error("want no wait for a worker, and a pool that is exhausted throughout")
	}
}

func TestOtherXRDsWorkWhileThePoolIsHeld(t *testing.T) {
	label.Mark(t, label.Long)
	parallelIfSimulated(t)
	for name, stall := range map[string]func(*stalledPlatform){
		"WritesHang": func(p *stalledPlatform) {
			p.hangWrites(func(r faults.Request) bool { return strings.HasPrefix(r.Resource, stalledPrefix) })
		},
		"FunctionIsSaturated": func(p *stalledPlatform) {
			p.slow.setCost(slowCallCost)
			p.T.Cleanup(func() { p.slow.setCost(0) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) { workWhileThePoolIsHeld(newStalledPlatform(t), stall) })
		})
	}
}

func workWhileThePoolIsHeld(p *stalledPlatform, stall func(*stalledPlatform)) {
	changes, _ := p.smallChanges()
	revoked := p.add("revoked", object{})
	grant := p.grant(revoked, time.Hour)
	stuck := p.add("stuck", object{"gadget": "stuck"})
	p.add(idlePrefix+"renewed", object{})
	p.CreateComposition(framework.XTeamKind, framework.Step("platform", nil))
	claim := p.CreateXR(framework.TeamKind, "claim", object{"tenant": p.Namespace})
	p.WaitReady(claim, p.addCluster("a", 3))
	usages := usagetest.Fixture{Env: p.Env}
	used := usages.AddConfigMap("used")

	stall(p)
	p.editNonstop(20*time.Millisecond, p.stalled)
	waitSimulated(30 * time.Second) // The limiter has learned that the function is slow, and does not hang.

	for what, change := range changes {
		p.expectPrompt(what, 0, func() framework.Check { return change("held") })
	}
	p.expectPrompt("a claim's edit", 0, func() framework.Check {
		p.MergePatch(claim, `{"spec":{"value":"held"}}`)
		return p.shows("held", claim)
	})
	p.expectPrompt("a Usage", 0, func() framework.Check {
		usages.Add(usagetest.Kind, "usage", "spec: {reason: test, of: %s}", usagetest.Ref(used))
		return p.HasField(used, "true", "metadata", "labels", "crossplane.io/in-use")
	})
	p.expectPrompt("three placements", 0, func() framework.Check {
		for i := range 3 {
			p.deploy(fmt.Sprint("placed-", i), 1)
		}
		return func() (bool, string) { return len(p.list("replica")) == 3, "a replica is missing" }
	})
	p.expectPrompt("an expired grace period", framework.GracePeriod, func() framework.Check {
		p.MergePatch(revoked, `{"spec":{"grantUntil":""}}`)
		return p.Gone(grant)
	})
	p.expectPrompt("a renewal", framework.SDKTTL, func() framework.Check {
		since := time.Now()
		return func() (bool, string) { return p.calledBefore(since) == 0, "the XR has had no call" }
	})

	hang := p.hangWrites(func(r faults.Request) bool { return r.Name == stuck.GetName() })
	setReading(p.Env, p.Object(framework.GadgetKind, "stuck"), "hangs")
	p.await(func() (bool, string) { return hang.Hits() > 0, "the bulk reconcile has not written" })
	p.expectPrompt("an edit beside a bulk reconcile that hangs", 0, func() framework.Check { return changes[anEdit]("beside") })
}
