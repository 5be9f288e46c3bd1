// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watchpolicy

import (
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
)

func TestStatusSumsUsage(t *testing.T) {
	got := statusOf(map[schema.GroupVersionKind]store.Usage{
		{Group: "example.org", Version: "v1", Kind: "Few"}: {Objects: 1, StoredBytes: 10},
		{Version: "v1", Kind: "Many"}:                      {Objects: 2, StoredBytes: 20, OmittedBytes: 5, Reads: store.Reads{Hits: 1, Misses: 2, Requests: 3, Evictions: 4, CachedBytes: 5}},
	})
	want := v1alpha1.CacheUsage{
		Kinds:   []v1alpha1.GovernedKind{{APIVersion: "v1", Kind: "Many", Objects: 2}, {APIVersion: "example.org/v1", Kind: "Few", Objects: 1}},
		Objects: 3, StoredBytes: 30, OmittedBytes: 5, Reads: &v1alpha1.ReadCounts{Hits: 1, Misses: 2, LiveReads: 3, Evictions: 4, CachedBytes: 5},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestStatusLimitsListedKinds(t *testing.T) {
	many := map[schema.GroupVersionKind]store.Usage{}
	for i := range 2 * maxListed {
		many[schema.GroupVersionKind{Kind: strconv.Itoa(i)}] = store.Usage{Objects: 1}
	}
	if got := statusOf(many); len(got.Kinds) != maxListed || got.Objects != 2*maxListed {
		t.Errorf("%d kinds are listed and %d objects counted", len(got.Kinds), got.Objects)
	}
}

func TestStatusSumsShards(t *testing.T) {
	usage := func(n int64) v1alpha1.CacheUsage {
		return v1alpha1.CacheUsage{
			Kinds: []v1alpha1.GovernedKind{{APIVersion: "v1", Kind: "Secret", Objects: n}}, Objects: n, StoredBytes: 2 * n, OmittedBytes: 3 * n,
			Reads: &v1alpha1.ReadCounts{Hits: 4 * n, Misses: 5 * n, LiveReads: 6 * n, Evictions: 7 * n, CachedBytes: 8 * n},
		}
	}
	shards := []shard.Name{shard.Default, "down", "up"}
	got := v1alpha1.WatchPolicyStatus{Shards: []v1alpha1.ShardUsage{{Name: "down", CacheUsage: usage(100)}, {Name: "removed", CacheUsage: usage(1000)}}}
	setUsage(&got, shard.Topology{Self: shard.Default, Shards: shards, Missing: []shard.Name{"down"}}, usage(1))
	setUsage(&got, shard.Topology{Self: "up", Shards: shards}, usage(10))
	setUsage(&got, shard.Topology{Self: "removed", Shards: shards}, usage(1000))
	want := v1alpha1.WatchPolicyStatus{CacheUsage: usage(11), Shards: []v1alpha1.ShardUsage{
		{Name: "default", CacheUsage: usage(1)}, {Name: "down", Missing: true, CacheUsage: usage(100)}, {Name: "up", CacheUsage: usage(10)},
	}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
