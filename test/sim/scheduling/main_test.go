// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scheduling

import (
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
)

func TestMain(m *testing.M) { os.Exit(framework.MainForScenarios(m, buckettest.Install)) }

// forEachSeed runs a scenario with 12 seeds, or with one in a short run and on a real server. There,
// it has the operator to itself.
func forEachSeed(t *testing.T, test func(t *testing.T, random *rand.Rand)) {
	t.Helper()
	count := uint64(12)
	if testing.Short() || !framework.IsSimulated() {
		count = 1
	}
	parallelIfSimulated(t)
	for _, seed := range framework.Seeds(count) {
		t.Run(fmt.Sprint("Seed", seed), func(t *testing.T) {
			parallelIfSimulated(t)
			framework.SeededScenario(t, seed, func(t *testing.T) { test(t, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

// forEachKindAndSeed is forEachSeed for a claim kind and, unless the run is short, for an XR kind.
func forEachKindAndSeed(t *testing.T, test func(t *testing.T, kind schema.GroupVersionKind, random *rand.Rand)) {
	t.Helper()
	kinds := map[string]schema.GroupVersionKind{"Claims": framework.TeamKind}
	if !testing.Short() {
		kinds["XRs"] = framework.AppKind
	}
	parallelIfSimulated(t)
	for name, kind := range kinds {
		t.Run(name, func(t *testing.T) {
			forEachSeed(t, func(t *testing.T, random *rand.Rand) { test(t, kind, random) })
		})
	}
}

func parallelIfSimulated(t *testing.T) {
	t.Helper()
	if framework.IsSimulated() {
		t.Parallel()
	}
}
