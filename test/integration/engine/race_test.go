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

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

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
	f := enginetest.NewFault(enginetest.Status(http.StatusServiceUnavailable), "/configmaps", "/secrets", "/leases", "/api/v1", "/apis/coordination.k8s.io/v1")
	f.Disabled.Store(true)
	cfg, grant := newUser(t, "interleaved")
	cfg.Wrap(f.Wrap)
	fx := enginetest.New(t, cfg)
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
	f.Disabled.Store(true)

	r.start("a", leases)
	r.start("b", configMaps)
	var diff string
	fx.Eventually(func() bool {
		fx.Engine.Sweep()
		expected, got := map[schema.GroupVersionKind]watch.State{}, map[schema.GroupVersionKind]watch.State{}
		for _, c := range fx.Engine.Controllers(engine.RoleComposite) {
			for _, kind := range append(c.Tracker().GVKs(), c.Kind()) {
				expected[kind] = want[kind]
			}
		}
		for _, info := range fx.Engine.Watches() {
			got[info.GVK] = info.State
		}
		diff = cmp.Diff(expected, got)
		return diff == ""
	}, func() string { return "watches of the kinds that are tracked (-want +got):\n" + diff })
}

// racer performs random actions that affect the set of watches.
type racer struct {
	fx    *enginetest.Fixture
	fault *enginetest.Fault
	kinds []schema.GroupVersionKind
}

func (r *racer) act(random *rand.Rand) {
	name := []string{"a", "b", "c"}[random.IntN(3)]
	kind := r.kinds[random.IntN(len(r.kinds))]
	xr := types.NamespacedName{Namespace: "default", Name: strconv.Itoa(random.IntN(5))}
	c, running := r.fx.Engine.Controller(engine.CompositeID(name))
	switch action := random.IntN(12); {
	case action == 0:
		r.fx.Engine.Stop(engine.CompositeID(name))
	case action == 1:
		r.fx.Engine.Remove(engine.CompositeID(name))
	case action == 2 || !running:
		r.start(name, []schema.GroupVersionKind{leases, configMaps, secrets}[random.IntN(3)])
	case action == 3:
		r.fx.Engine.Sweep()
	case action == 4:
		r.fx.Engine.KindChanged(schema.GroupResource{Group: kind.Group, Resource: "widgets"})
	case action == 5:
		r.fx.Engine.RBACChanged()
	case action == 6:
		r.fault.Disabled.Store(random.IntN(2) == 0)
	case action == 7:
		c.Begin(xr).Track(nil, nil)
	case action < 10:
		c.Enqueue(xr)
	default:
		ctx, cancel := context.WithTimeout(r.fx.T.Context(), time.Duration(random.IntN(50))*time.Millisecond)
		defer cancel()
		_, _ = c.Begin(xr).Require(ctx, requires(named(kind, "default", "a")))
	}
}

// start starts a controller whose XRs each depend on a kind.
func (r *racer) start(name string, kind schema.GroupVersionKind) {
	_, _ = r.fx.Engine.Start(engine.CompositeID(name), enginetest.Options(kind, func(ctx context.Context, c *engine.Controller, xr types.NamespacedName) {
		i, _ := strconv.Atoi(xr.Name)
		_, _ = c.Begin(xr).Depend(ctx, dependency.Reference{GVK: r.kinds[i%len(r.kinds)], Namespace: "default", Name: "a"})
		c.Begin(xr).Fail()
	}))
}
