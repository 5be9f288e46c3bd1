// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package placement assigns a deployment's replicas to clusters. It is stateless, and its result
// does not depend on the order of the clusters or of other deployments' replicas.
//
// A cluster is overcommitted if it shrinks, or if deployments are placed concurrently. Deployments
// cannot move each other's replicas, so they all resolve this by the same rule: replicas keep their
// place, oldest first, as long as they fit. The conflict ends once each deployment has been placed
// again.
package placement

import (
	"cmp"
	"slices"
	"time"
)

// Cluster is a cluster that is ready to run replicas.
type Cluster struct {
	Name string
	// GPUs is the cluster's total capacity.
	GPUs int64
}

// Replica is an existing or desired replica.
type Replica struct {
	Namespace, Name string
	// GPUs is the number of GPUs that the replica needs.
	GPUs int64
	// Cluster is the assigned cluster, or empty if the replica is unscheduled.
	Cluster string
	// Created is the creation time, or zero if the replica does not exist yet.
	Created time.Time
}

// Place returns the cluster for each replica in own, or "" if none has capacity. The replicas in
// others consume capacity and never move.
//
// A scheduled replica stays unless its cluster is no longer ready or older replicas fill it. The
// rest are assigned, in order, to the cluster with the most free GPUs. Ties are broken by name.
// Place does not modify its arguments.
func Place(clusters []Cluster, others, own []Replica) []string {
	states := newClusterStates(clusters, others, own)
	placed := make([]string, len(own))
	for i, r := range own {
		if state, ok := states[r.Cluster]; ok && state.keeps(r) {
			placed[i] = r.Cluster
			state.free -= r.GPUs
		}
	}

	for i, r := range own {
		if placed[i] != "" {
			continue
		}
		if state := mostFree(states, r.GPUs); state != nil {
			placed[i] = state.name
			state.free -= r.GPUs
		}
	}
	return placed
}

// clusterState tracks one cluster's capacity during placement.
type clusterState struct {
	name string
	gpus int64
	// free is the number of unallocated GPUs. It is negative if the cluster is overcommitted.
	free int64
	// replicas are the replicas assigned to the cluster, oldest first.
	replicas []Replica
}

// newClusterStates returns the initial state of each cluster, keyed by name.
func newClusterStates(clusters []Cluster, others, own []Replica) map[string]*clusterState {
	states := make(map[string]*clusterState, len(clusters))
	for _, c := range clusters {
		states[c.Name] = &clusterState{name: c.Name, gpus: c.GPUs, free: c.GPUs}
	}
	for _, r := range others {
		if state, ok := states[r.Cluster]; ok {
			state.replicas = append(state.replicas, r)
			state.free -= r.GPUs
		}
	}
	for _, r := range own {
		if state, ok := states[r.Cluster]; ok {
			state.replicas = append(state.replicas, r)
		}
	}
	for _, state := range states {
		slices.SortFunc(state.replicas, byAge)
	}
	return states
}

// keeps reports whether replica still fits after all older replicas that fit.
func (s *clusterState) keeps(replica Replica) bool {
	var used int64
	for _, other := range s.replicas {
		fits := used+other.GPUs <= s.gpus
		if byAge(other, replica) == 0 {
			return fits
		}
		if fits {
			used += other.GPUs
		}
	}
	return false
}

// mostFree returns the cluster with the most free GPUs, or nil if none has enough.
func mostFree(states map[string]*clusterState, gpus int64) *clusterState {
	var best *clusterState
	for _, r := range states {
		if r.free < gpus {
			continue
		}
		if best == nil {
			best = r
			continue
		}
		winsTie := r.free == best.free && r.name < best.name
		if r.free > best.free || winsTie {
			best = r
		}
	}
	return best
}

// byAge orders replicas oldest first, then by namespace and name. Uncreated replicas sort last.
func byAge(a, b Replica) int {
	if a.Created.IsZero() != b.Created.IsZero() {
		if a.Created.IsZero() {
			return 1
		}
		return -1
	}
	return cmp.Or(
		a.Created.Compare(b.Created),
		cmp.Compare(a.Namespace, b.Namespace),
		cmp.Compare(a.Name, b.Name),
	)
}
