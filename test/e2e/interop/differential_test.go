// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build external

package interop

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/e2e/interop/differential"
)

// TestSameObjectsAsCrossplane performs the same random steps under both engines. SEED selects one
// seed, or a range such as 11-20.
func TestSameObjectsAsCrossplane(t *testing.T) {
	seeds := differentialSeeds(t)
	use(t, crossplane)
	cluster, err := differential.Connect(t.Context(), adminConfig)
	must(t, err)
	t.Cleanup(func() { must(t, cluster.DeleteDefinitions(context.WithoutCancel(t.Context()))) })

	recordings, results := make([]differential.Recording, len(seeds)), make([]differential.Result, len(seeds))
	// Seeds mostly wait, so they all run at once, whatever the value of -parallel.
	forEachSeed := func(e engine, f func(t *testing.T, i int) error) {
		var wg sync.WaitGroup
		for i, seed := range seeds {
			wg.Go(func() {
				t.Run(fmt.Sprintf("%s/seed=%d", e, seed), func(t *testing.T) {
					if err := f(t, i); err != nil {
						t.Errorf("%v\nrepeat with SEED=%d", err, seed)
					}
				})
			})
		}
		wg.Wait()
	}
	forEachSeed(crossplane, func(t *testing.T, i int) (err error) {
		recordings[i], err = cluster.Record(t.Context(), seeds[i])
		return err
	})
	if t.Failed() {
		return
	}
	use(t, crosswatch)
	forEachSeed(crosswatch, func(t *testing.T, i int) (err error) {
		results[i], err = cluster.Replay(t.Context(), recordings[i])
		t.Log("steps:\n" + strings.Join(results[i].Log, "\n"))
		return err
	})

	compared, ended, differences := 0, 0, map[string]int{}
	for i, result := range results {
		compared += result.Compared
		if recordings[i].Fault != "" {
			ended++
		}
		for topic, steps := range result.Differences {
			differences[topic] += steps
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(differences)) {
		t.Logf("listed difference in %d snapshots: %s", differences[topic], topic)
	}
	total := len(seeds) * differential.Steps
	t.Logf("compared %d of %d steps in %d seeds; Crossplane wedged or lost data in %d seeds", compared, total, len(seeds), ended)
	if len(seeds) >= 10 && compared < total*3/4 {
		t.Error("fewer than three quarters of the steps were compared")
	}
}

func differentialSeeds(t *testing.T) []uint64 {
	t.Helper()
	from, to, _ := strings.Cut(cmp.Or(os.Getenv("SEED"), "1-10"), "-")
	first, firstErr := strconv.ParseUint(from, 10, 32)
	last, lastErr := strconv.ParseUint(cmp.Or(to, from), 10, 32)
	if firstErr != nil || lastErr != nil || first > last {
		t.Fatalf("SEED is %q: set it to a number, or to a range such as 11-20", os.Getenv("SEED"))
	}
	var seeds []uint64
	for seed := first; seed <= last; seed++ {
		seeds = append(seeds, seed)
	}
	return seeds
}
