// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package placement assigns a deployment's replicas to clusters. It is stateless, and its result
// does not depend on the order of the clusters or of other deployments' replicas.
//
// It never evicts a replica, because a model takes long to load. If two deployments were given the
// same GPUs, their cluster would stay overcommitted.
package placement

import (
	"maps"
	"slices"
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
}

// Place returns the cluster for each replica in own, or "" if none has capacity. The replicas in
// others consume capacity and never move.
//
// A scheduled replica stays while its cluster is ready. The rest are assigned, in order, to the
// cluster with the most free GPUs. Ties are broken by name. Place does not modify its arguments.
func Place(clusters []Cluster, others, own []Replica) []string {
	free := make(map[string]int64, len(clusters))
	for _, c := range clusters {
		free[c.Name] = c.GPUs
	}
	for _, r := range slices.Concat(others, own) {
		if _, ready := free[r.Cluster]; ready {
			free[r.Cluster] -= r.GPUs
		}
	}

	placed := make([]string, len(own))
	for i, r := range own {
		if _, ready := free[r.Cluster]; ready {
			placed[i] = r.Cluster
		} else if best := mostFree(free); best != "" && free[best] >= r.GPUs {
			placed[i] = best
			free[best] -= r.GPUs
		}
	}
	return placed
}

// mostFree returns the cluster with the most free GPUs, or "" if there is no cluster.
func mostFree(free map[string]int64) string {
	var best string
	for _, name := range slices.Sorted(maps.Keys(free)) {
		if best == "" || free[name] > free[best] {
			best = name
		}
	}
	return best
}
