// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// A blocker makes calls hang.
type blocker struct {
	// matches selects the calls. It may be nil.
	matches  atomic.Pointer[func(*fnv1.RunFunctionRequest) bool]
	hanging  atomic.Int64
	released chan struct{}
	release  func()
}

func newBlocker() *blocker {
	b := &blocker{released: make(chan struct{})}
	b.release = sync.OnceFunc(func() { close(b.released) })
	return b
}

func (b *blocker) wrap(next functions.Handler) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if matches := b.matches.Load(); matches != nil && (*matches)(req) {
			b.hanging.Add(1)
			<-b.released
		}
		return next(req)
	}
}

// hangWithTurn creates a deployment whose function hangs from its turn on. A cluster must have room.
func (b *blocker) hangWithTurn(p *platform) *unstructured.Unstructured {
	function := &pkgv1.Function{Name: p.FunctionName("platform")}
	p.MergePatch(function, `{"metadata":{"annotations":{%q:%q}}}`, pkgv1.AnnotationFunctionCache, pkgv1.FunctionCacheOff)
	hung := p.deploy("hung", 0)
	p.WaitReady(hung)
	p.WaitAtRest()
	var runs atomic.Int64
	b.matches.Store(new(func(req *fnv1.RunFunctionRequest) bool {
		return nameOf(req) == "hung" && runs.Add(1) > 1 // The first run yields.
	}))
	p.MergePatch(hung, `{"spec":{"replicas":"1"}}`)
	p.Eventually("a call to hang", func() (bool, string) { return b.hanging.Load() == 1, "none" })
	return hung
}

func TestHungXRHoldsTheTurnForOneReconcile(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		b := newBlocker()
		defer b.release()
		p := newPlatform(t, framework.AppKind, b.wrap)
		p.addCluster("a", 10)
		placed := p.deploy("placed", 1)
		resized := p.deploy("resized", 0)
		p.WaitUID(p.Object(framework.GadgetKind, "placed-0"))
		b.hangWithTurn(p)

		conditions := p.Field(resized, "status", "conditions")
		p.MergePatch(resized, `{"spec":{"replicas":"1"}}`)
		deleted := p.deploy("deleted", 1)
		replica := p.Object(partKind, "resized-0")
		p.Consistently("the allocation to wait", 3*time.Second, p.Gone(replica))

		t.Log("XRs that do not allocate go on")
		p.markReady("placed-0")
		p.WaitReady(placed, p.deploy("empty", 0))
		p.Delete(deleted)
		p.Consistently("the allocation to wait", time.Second, p.Gone(replica))
		p.Consistently("the conditions of the waiting XR to stay", time.Second, p.HasField(resized, conditions, "status", "conditions"))

		t.Log("The call times out, and its retry hangs without the turn")
		p.Eventually("the retry", func() (bool, string) { return b.hanging.Load() == 2, "one call" })
		p.deploy("later", 1)
		p.WaitUID(replica)
		p.WaitUID(p.Object(partKind, "later-0"))
		if calls := b.hanging.Load(); calls != 2 {
			t.Errorf("the allocations ended after %d hung calls had begun, want 2", calls)
		}
		b.release()
		p.WaitUID(p.Object(partKind, "hung-0"))
	})
}

func TestChildDeletesNothingWhileItsParentWaitsForTheTurn(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		b := newBlocker()
		defer b.release()
		omitOnUnknownCluster := func(next functions.Handler) functions.Handler {
			return b.wrap(func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
				if text(respond.Observed(req), "spec", "cluster") == "unknown" {
					return respond.To(req), nil
				}
				return next(req)
			})
		}
		p := newPlatform(t, framework.AppKind, omitOnUnknownCluster)
		p.addCluster("a", 10)
		parent := p.deploy("parent", 1)
		gadget := p.Object(framework.GadgetKind, "parent-0")
		uid := p.WaitUID(gadget)
		b.hangWithTurn(p)

		child := p.Object(partKind, "parent-0")
		p.MergePatch(child, `{"spec":{"cluster":"unknown"}}`)
		p.Consistently("the Gadget to stay", 2*framework.GracePeriod, p.Intact(gadget, uid))
		if p.Field(child, "spec", "cluster") != "unknown" {
			t.Fatal("the parent did not wait for the turn")
		}
		b.release()
		p.markReady("parent-0")
		p.WaitReady(parent)
		p.Eventually("the parent to restore the child", p.HasField(child, "a", "spec", "cluster"))
		p.Consistently("the Gadget to stay", 2*framework.GracePeriod, p.Intact(gadget, uid))
	})
}

func TestXRThatComposesOtherObjectsOfASelectedKindTakesNoTurn(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		b := newBlocker()
		defer b.release()
		p := newPlatform(t, framework.AppKind, b.wrap)
		p.addCluster("a", 10)
		copier := p.Compose(framework.AppKind, "copier", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			rsp := respond.To(req)
			respond.Require(rsp, "sources", respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Labels: p.labels("source")})
			sources, _ := respond.Required(req, "sources")
			copied := object{"apiVersion": "v1", "kind": "ConfigMap", "metadata": object{"name": "copy"}, "data": object{"value": framework.Value(sources)}}
			respond.Desire(rsp, "copy", copied, fnv1.Ready_READY_TRUE)
			return rsp, nil
		})
		p.WaitReady(p.CreateXR(framework.AppKind, "copier", framework.ComposedBy(copier)))
		b.hangWithTurn(p)

		p.Create(p.ConfigMap("source", p.labels("source"), map[string]string{"value": "blue"}))
		p.Eventually("the copy", p.HasField(p.ConfigMap("copy", nil, nil), "blue", "data", "value"))
		p.Consistently("the turn to stay with the hung XR", time.Second, func() (bool, string) { return b.hanging.Load() == 1, "a retry" })
	})
}

func TestFanOutThatChangesNothingIsParallelAndMakesNoRequest(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		const fleetSize = 4
		b := newBlocker()
		defer b.release()
		p := newPlatform(t, framework.AppKind, b.wrap)
		cluster := p.addCluster("a", fleetSize-1)
		for i := range fleetSize {
			p.deploy(fmt.Sprint("app-", i), 1)
		}
		p.WaitAtRest()
		p.Cluster.Operator.RestartAfter(func() {}) // The new operator has no record of its applies.
		p.Reconcile(cluster)
		p.WaitAtRest()

		requests := p.RequestsDuring(func() {
			b.matches.Store(new(func(req *fnv1.RunFunctionRequest) bool { return nameOf(req) != "a" }))
			p.MergePatch(cluster, `{"metadata":{"labels":{"zone":"east"}}}`)
			p.Eventually("all pipelines to run at once", func() (bool, string) { return b.hanging.Load() >= fleetSize, "fewer" })
			b.release()
		})
		if len(requests) > 0 || b.hanging.Load() != fleetSize {
			t.Errorf("got %d calls and the requests %v, want %d and none", b.hanging.Load(), requests, fleetSize)
		}
	})
}

func TestPlacementsAreExactWhileTheWatchOfReplicasIsFrozen(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		p := newPlatform(t, framework.AppKind, nil)
		p.WaitReady(p.addCluster("a", 3), p.deploy("empty", 0))
		p.Settle()
		proxy := p.Cluster.Operator.Proxy
		proxy.Freeze(scenario.WatchesOf(partKind))
		defer proxy.Cut(faults.Abruptly, scenario.WatchesOf(partKind))
		for i := range 6 {
			p.WaitCondition(p.deploy(fmt.Sprint("app-", i), 1), "Synced", "True", "ReconcileSuccess")
		}
		if placed := len(p.list("replica")); placed != 3 {
			t.Errorf("got %d replicas, want 3", placed)
		}
	})
}

// A lean scheduler takes no turn to keep a placement that it observes.
func TestReplicaDeletedDuringARunDoesNotRegainItsPlace(t *testing.T) {
	for name, tc := range map[string]struct{ updated, frozen bool }{
		"AfterRestart":       {},
		"Updated":            {updated: true},
		"UpdatedWhileFrozen": {updated: true, frozen: true},
	} {
		t.Run(name, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				b := newBlocker()
				defer b.release()
				p := newPlatform(t, framework.TeamKind, func(next functions.Handler) functions.Handler { return b.wrap(withHeartbeat(next)) })
				p.lean = true
				violations := p.watchReplicas()
				p.WaitReady(p.addCluster("a", 1))
				first := p.deploy("first", 1)
				p.markReady("first-0")
				p.WaitReady(first)
				replica := p.Object(partKind, "first-0")
				p.WaitAtRest()

				b.matches.Store(new(func(req *fnv1.RunFunctionRequest) bool { return nameOf(req) == "first" }))
				if tc.updated {
					p.MergePatch(first, `{"spec":{"heartbeat":"1"}}`)
				} else {
					p.Cluster.Operator.RestartAfter(func() {})
				}
				p.Eventually("a call to hang", func() (bool, string) { return b.hanging.Load() == 1, "none" })
				if tc.frozen {
					proxy := p.Cluster.Operator.Proxy
					proxy.Freeze(scenario.WatchesOf(partKind))
					defer proxy.Cut(faults.Abruptly, scenario.WatchesOf(partKind))
					p.MergePatch(replica, `{"metadata":{"finalizers":null}}`)
				}
				p.Must(p.DeleteConfirmed(replica))
				p.Eventually("the deletion", p.Gone(replica))
				// A stored replica takes the place, because a frozen cache would keep another XR waiting.
				p.Create(p.part("replica", "second-0", object{"cluster": "a", "readCapacity": "1"}))
				p.Consistently("the place to stay taken", time.Second, p.Gone(replica))

				b.release()
				p.WaitCondition(first, "Ready", "False", "Waiting")
				for _, violation := range violations() {
					t.Error(violation)
				}
			})
		})
	}
}

// withHeartbeat copies the XR's spec.heartbeat to its desired resources.
func withHeartbeat(next functions.Handler) functions.Handler {
	return func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		rsp, err := next(req)
		heartbeat := text(respond.Observed(req), "spec", "heartbeat")
		for _, desired := range rsp.GetDesired().GetResources() {
			if spec := desired.GetResource().GetFields()["spec"].GetStructValue(); spec != nil && heartbeat != "" {
				spec.Fields["heartbeat"] = structpb.NewStringValue(heartbeat)
			}
		}
		return rsp, err
	}
}

// The test stands in for an API server that stores a write after it has reported a timeout.
func TestTurnOutlastsAWriteOfUnknownOutcome(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		p := newPlatform(t, framework.AppKind, nil)
		p.WaitReady(p.addCluster("a", 1))
		isFirstReplica := func(r faults.Request) bool { return faults.Persists(r) && strings.HasSuffix(r.Path, "/first-0") }
		timeouts := p.Cluster.Operator.Proxy.Inject(faults.Fault{On: isFirstReplica, Status: http.StatusGatewayTimeout})
		defer timeouts.Heal()
		p.deploy("first", 1)
		p.Eventually("the timeout", func() (bool, string) { return timeouts.Hits() > 0, "none" })
		second := p.deploy("second", 1)
		p.Consistently("the next allocation to wait", time.Second, p.Gone(p.Object(partKind, "second-0")))
		p.Create(p.part("replica", "late", object{"cluster": "a"}))
		p.WaitCondition(second, "Synced", "True", "ReconcileSuccess")
		if placed := len(p.list("replica")); placed != 1 {
			t.Errorf("got %d replicas, want 1", placed)
		}
	})
}

// A write of the previous operator may still be on its way to etcd.
func TestFirstAllocationAfterARestartWaits(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		p := newPlatform(t, framework.AppKind, nil)
		p.WaitReady(p.addCluster("a", 1), p.deploy("empty", 0))
		var stopped time.Time
		p.Cluster.Operator.RestartAfter(func() {
			stopped = time.Now()
			p.deploy("app", 1)
		})
		p.WaitUID(p.Object(partKind, "app-0"))
		if waited := time.Since(stopped); waited < 5*time.Second {
			t.Errorf("the new operator allocated %s after the old one had stopped, want at least 5s", waited)
		}
	})
}

func TestClusterScopedXRsShareATurnAcrossNamespaces(t *testing.T) {
	framework.ExclusiveScenario(t, func(t *testing.T) {
		p := &platform{Env: framework.Parallel(t)}
		east, west := p.Namespace, p.Namespace+"-west"
		p.Create(&corev1.Namespace{Name: west})
		// Each namespace has one place. An XR takes it in each namespace of spec.pools, if it is free.
		composition := p.Compose(framework.ClusterAppKind, "pools", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			<-time.After(200 * time.Millisecond) // makes the runs overlap
			rsp := respond.To(req)
			for pool := range strings.FieldsSeq(text(respond.Observed(req), "spec", "pools")) {
				respond.Require(rsp, pool, respond.Selector{APIVersion: "v1", Kind: "ConfigMap", Namespace: pool, Labels: p.labels("place")})
				taken, isServed := respond.Required(req, pool)
				_, isPlaced := respond.ObservedComposed(req, pool)
				if isPlaced || isServed && len(taken) == 0 {
					place := p.Object(corev1.SchemeGroupVersion.WithKind("ConfigMap"), nameOf(req))
					place.SetNamespace(pool)
					place.SetLabels(p.labels("place"))
					respond.Desire(rsp, pool, place.Object, fnv1.Ready_READY_TRUE)
				}
			}
			return rsp, nil
		})
		function := &pkgv1.Function{Name: p.FunctionName("pools")}
		p.MergePatch(function, `{"metadata":{"annotations":{%q:%q}}}`, pkgv1.AnnotationFunctionCache, pkgv1.FunctionCacheOff)
		one := p.CreateXR(framework.ClusterAppKind, east+"-one", framework.ComposedBy(composition))
		both := p.CreateXR(framework.ClusterAppKind, east+"-both", framework.ComposedBy(composition))
		p.WaitReady(one, both)
		p.Cluster.Operator.RestartAfter(func() { // The first turns of a new operator start together.
			p.MergePatch(one, `{"spec":{"pools":%q}}`, east)
			p.MergePatch(both, `{"spec":{"pools":%q}}`, east+" "+west)
		})
		place := p.ConfigMap(both.GetName(), nil, nil)
		place.SetNamespace(west)
		p.WaitUID(place)
		p.Settle()

		places := &corev1.ConfigMapList{}
		p.Must(p.Client.List(t.Context(), places, client.InNamespace(east), client.MatchingLabels(p.labels("place"))))
		if len(places.Items) != 1 {
			t.Errorf("%d XRs have taken the place in the first namespace, want 1", len(places.Items))
		}
	})
}
