// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package engine_test

import (
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr/changefilter"
	"github.com/crosswatch-io/crosswatch/test/framework/enginetest"
)

// Sends 150 heartbeats per second, for a second or, if SOAK is set, a minute.
func TestSoakIgnoredHeartbeatsCauseNoReconciles(t *testing.T) {
	const count, each = 100, time.Second / 150
	length := time.Second
	if os.Getenv("SOAK") != "" {
		length = time.Minute
	}
	// A transient watch failure on a busy machine must not enqueue XRs.
	fx := enginetest.New(t, admin, func(c *engine.Config) { c.FailureTolerance = time.Minute })
	ns := fx.Namespace()
	c := fx.Start("beaten", secrets)
	nodes, xrs := make([]*unstructured.Unstructured, count), make([]types.NamespacedName, count)
	for i := range nodes {
		nodes[i] = fx.Create(configMaps, ns, "node-"+strconv.Itoa(i), nil)
		fx.Write(nodes[i], "beat", "none")
		xrs[i] = types.NamespacedName{Namespace: ns, Name: nodes[i].GetName()}
		fx.Require(c, xrs[i], requires(named(configMaps, ns, nodes[i].GetName())))
	}
	medianLatency := func() time.Duration {
		fx.Flush(c, marker)
		var took []time.Duration
		for i := range 20 {
			start := time.Now()
			fx.Write(nodes[i], "value", strconv.FormatInt(start.UnixNano(), 10))
			fx.Expect(xrs[i])
			took = append(took, time.Since(start))
		}
		slices.Sort(took)
		return took[len(took)/2]
	}
	before := medianLatency()
	changes, err := changefilter.New(nil, []string{".data.beat"})
	must(t, err)
	fx.SetPolicy(&store.Policy{Mode: store.Projected, CacheBytes: store.DefaultCacheBytes, Changes: changes})
	fx.Expect(xrs...) // the policy change causes a relist
	fx.WaitIdle(c)

	beats := time.NewTicker(each)
	defer beats.Stop()
	sent := 0
	for until := time.Now().Add(length); time.Now().Before(until); sent++ {
		<-beats.C
		fx.Write(nodes[sent%count], "beat", strconv.Itoa(sent))
	}
	for _, reconciled := range fx.Flush(c, marker) {
		t.Errorf("an ignored heartbeat enqueued %s", reconciled)
	}
	after := medianLatency()
	t.Logf("%d heartbeats in %s; median latency %s with the filter, %s without", sent, length, after, before)
	for range 3 { // take the best result to reduce noise
		after = min(after, medianLatency())
	}
	if os.Getenv("SOAK") != "" && after > 3*before+10*time.Millisecond {
		t.Errorf("the filter increased the latency to at least %s", after)
	}
}
