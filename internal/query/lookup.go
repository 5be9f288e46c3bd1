// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package query

import (
	"context"
	"slices"
	"time"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
)

const (
	// lookupBatch limits the objects in one call to another shard.
	lookupBatch   = 1000
	lookupTimeout = 10 * time.Second
)

// A lookup holds the arguments of Graph.Dependents.
type lookup struct {
	Object objectID
	Labels map[string]string `json:",omitempty"`
}

// run returns the object's direct dependents on this shard.
func (l lookup) run(ctx context.Context, graph Graph, pipelines Pipelines) ([]dependency.KindDependents, error) {
	users, err := pipelines.usersOf(ctx, l.Object)
	if err != nil {
		return nil, privateError{err}
	}
	return mergeKinds(graph.Dependents(l.Object.Kind, l.Object.Key, l.Labels), users), nil
}

// lookupResults holds the results of lookups, by their index. Empty results are omitted.
type lookupResults map[int][]dependency.KindDependents

// mergeKinds adds more to kinds, with one element per kind. Two shards can report the same kind if
// its XRD moves during a query.
func mergeKinds(kinds, more []dependency.KindDependents) []dependency.KindDependents {
	for _, found := range more {
		i := slices.IndexFunc(kinds, func(k dependency.KindDependents) bool { return k.Kind.GroupKind() == found.Kind.GroupKind() })
		if i < 0 {
			kinds = append(kinds, found)
			continue
		}
		kinds[i].All = append(kinds[i].All, found.All...)
		kinds[i].Composing = append(kinds[i].Composing, found.Composing...)
		kinds[i].Using = append(kinds[i].Using, found.Using...)
	}
	return kinds
}
