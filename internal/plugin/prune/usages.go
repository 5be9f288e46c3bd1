// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package prune

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	kubeusage "github.com/crosswatch-io/crosswatch/internal/kube/usage"
)

// A usageGraph describes the Usages in a set of trees. It holds no node, so that a step can read it
// while the same step patches another tree.
type usageGraph struct {
	// of maps each Usage to the object that it protects, and used has those objects.
	of   map[kubeusage.Key]kubeusage.Key
	used sets.Set[kubeusage.Key]
}

// usagesIn leaves out the Usages that protect nothing: those of themselves, and malformed ones.
func usagesIn(trees []tree) usageGraph {
	g := usageGraph{of: map[kubeusage.Key]kubeusage.Key{}, used: sets.New[kubeusage.Key]()}
	for _, n := range slices.Concat(trees...).with(roleUsage) {
		if usage, err := kubeusage.Decode(n.Unstructured); err == nil && !usage.UsesItself() {
			g.of[n.usageKey()] = usage.Used().Key()
			g.used.Insert(usage.Used().Key())
		}
	}
	return g
}

func (n *node) usageKey() kubeusage.Key {
	return kubeusage.Key{GroupKind: n.GroupVersionKind().GroupKind(), Namespace: n.GetNamespace(), Name: n.GetName()}
}

// protects reports whether one of the Usages names the object.
func (g usageGraph) protects(n *node) bool { return g.used.Has(n.usageKey()) }

// isInCycle reports whether the object is a Usage that protects itself through other Usages.
func (g usageGraph) isInCycle(n *node) bool {
	start := n.usageKey()
	current, isUsage := g.of[start]
	for steps := 0; isUsage && steps < len(g.of); steps++ {
		if current == start {
			return true
		}
		current, isUsage = g.of[current]
	}
	return false
}
