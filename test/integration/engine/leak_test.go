// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package engine_test

import (
	"os"
	"runtime"
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

// Runs 200 cycles, or 1,000 if SOAK is set.
func TestSoakControllerChurnDoesNotLeak(t *testing.T) {
	cycles := 200
	if os.Getenv("SOAK") != "" {
		cycles = 1000
	}
	fx := enginetest.New(t, admin)
	absent := enginetest.KindOf(enginetest.NewCRD("Absent", "Cluster"), "v1")
	names := 0 // every XRD name is unique
	cycle := func(i int) {
		names++
		name := "xrs-" + strconv.Itoa(names)
		c := fx.Start(name, leases)
		fillTracker(c, name)
		fx.Require(c, someXR, requires(named(configMaps, "default", "a")))
		if _, err := c.Begin(someXR).Require(t.Context(), requires(named(absent, "", "a"))); err == nil {
			t.Fatal("Require succeeded for a kind that does not exist")
		}
		if i%2 == 0 {
			c.Begin(someXR).Forget()
			fx.Engine.Sweep()
			fx.WaitForState(configMaps, "")
		}
		fx.Engine.Remove(engine.CompositeID(name))
		for len(fx.Reconciled) > 0 {
			<-fx.Reconciled
		}
	}
	for i := range 20 {
		cycle(i)
	}
	before := measureUsage()
	for i := range cycles {
		cycle(i)
	}
	if got := fx.Engine.Watches(); len(got) > 0 {
		t.Errorf("got watches %v, want none", got)
	}
	var after resourceUsage
	fx.Eventually(func() bool {
		after = measureUsage()
		return after.goroutines <= before.goroutines+5
	}, func() string {
		return "goroutines: " + strconv.Itoa(before.goroutines) + ", then " + strconv.Itoa(after.goroutines)
	})
	// controller-runtime never deletes a controller's metrics: about 13 KiB per name, or 20 KiB
	// with the race detector. A leaked tracker would use more than twice that.
	slack := uint64(2<<20 + cycles*24<<10)
	if after.heap > before.heap+slack {
		t.Errorf("the heap grew from %d to %d bytes", before.heap, after.heap)
	}
	t.Logf("after %d cycles: goroutines %d -> %d, heap %d -> %d", cycles, before.goroutines, after.goroutines, before.heap, after.heap)
}

// fillTracker records enough dependencies to make a leaked tracker measurable.
func fillTracker(c *engine.Controller, name string) {
	for i := range 100 {
		xr := types.NamespacedName{Namespace: name, Name: strconv.Itoa(i)}
		c.Begin(xr).Track(nil, []dependency.Requirement{requires(named(leases, name, xr.Name))})
	}
}

type resourceUsage struct {
	goroutines int
	heap       uint64
}

func measureUsage() resourceUsage {
	runtime.GC()
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return resourceUsage{goroutines: runtime.NumGoroutine(), heap: stats.HeapAlloc}
}
