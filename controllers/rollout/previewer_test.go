// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"k8s.io/utils/clock"

	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

func TestPreviewsAreCountedByResult(t *testing.T) {
	results := map[string]rollout.Verdict{
		"retry": rollout.Unknown, "unchanged": rollout.Unchanged, "changes": rollout.Changes,
		"deletes": rollout.Deletes, "fails": rollout.Fails, "already_failing": rollout.Broken,
	}
	registry := prometheus.NewRegistry()
	metrics := NewMetrics(registry)
	if n, err := testutil.GatherAndCount(registry, "crosswatch_rollout_previews_total"); err != nil || n != len(results) {
		t.Errorf("got %d series before the first preview and the error %v, want %d", n, err, len(results))
	}
	p := &previewer{controller: &Controller{config: Config{Metrics: metrics, Clock: clock.RealClock{}}}}
	for label, verdict := range results {
		p.finish(job{result: &result{}}, rollout.Preview{Verdict: verdict})
		if got := testutil.ToFloat64(metrics.previews.WithLabelValues(label)); got != 1 {
			t.Errorf("got %v previews with the result %q, want 1", got, label)
		}
	}
}
