// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const steps = 12

var allFaults = slices.Concat(framework.Delays, framework.Failures)

// watchPool replays every stored version of the objects with the labels. An object takes its units
// of the place in its field, if that is set. The result lists each allocation that has exceeded its limit.
func watchPool(env *framework.Env, kind schema.GroupVersionKind, labels map[string]string, limit func(object) int, field ...string) (violations func() []string) {
	changes := env.WatchChanges(kind, client.InNamespace(""), client.MatchingLabels(labels))
	env.T.Cleanup(changes.Stop)
	var found []string
	var replaying sync.WaitGroup
	replaying.Go(func() {
		places := map[string]string{}
		units := map[string]int{}
		used := map[string]int{}
		for event := range changes.ResultChan() {
			obj, ok := event.Object.(*unstructured.Unstructured)
			if !ok {
				continue // The watch is being stopped.
			}
			before := places[obj.GetName()]
			place := text(obj.Object, field...)
			if event.Type == watch.Deleted {
				place = ""
			}
			places[obj.GetName()] = place
			unitsBefore := units[obj.GetName()]
			units[obj.GetName()] = unitsOf(obj.Object)
			used[before] -= unitsBefore
			used[place] += unitsOf(obj.Object)
			takesMore := place != before || unitsOf(obj.Object) > unitsBefore
			if place != "" && takesMore && used[place] > limit(obj.Object) {
				found = append(found, fmt.Sprintf("with %s, %d of %d are used in %s", obj.GetName(), used[place], limit(obj.Object), place))
			}
		}
	})
	return func() []string {
		changes.Stop()
		replaying.Wait()
		return found
	}
}

func (p *platform) watchReplicas() (violations func() []string) {
	limit := func(replica object) int { return number(replica, "spec", "readCapacity") }
	return watchPool(p.Env, partKind, p.labels("replica"), limit, "spec", "cluster")
}

// disturbed runs the steps with random faults, and without waiting for their results.
func disturbed(env *framework.Env, random *rand.Rand, step func(i int)) {
	for i := range steps {
		end := env.Disturb(random, allFaults...)
		step(i)
		<-time.After(time.Duration(random.IntN(8000)) * time.Millisecond)
		end()
	}
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// playScheduler returns the placements that have exceeded the capacity that their run read.
func playScheduler(p *platform, random *rand.Rand) []string {
	violations := p.watchReplicas()
	var deployments []*unstructured.Unstructured
	arrive := func(count int) {
		for range count {
			deployments = append(deployments, p.deploy(fmt.Sprint("app-", len(deployments)), 1+random.IntN(2)))
		}
	}
	arrive(5)
	p.Settle()
	clusters := []*unstructured.Unstructured{p.addCluster("a", 2), p.addCluster("b", 1), p.addCluster("c", 0)}
	disturbed(p.Env, random, func(int) {
		if p.lean {
			for range 3 {
				p.MergePatch(pick(random, deployments), `{"spec":{"size":"%d"}}`, 1+random.IntN(3))
			}
		}
		switch random.IntN(6) {
		case 0:
			arrive(3)
		case 1:
			p.MergePatch(pick(random, deployments), `{"spec":{"replicas":"%d"}}`, random.IntN(4))
		case 2:
			p.MergePatch(pick(random, clusters), `{"spec":{"capacity":"0"}}`)
		case 3:
			if replicas := p.list("replica"); len(replicas) > 0 {
				p.Must(client.IgnoreNotFound(p.DeleteConfirmed(&unstructured.Unstructured{Object: pick(random, replicas)})))
			}
		default:
			p.MergePatch(pick(random, clusters), `{"spec":{"capacity":"%d"}}`, 1+random.IntN(6))
		}
	})
	p.WaitAtRest()
	p.Eventually("no deployment to wait for which there is room", func() (bool, string) {
		problem := p.findUnserved(deployments)
		return problem == "", problem
	})
	return violations()
}

// findUnserved describes a replica that the scheduler has yet to create, move, resize or delete, if any.
func (p *platform) findUnserved(deployments []*unstructured.Unstructured) string {
	missing := map[string]int{} // the sizes of the replicas, by name
	for _, deployment := range deployments {
		for i := range number(deployment.Object, "spec", "replicas") {
			missing[fmt.Sprint(deployment.GetName(), "-", i)] = max(1, number(deployment.Object, "spec", "size"))
		}
	}
	replicas := p.list("replica")
	capacity, free := capacities(p.list("cluster"), replicas)
	for _, replica := range replicas {
		name := text(replica, "metadata", "name")
		cluster := text(replica, "spec", "cluster")
		growth := missing[name] - unitsOf(replica)
		canResize := growth < 0 || growth > 0 && growth <= free[cluster]
		if canResize || capacity[cluster] == 0 {
			return fmt.Sprintf("%s takes %d instead of %d in %s, with the free places %v", name, unitsOf(replica), missing[name], cluster, free)
		}
		delete(missing, name)
	}
	for name, size := range missing {
		if firstThatFits(free, size) != "" {
			return fmt.Sprintf("%s needs %d of the free places %v", name, size, free)
		}
	}
	return ""
}

func TestPlacementsFitTheCapacityThatTheyRead(t *testing.T) {
	label.Mark(t, label.Long)
	forEachKindAndSeed(t, func(t *testing.T, kind schema.GroupVersionKind, random *rand.Rand) {
		for _, violation := range playScheduler(newPlatform(t, kind, nil), random) {
			t.Error(violation)
		}
	})
}

func TestPlacementsFitWhileResponsesExpire(t *testing.T) {
	label.Mark(t, label.Long)
	if testing.Short() {
		t.Skip("a short run has only the seeds without timers")
	}
	framework.ExclusiveScenario(t, func(t *testing.T) {
		p := newPlatformIn(framework.New(t).AsShipped(), framework.TeamKind, nil)
		for _, violation := range playScheduler(p, rand.New(rand.NewPCG(framework.FirstSeed, 0))) {
			t.Error(violation)
		}
	})
}

func TestLeanPlacementsAndResizesFitTheCapacityThatTheyRead(t *testing.T) {
	label.Mark(t, label.Long)
	forEachKindAndSeed(t, func(t *testing.T, kind schema.GroupVersionKind, random *rand.Rand) {
		p := newPlatform(t, kind, nil)
		p.lean = true
		for _, violation := range playScheduler(p, random) {
			t.Error(violation)
		}
	})
}

// newAllocator serves a function that records one of four IP ranges of spec.network in an XR's status.
func newAllocator(t *testing.T, kind schema.GroupVersionKind) *framework.Env {
	t.Helper()
	env := framework.Parallel(t)
	env.ServeFunction("ranges", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp := respond.To(req)
		respond.Require(rsp, "peers", selectorOf(xrKindOf(kind), map[string]string{roleLabel: env.Namespace}))
		free := map[string]int{}
		for i := range rangesPerNetwork {
			free[fmt.Sprintf("10.%s.%d.0/24", text(respond.Observed(req), "spec", "network"), i)] = 1
		}
		own := text(respond.Observed(req), "status", "value")
		isInNetwork := free[own] > 0
		peers, _ := respond.Required(req, "peers")
		for _, peer := range peers {
			free[text(peer, "status", "value")]--
		}
		if !isInNetwork {
			own = firstWithRoom(free)
		}
		respond.Status(rsp, object{"value": own})
		return rsp, nil
	}).CountOnly()
	env.CreateComposition(xrKindOf(kind), framework.Step("ranges", nil))
	return env
}

const rangesPerNetwork = 4

// playAllocator returns the ranges that two XRs have stored at the same time.
func playAllocator(env *framework.Env, kind schema.GroupVersionKind, random *rand.Rand) []string {
	labels := map[string]string{roleLabel: env.Namespace}
	violations := watchPool(env, xrKindOf(kind), labels, func(object) int { return 1 }, "status", "value")
	var subnets []*unstructured.Unstructured
	disturbed(env, random, func(step int) {
		for range 3 {
			if step%3 != 0 {
				env.MergePatch(pick(random, subnets), `{"spec":{"network":"%d"}}`, random.IntN(3))
				continue
			}
			subnet := env.XRObject(kind, fmt.Sprint("subnet-", len(subnets)), object{"network": strconv.Itoa(step % 2)})
			subnet.SetLabels(labels)
			env.Create(subnet)
			subnets = append(subnets, subnet)
		}
	})
	env.WaitAtRest()
	env.Eventually("no XR to wait for which there is a range", func() (bool, string) {
		members := map[string]int{}
		served := map[string]int{}
		for _, subnet := range subnets {
			network := text(subnet.Object, "spec", "network")
			members[network]++
			if strings.HasPrefix(text(env.Get(subnet).Object, "status", "value"), "10."+network+".") {
				served[network]++
			}
		}
		isServed := func(members, served int) bool { return served >= min(members, rangesPerNetwork) }
		return maps.EqualFunc(members, served, isServed), fmt.Sprint(served, " of ", members)
	})
	return violations()
}

func TestRangesInStatusesNeverOverlap(t *testing.T) {
	label.Mark(t, label.Long)
	forEachKindAndSeed(t, func(t *testing.T, kind schema.GroupVersionKind, random *rand.Rand) {
		for _, violation := range playAllocator(newAllocator(t, kind), kind, random) {
			t.Error(violation)
		}
	})
}

// This is the control of the two properties.
func TestParallelXRsOverbook(t *testing.T) {
	label.Mark(t, label.Long)
	if testing.Short() {
		t.Skip("a short run omits the control")
	}
	optOut := func(env *framework.Env) {
		const patch = `{"metadata":{"annotations":{%q:%s}}}`
		xrd := framework.XRD(framework.AppKind.Kind, v1.ScopeNamespaced, framework.OpenSchema)
		env.MergePatch(xrd, patch, v1.AnnotationReconcileMode, strconv.Quote(v1.ReconcileModeParallel))
		env.T.Cleanup(func() {
			undo := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, patch, v1.AnnotationReconcileMode, "null"))
			env.Must(env.Client.Patch(framework.CleanupContext(env.T), xrd, undo))
		})
	}
	framework.ExclusiveScenario(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(framework.FirstSeed, 0))
		p := newPlatform(t, framework.AppKind, nil)
		optOut(p.Env)
		if len(playScheduler(p, random)) == 0 {
			t.Error("no cluster was overbooked")
		}
		if len(playAllocator(newAllocator(t, framework.AppKind), framework.AppKind, random)) == 0 {
			t.Error("no ranges overlapped")
		}
	})
}
