// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package engine_test

import (
	"context"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// options returns the options of a controller that calls require in each reconcile.
func options(kind schema.GroupVersionKind, require func(ctx context.Context, c *engine.Controller, xr types.NamespacedName)) engine.ControllerOptions {
	return engine.ControllerOptions{
		Kind:                    kind,
		Hash:                    xr.ChangeHash,
		MaxConcurrentReconciles: 4,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](time.Millisecond, time.Second),
		Reconciler: func(c *engine.Controller) reconcile.Reconciler {
			return reconcile.Func(func(ctx context.Context, r reconcile.Request) (reconcile.Result, error) {
				require(ctx, c, r.NamespacedName)
				return reconcile.Result{}, nil
			})
		},
	}
}

func TestStopWhileReconcileWaitsForSync(t *testing.T) {
	f := newFault(hang, "/configmaps")
	fx := newFixture(t, withTransport(f.wrap))
	waiting := make(chan struct{}, 1)
	c, err := fx.engine.Start(engine.CompositeID("xrs"), options(leases, func(ctx context.Context, c *engine.Controller, xr types.NamespacedName) {
		if xr != someXR {
			return // an existing Lease
		}
		waiting <- struct{}{}
		_, _ = c.Begin(xr).Require(ctx, requires(named(configMaps, "default", "a")))
	}))
	must(t, err)
	c.Enqueue(someXR)
	<-waiting

	fx.engine.Stop(engine.CompositeID("xrs"))
	if got := fx.engine.Watches(); len(got) != 0 {
		t.Errorf("got watches %v, want none", got)
	}
}

func TestUnstartedControllerStartsNoWatch(t *testing.T) {
	fx := newFixture(t, admin)
	o := options(leases, func(context.Context, *engine.Controller, types.NamespacedName) {})
	reconciler := o.Reconciler
	o.Reconciler = func(c *engine.Controller) reconcile.Reconciler {
		if _, err := c.Begin(someXR).Require(t.Context(), requires(named(configMaps, "default", "a"))); err == nil {
			t.Error("Require succeeded before the controller started")
		}
		return reconciler(c)
	}
	_, err := fx.engine.Start(engine.CompositeID("xrs"), o)
	must(t, err)
	for _, info := range fx.engine.Watches() {
		if info.GVK != leases {
			t.Errorf("unexpected watch of %s", info.GVK)
		}
	}
}

// Controllers with the same ID must never overlap or leak.
func TestConcurrentStartAndStopLeaveAtMostOneController(t *testing.T) {
	fx := newFixture(t, admin)
	var running sync.Map // controller name to the controller that is reconciling
	o := func(kind schema.GroupVersionKind) engine.ControllerOptions {
		return options(kind, func(_ context.Context, c *engine.Controller, xr types.NamespacedName) {
			if other, loaded := running.LoadOrStore("xrs", c); loaded && other != c {
				t.Error("two controllers with the same ID are running")
			}
			_, _ = c.Begin(xr).Object()
			running.CompareAndDelete("xrs", c)
		})
	}
	for range 20 {
		var racing sync.WaitGroup
		for _, race := range []func(){
			func() { _, _ = fx.engine.Start(engine.CompositeID("xrs"), o(leases)) },
			func() { _, _ = fx.engine.Start(engine.CompositeID("xrs"), o(configMaps)) },
			func() { fx.engine.Stop(engine.CompositeID("xrs")) },
			func() { fx.engine.Remove(engine.CompositeID("xrs")) },
			func() {
				if c, ok := fx.engine.Controller(engine.CompositeID("xrs")); ok {
					_, _ = c.Begin(someXR).Require(t.Context(), requires(named(secrets, "default", "a")))
				}
			},
			fx.engine.Sweep,
		} {
			racing.Go(race)
		}
		racing.Wait()
		if n := len(fx.engine.Controllers(engine.RoleComposite)); n > 1 {
			t.Fatalf("%d controllers with the same ID are running", n)
		}
	}
	fx.engine.Stop(engine.CompositeID("xrs"))
	if got := fx.engine.Watches(); len(got) != 0 {
		t.Errorf("got watches %v, want none", got)
	}
}

// After any interleaving of starts, stops, sweeps, faults and references, every
// referenced kind has a watch in the correct state.
func TestEveryTrackedKindEndsWatchedOrReported(t *testing.T) {
	t.Parallel()
	seed := uint64(time.Now().UnixNano())
	if given, err := strconv.ParseUint(os.Getenv("SEED"), 10, 64); err == nil {
		seed = given
	}
	t.Logf("SEED=%d", seed)
	for round := range uint64(5) {
		t.Run(strconv.FormatUint(round, 10), func(t *testing.T) {
			t.Parallel()
			race(t, seed+round)
		})
	}
}

// racers is the number of goroutines, each of which performs actionsPerRacer random actions.
const racers, actionsPerRacer = 4, 60

func race(t *testing.T, seed uint64) {
	t.Helper()
	f := newFault(status(http.StatusServiceUnavailable), "/configmaps", "/secrets", "/leases", "/api/v1", "/apis/coordination.k8s.io/v1")
	f.disabled.Store(true)
	cfg, grant := newUser(t, "interleaved")
	cfg.Wrap(f.wrap)
	fx := newFixture(t, cfg)
	grant("", "configmaps", "list", "watch")
	grant("", "secrets", "list", "watch")
	grant("coordination.k8s.io", "leases", "list", "watch")
	want := map[schema.GroupVersionKind]watch.State{
		configMaps: watch.Active, secrets: watch.Active, leases: watch.Active,
		{Version: "v1", Kind: "Pod"}:                                 watch.Forbidden,
		{Group: "absent.example.org", Version: "v1", Kind: "Widget"}: watch.NotFound,
	}
	var kinds []schema.GroupVersionKind
	for kind := range want {
		kinds = append(kinds, kind)
	}

	r := &racer{fx: fx, fault: f, kinds: kinds}
	var racing sync.WaitGroup
	for i := range uint64(racers) {
		racing.Go(func() {
			random := rand.New(rand.NewPCG(seed, i))
			for range actionsPerRacer {
				r.act(random)
			}
		})
	}
	racing.Wait()
	f.disabled.Store(true)

	r.start("a", leases)
	r.start("b", configMaps)
	var diff string
	fx.eventually(func() bool {
		fx.engine.Sweep()
		expected, got := map[schema.GroupVersionKind]watch.State{}, map[schema.GroupVersionKind]watch.State{}
		for _, c := range fx.engine.Controllers(engine.RoleComposite) {
			for _, kind := range append(c.Tracker().GVKs(), c.Kind()) {
				expected[kind] = want[kind]
			}
		}
		for _, info := range fx.engine.Watches() {
			got[info.GVK] = info.State
		}
		diff = cmp.Diff(expected, got)
		return diff == ""
	}, func() string { return "watches of the kinds that are tracked (-want +got):\n" + diff })
}

// racer performs random actions that affect the set of watches.
type racer struct {
	fx    *fixture
	fault *fault
	kinds []schema.GroupVersionKind
}

func (r *racer) act(random *rand.Rand) {
	name := []string{"a", "b", "c"}[random.IntN(3)]
	kind := r.kinds[random.IntN(len(r.kinds))]
	xr := types.NamespacedName{Namespace: "default", Name: strconv.Itoa(random.IntN(5))}
	c, running := r.fx.engine.Controller(engine.CompositeID(name))
	switch action := random.IntN(12); {
	case action == 0:
		r.fx.engine.Stop(engine.CompositeID(name))
	case action == 1:
		r.fx.engine.Remove(engine.CompositeID(name))
	case action == 2 || !running:
		r.start(name, []schema.GroupVersionKind{leases, configMaps, secrets}[random.IntN(3)])
	case action == 3:
		r.fx.engine.Sweep()
	case action == 4:
		r.fx.engine.KindChanged(schema.GroupResource{Group: kind.Group, Resource: "widgets"})
	case action == 5:
		r.fx.engine.RBACChanged()
	case action == 6:
		r.fault.disabled.Store(random.IntN(2) == 0)
	case action == 7:
		c.Begin(xr).Track(nil, nil)
	case action < 10:
		c.Enqueue(xr)
	default:
		ctx, cancel := context.WithTimeout(r.fx.t.Context(), time.Duration(random.IntN(50))*time.Millisecond)
		defer cancel()
		_, _ = c.Begin(xr).Require(ctx, requires(named(kind, "default", "a")))
	}
}

// start starts a controller whose XRs each depend on a kind.
func (r *racer) start(name string, kind schema.GroupVersionKind) {
	_, _ = r.fx.engine.Start(engine.CompositeID(name), options(kind, func(ctx context.Context, c *engine.Controller, xr types.NamespacedName) {
		i, _ := strconv.Atoi(xr.Name)
		_, _ = c.Begin(xr).Depend(ctx, dependency.Reference{GVK: r.kinds[i%len(r.kinds)], Namespace: "default", Name: "a"})
		c.Begin(xr).Fail()
	}))
}
