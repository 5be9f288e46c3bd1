// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/test/framework/watchserver"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

// reconcileStats counts reconciles per XR.
type reconcileStats struct {
	mu            sync.Mutex
	running       map[types.NamespacedName]int // guarded by mu
	count         map[types.NamespacedName]int // guarded by mu
	maxConcurrent int                          // for any one XR; guarded by mu
}

func newReconcileStats() *reconcileStats {
	return &reconcileStats{running: map[types.NamespacedName]int{}, count: map[types.NamespacedName]int{}}
}

func (r *reconcileStats) begin(name types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running[name]++
	r.count[name]++
	r.maxConcurrent = max(r.maxConcurrent, r.running[name])
}

func (r *reconcileStats) end(name types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running[name]--
}

// countingReconciler counts reconciles, and requeues every XR like the operator's resync.
type countingReconciler struct {
	reconcile.Reconciler

	stats *reconcileStats
}

func (c countingReconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	c.stats.begin(req.NamespacedName)
	defer c.stats.end(req.NamespacedName)
	result, err := c.Reconciler.Reconcile(ctx, req)
	if result.RequeueAfter == 0 {
		result = reconcile.Result{RequeueAfter: time.Minute, Priority: ptr.To(engine.PriorityLow)}
	}
	return result, err
}

// slowReconciler simulates function latency, and a short response TTL for one XR.
type slowReconciler struct{ reconcile.Reconciler }

const expiring = "unrelated-0"

func (r slowReconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	<-time.After(20 * time.Millisecond)
	result, err := r.Reconciler.Reconcile(ctx, req)
	if req.Name == expiring {
		result = reconcile.Result{RequeueAfter: 100 * time.Millisecond, Priority: ptr.To(engine.PriorityLow)}
	}
	return result, err
}

// storm has one hot object that many XRs require, and unrelated objects with one dependent each.
type storm struct {
	*fixture

	stats *reconcileStats
}

const (
	hot       = "hot"
	unrelated = 20
)

func newStorm(t *testing.T, dependents int) *storm {
	t.Helper()
	server, err := watchserver.Start(t.Context())
	must(t, err)
	s := &storm{
		fixture: &fixture{Runner: soak.Runner{Script: soak.NewScript(0, server)}, t: t, server: server},
		stats:   newReconcileStats(),
	}
	s.faults = newFaults(s.Script, server)
	s.put("Thing", hot, "0")
	for i := range unrelated {
		s.put("Widget", strconv.Itoa(i), "0")
		s.require("Widget", strconv.Itoa(i), "unrelated-"+strconv.Itoa(i))
	}
	for i := range dependents {
		s.require("Thing", hot, "dependent-"+strconv.Itoa(i))
	}
	s.operator, err = startOperator(server, nil, logr.Discard(), func(c *engine.Controller) reconcile.Reconciler { return countingReconciler{s.reconciler(c), s.stats} })
	must(t, err)
	t.Cleanup(func() {
		must(t, s.operator.stop())
		must(t, server.Close())
	})
	s.await("all XRs to match the model", func() bool { return len(s.mismatches()) == 0 })
	return s
}

func (s *storm) put(kind, name, value string) {
	s.t.Helper()
	must(s.t, change(s.server, kind, name, value))
}

func change(server *watchserver.Server, kind, name, value string) error {
	_, _, err := server.Put(soak.NewObject(kind, "north", name, nil, value, ""))
	return err
}

// require creates an XR that requires one object and writes nothing.
func (s *storm) require(kind, name, xr string) {
	s.t.Helper()
	obj := soak.NewObject(soak.SilentKind, "north", xr, nil, "", "")
	obj.Object["spec"] = map[string]any{"plan": fmt.Sprintf(`{"requires":[{"kind":%q,"namespace":"north","name":%q}]}`, kind, name)}
	_, _, err := s.server.Put(obj)
	must(s.t, err)
}

func (s *storm) await(what string, ok func() bool) time.Duration {
	s.t.Helper()
	const interval = time.Millisecond / 2
	began := time.Now()
	for !ok() {
		if time.Since(began) > waitTimeout {
			s.t.Fatalf("timed out waiting for %s", what)
		}
		<-time.After(interval)
	}
	return time.Since(began)
}

// churnResult is the number and total duration of updates to the hot object.
type churnResult struct {
	changes int
	elapsed time.Duration
	err     error
}

// churn updates the hot object up to 1,000 times per second until ctx is canceled, then sends the
// result.
func (s *storm) churn(ctx context.Context) <-chan churnResult {
	done := make(chan churnResult, 1)
	go func() {
		ticker := time.NewTicker(time.Millisecond)
		defer ticker.Stop()
		var g churnResult
		for began := time.Now(); ctx.Err() == nil && g.err == nil; g.elapsed = time.Since(began) {
			<-ticker.C
			// Catch up on dropped ticks.
			for due := int(time.Since(began) / time.Millisecond); g.changes < due && g.err == nil; g.changes++ {
				g.err = change(s.server, "Thing", hot, strconv.Itoa(g.changes+1))
			}
		}
		done <- g
	}()
	return done
}

// latencies updates unrelated objects in turn until the churn ends, and returns the sorted
// reconcile latencies.
func (s *storm) latencies(done <-chan churnResult) ([]time.Duration, churnResult) {
	s.t.Helper()
	var took []time.Duration
	for i := 0; ; i++ {
		select {
		case g := <-done:
			must(s.t, g.err)
			slices.Sort(took)
			return took, g
		default:
		}
		name := strconv.Itoa(i % unrelated)
		xr := s.server.Object(soak.GVK(soak.SilentKind), types.NamespacedName{Namespace: "north", Name: "unrelated-" + name})
		before := s.digestOf(xr)
		s.put("Widget", name, strconv.Itoa(i+1))
		took = append(took, s.await("an unrelated XR to be reconciled", func() bool { return s.digestOf(xr) != before }))
	}
}

// An object with 1,000 dependents changes 1,000 times per second. Events must be coalesced, no XR
// may be reconciled concurrently, and each must see the last change. Unrelated XRs should not wait
// for the whole fan-out.
func TestEventStormIsCoalesced(t *testing.T) {
	const dependents, duration = 1000, 3 * time.Second
	s := newStorm(t, dependents)
	before, _ := s.stats.sum()
	ctx, cancel := context.WithTimeout(t.Context(), duration)
	defer cancel()
	latencies, result := s.latencies(s.churn(ctx))
	settled := s.await("all XRs to match the model", func() bool { return len(s.mismatches()) == 0 })
	all, maxConcurrent := s.stats.sum()
	runs := all - before

	// Exclude the maximum from p99, even with few samples.
	p50, p99 := latencies[len(latencies)/2], latencies[min(len(latencies)*99/100, max(0, len(latencies)-2))]
	round := (result.elapsed + settled) * dependents / time.Duration(runs)
	t.Logf("%d changes in %s, %d reconciles, converged %s later, %s per fan-out; %d unrelated changes: p50 %s, p99 %s",
		result.changes, result.elapsed.Round(time.Millisecond), runs, settled.Round(time.Millisecond), round.Round(time.Millisecond),
		len(latencies), p50.Round(time.Microsecond), p99.Round(time.Microsecond))
	if maxConcurrent != 1 {
		t.Errorf("got %d concurrent reconciles of one XR, want 1", maxConcurrent)
	}
	if most := result.changes * dependents / 2; runs-len(latencies) > most {
		t.Errorf("%d reconciles for %d changes and %d XRs: too few events were coalesced", runs, result.changes, dependents)
	}
	if p50 > round/4 || p99 > 4*round {
		t.Errorf("latency of unrelated XRs is too high: p50 %s, p99 %s, with %s per fan-out", p50, p99, round)
	}
}

// The operator starts while events arrive faster than it can reconcile. Initial reconciles and
// timed requeues must still complete.
func TestEventStormDoesNotStarveOtherXRs(t *testing.T) {
	const dependents = 300
	s := newStorm(t, dependents)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := s.churn(ctx)
	must(t, s.operator.stop())
	s.stats = newReconcileStats()
	var err error
	s.operator, err = startOperator(s.server, nil, logr.Discard(), func(c *engine.Controller) reconcile.Reconciler {
		return countingReconciler{slowReconciler{s.reconciler(c)}, s.stats}
	})
	must(t, err)
	all := s.await("all XRs to be reconciled", func() bool { return s.stats.xrs() == dependents+unrelated })
	before := s.stats.of(expiring)
	again := s.await("the XR with a short TTL to be requeued", func() bool { return s.stats.of(expiring) > before })
	cancel()
	result := <-done
	must(t, result.err)
	t.Logf("all XRs reconciled after %s, TTL requeue %s later, during %d changes in %s",
		all.Round(time.Millisecond), again.Round(time.Millisecond), result.changes, result.elapsed.Round(time.Millisecond))
}

// xrs returns the number of XRs reconciled at least once.
func (r *reconcileStats) xrs() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.count)
}

// of returns the number of reconciles of an XR.
func (r *reconcileStats) of(name string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.count[types.NamespacedName{Namespace: "north", Name: name}]
}

// sum returns the total number of reconciles and the highest concurrency for any one XR.
func (r *reconcileStats) sum() (all, maxConcurrent int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n := range maps.Values(r.count) {
		all += n
	}
	return all, r.maxConcurrent
}
