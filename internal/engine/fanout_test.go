// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine_test

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/priority"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

// readers has controllers whose XRs all require one ConfigMap.
type readers struct {
	*enginetest.Fixture

	setting *unstructured.Unstructured
	xrs     map[*engine.Controller][]types.NamespacedName

	mu sync.Mutex
	// priorities counts the reconciles of XR controllers. Guarded by mu.
	priorities map[priority.Level]int
}

func newReaders(t *testing.T, admin *rest.Config, counts map[engine.ID]int) *readers {
	t.Helper()
	r := &readers{Fixture: enginetest.New(t, admin), xrs: map[*engine.Controller][]types.NamespacedName{}, priorities: map[priority.Level]int{}}
	r.setting = r.Create(configMaps, r.Namespace(), "setting", nil)
	for id, count := range counts {
		c, err := r.Engine.Start(id, enginetest.Options(leases, func(_ context.Context, c *engine.Controller, xr types.NamespacedName) {
			if id.Role == engine.RoleComposite {
				r.record(c.Begin(xr).Priority())
			}
		}))
		must(t, err)
		for i := range count {
			xr := types.NamespacedName{Name: fmt.Sprint("xr-", i)}
			r.xrs[c] = append(r.xrs[c], xr)
			r.Require(c, xr, requires(named(configMaps, r.setting.GetNamespace(), "setting")))
			r.Require(c, xr, requires(dependency.Reference{GVK: configMaps}))
		}
	}
	r.take()
	return r
}

func (r *readers) record(level priority.Level) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.priorities[level]++
}

// take returns the priorities of the reconciles since the last call.
func (r *readers) take() map[priority.Level]int {
	<-time.After(10 * time.Second)
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	defer clear(r.priorities)
	return maps.Clone(r.priorities)
}

func (r *readers) forbidAll() {
	for c, xrs := range r.xrs {
		for _, xr := range xrs {
			c.Begin(xr).Finish(engine.Outcome{Forbidden: true})
		}
	}
}

func TestFanOutCountsEachXROnceOverAllKinds(t *testing.T) {
	t.Parallel()
	events := map[string]func(*readers){
		"Update": func(r *readers) { r.Write(r.setting, "value", "next") },
		"UpdateWithALabel": func(r *readers) {
			r.setting.SetLabels(map[string]string{"helm.sh/chart": "platform-2"})
			r.Write(r.setting, "value", "next")
		},
		"WatchSyncsAgain": func(r *readers) {
			policy := *store.Default(configMaps.GroupKind())
			policy.MinInterval = time.Second
			r.SetPolicy(&policy)
		},
		"RBAC": func(r *readers) {
			r.forbidAll()
			r.Engine.RBACChanged()
		},
		"WatchPolicy": func(r *readers) {
			r.forbidAll()
			r.Engine.SetPolicies(nil)
		},
		"Function": func(r *readers) {
			var fanOut engine.FanOut
			for c, xrs := range r.xrs {
				fanOut.Add(c, append(xrs, xrs...)...)
			}
			fanOut.EnqueueForChange(secrets, someXR)
		},
	}
	a := engine.CompositeID("a")
	b := engine.CompositeID("b")
	fleets := map[string]struct {
		counts map[engine.ID]int
		want   map[priority.Level]int
	}{
		"NineXRs":      {map[engine.ID]int{a: 9}, map[priority.Level]int{priority.Urgent: 9}},
		"SixteenXRs":   {map[engine.ID]int{a: 8, b: 8}, map[priority.Level]int{priority.Urgent: 16}},
		"SeventeenXRs": {map[engine.ID]int{a: 8, b: 9}, map[priority.Level]int{priority.Bulk: 17}},
		"OtherRoles": {
			map[engine.ID]int{a: 16, engine.ClaimID("a"): 16, {Role: "usage"}: 20, {Role: engine.RoleWatchOperation}: 20},
			map[priority.Level]int{priority.Urgent: 16},
		},
	}
	for eventName, event := range events {
		for fleetName, fleet := range fleets {
			t.Run(eventName+"/"+fleetName, func(t *testing.T) {
				simulate(t, func(t *testing.T, admin *rest.Config) {
					r := newReaders(t, admin, fleet.counts)
					event(r)
					if got := r.take(); !maps.Equal(got, fleet.want) {
						t.Errorf("got the reconciles %v by priority, want %v", got, fleet.want)
					}
				})
			})
		}
	}
}
