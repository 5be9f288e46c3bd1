// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package placement

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// fleet is a set of deployments, each a list of replicas, that share clusters.
type fleet struct {
	clusters    []Cluster
	deployments [][]Replica
}

// drawFleet generates a random fleet, including replicas on full or unready clusters.
func drawFleet(t *rapid.T) fleet {
	names := []string{"east", "north", "south", "west"}
	ready := rapid.IntRange(0, len(names)).Draw(t, "ready")
	f := fleet{}
	for _, name := range names[:ready] {
		f.clusters = append(f.clusters, Cluster{Name: name, GPUs: rapid.Int64Range(0, 12).Draw(t, "capacity")})
	}
	for d := range rapid.IntRange(1, 4).Draw(t, "deployments") {
		var replicas []Replica
		for i := range rapid.IntRange(0, 5).Draw(t, "replicas") {
			r := Replica{Namespace: fmt.Sprintf("team-%d", d), Name: fmt.Sprintf("model-%d", i)}
			r.GPUs = rapid.Int64Range(1, 5).Draw(t, "gpus")
			if rapid.Bool().Draw(t, "exists") {
				r.Cluster = rapid.SampledFrom(append([]string{""}, names...)).Draw(t, "cluster")
			}
			replicas = append(replicas, r)
		}
		f.deployments = append(f.deployments, replicas)
	}
	return f
}

// others returns the replicas of all other deployments.
func (f fleet) others(deployment int) []Replica {
	var others []Replica
	for d, replicas := range f.deployments {
		if d != deployment {
			others = append(others, replicas...)
		}
	}
	return others
}

// place applies the result of Place to a deployment and reports whether any replica moved.
func (f fleet) place(deployment int, others []Replica) bool {
	own := f.deployments[deployment]
	changed := false
	for i, cluster := range Place(f.clusters, others, own) {
		changed = changed || own[i].Cluster != cluster
		own[i].Cluster = cluster
	}
	return changed
}

// used returns the GPUs in use per cluster.
func used(replicas ...[]Replica) map[string]int64 {
	sums := map[string]int64{}
	for _, r := range slices.Concat(replicas...) {
		sums[r.Cluster] += r.GPUs
	}
	return sums
}

func TestPropertyPlacementIsSound(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := drawFleet(t)
		others, before := f.others(0), slices.Clone(f.deployments[0])
		f.place(0, others)
		after := f.deployments[0]

		sums := used(others, after)
		capacity := map[string]int64{}
		for _, c := range f.clusters {
			capacity[c.Name] = c.GPUs
		}
		for i, r := range after {
			if r.Cluster == "" {
				continue
			}
			gpus, ready := capacity[r.Cluster]
			if !ready {
				t.Fatalf("%s is on %q, which takes no replicas", r.Name, r.Cluster)
			}
			if moved := before[i].Cluster != r.Cluster; moved && sums[r.Cluster] > gpus {
				t.Fatalf("%s was put on %q: %d of %d GPUs used", r.Name, r.Cluster, sums[r.Cluster], gpus)
			}
		}
		for i, r := range before {
			if _, ready := capacity[r.Cluster]; ready && after[i].Cluster != r.Cluster {
				t.Fatalf("%s left %q, which takes replicas", r.Name, r.Cluster)
			}
		}
	})
}

func TestPropertyNoRoomIsLeftUnused(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := drawFleet(t)
		others := f.others(0)
		f.place(0, others)
		sums := used(others, f.deployments[0])
		for _, r := range f.deployments[0] {
			for _, c := range f.clusters {
				if r.Cluster == "" && c.GPUs-sums[c.Name] >= r.GPUs {
					t.Fatalf("%s waits for %d GPUs, %q has %d free", r.Name, r.GPUs, c.Name, c.GPUs-sums[c.Name])
				}
			}
		}
	})
}

func TestPropertyPlacingAgainChangesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := drawFleet(t)
		others := f.others(0)
		f.place(0, others)
		if f.place(0, others) {
			t.Fatal("the same view led to another placement")
		}
	})
}

func TestPropertyOrderDoesNotMatter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := drawFleet(t)
		others := f.others(0)
		want := Place(f.clusters, others, f.deployments[0])
		got := Place(
			rapid.Permutation(f.clusters).Draw(t, "clusters"),
			rapid.Permutation(others).Draw(t, "others"),
			f.deployments[0],
		)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("placement depends on the order of clusters or replicas: -want, +got:\n%s", diff)
		}
	})
}
