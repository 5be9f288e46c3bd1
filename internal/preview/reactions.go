// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
)

// maxReactions limits the length of a chain of reactions. XRs that require each other's resources
// need not converge when they all reconcile at once, as they do in a preview.
const maxReactions = 3

// A write is a predicted change that other XRs can observe.
type write struct {
	change

	key objectKey
	// lineage has the writer, followed by the XRs and claims above it.
	lineage []objectKey
	// isAllocation is true if one of the writer's selectors matches the object.
	isAllocation bool
}

func (w write) isStatus() bool { return w.key == w.lineage[0] }

// isInputOf is false for a write to a composed resource that a walk from the XR would make itself.
func (w write) isInputOf(key objectKey) bool {
	return w.isStatus() || !slices.Contains(w.lineage, key)
}

// seenBy returns the change as an input of the XR. It omits an allocation in the XR's own status,
// which the XR would keep without checking it against those of other XRs.
func (w write) seenBy(reader objectKey) change {
	c := w.change
	isOwnStatus := w.key == reader && w.isStatus()
	if isOwnStatus && w.isAllocation && c.before != nil {
		c.after = &unstructured.Unstructured{Object: maps.Clone(c.after.Object)}
		delete(c.after.Object, "status")
		if status, ok := c.before.Object["status"]; ok {
			c.after.Object["status"] = status
		}
	}
	return c
}

// addReactions previews the XRs that read what other XRs would write, as if those writes were stored.
// It also returns the names of the XRs that compete; see competition.go.
func (s *session) addReactions(ctx context.Context, results []xrResult, progress Progress) ([]xrResult, sets.Set[string]) {
	stored := map[objectKey]write{}
	competing := sets.New[string]()
	latest := slices.Clone(results)
	for range maxReactions {
		readers := s.readersOf(ctx, storeWrites(stored, latest), stored, progress)
		if len(readers) == 0 {
			break
		}
		reactions := s.react(ctx, readers, stored, progress)
		if ctx.Err() != nil {
			break
		}
		for _, rival := range findCompetitors(latest, reactions, stored) {
			competing.Insert(rival.XR.String())
			dropContested(results, rival)
		}
		for _, reaction := range reactions {
			if len(competing) > 0 {
				// The reaction may be to allocations that cannot all be made.
				reaction.keepOnlyLosses()
			}
			results = mergeReaction(results, &reaction)
		}
		latest = reactions
	}
	return results, competing
}

func (s *session) react(ctx context.Context, readers []objectKey, stored map[objectKey]write, progress Progress) []xrResult {
	reactions := make([][]xrResult, len(readers))
	runStage(ctx, "Previewed the reactions of", len(readers), progress, func(i int) {
		later := *s
		later.proposed = maps.Clone(s.proposed)
		for key, w := range stored {
			if w.isInputOf(readers[i]) {
				later.proposed[key] = w.seenBy(readers[i])
			}
		}
		if !later.proposed.deletes(readers[i]) {
			reactions[i] = later.walkTree(ctx, tree{readers[i]}, s.compositions).results
		}
	})
	return slices.Concat(reactions...)
}

// storeWrites adds the writes of the results to stored, and returns those that change it.
func storeWrites(stored map[objectKey]write, results []xrResult) overlay {
	changed := overlay{}
	for i := range results {
		r := &results[i]
		for _, described := range r.Changes {
			key := keyOfReference(described.ObjectReference)
			c, ok := r.writes[key]
			if !ok || len(described.Holds) > 0 {
				continue
			}
			if old, known := stored[key]; !known || !reflect.DeepEqual(editable(old.after), editable(c.after)) {
				stored[key] = write{change: c, key: key, lineage: r.lineage, isAllocation: r.selects(c)}
				changed[key] = c
			}
		}
	}
	return changed
}

// readersOf returns the XRs that have one of the changed objects as an input, sorted.
func (s *session) readersOf(ctx context.Context, changed overlay, stored map[objectKey]write, progress Progress) []objectKey {
	s.baseline.trackReaders(ctx, changed, progress)
	readers := sets.New[objectKey]()
	for key, c := range changed {
		w := stored[key]
		// The writer's parent may not have been tracked.
		for _, reader := range slices.Concat(s.dependents(c), w.lineage[:min(len(w.lineage), 2)]) {
			if reader != w.lineage[0] && w.isInputOf(reader) && !s.kinds[reader.Kind].isClaim {
				readers.Insert(reader)
			}
		}
	}
	return slices.SortedFunc(maps.Keys(readers), compareKeys)
}

// mergeReaction adds a reaction that has any effect. To an XR that has changes, it adds only losses
// and failures, because its other changes depend on the order of the reconciles.
func mergeReaction(results []xrResult, reaction *xrResult) []xrResult {
	i := slices.IndexFunc(results, func(r xrResult) bool { return r.XR == reaction.XR })
	if i < 0 {
		if !reaction.hasEffect() {
			return results
		}
		return append(results, *reaction)
	}
	r := &results[i]
	if len(r.Changes) == 0 {
		r.Changes = reaction.Changes
	}
	for _, c := range slices.Backward(reaction.Changes) {
		if c.isLoss() && !slices.ContainsFunc(r.Changes, c.isSameLoss) {
			r.Changes = slices.Concat([]ResourceChange{c}, r.Changes)
		}
	}
	if r.Error == "" && r.Incomplete == "" {
		r.Error = reaction.Error
		r.FailedBefore = reaction.FailedBefore
		r.Incomplete = reaction.Incomplete
	}
	return results
}

func (r *xrResult) hasEffect() bool { return len(r.Changes) > 0 || r.Error != "" || r.Incomplete != "" }

// keepOnlyLosses does not affect copies of the result.
func (r *xrResult) keepOnlyLosses() {
	r.Changes = slices.DeleteFunc(slices.Clone(r.Changes), func(c ResourceChange) bool { return !c.isLoss() })
}

// dropUncreated removes the results of new XRs whose creation the diff does not list, except for
// their losses and failures. A parent must precede its children.
func (s *session) dropUncreated(results []xrResult) []xrResult {
	listed := sets.KeySet(s.proposed)
	kept := make([]xrResult, 0, len(results))
	for _, r := range results {
		if r.isNew && !listed.Has(keyOfReference(r.XR)) {
			r.keepOnlyLosses()
			if !r.hasEffect() {
				continue
			}
		}
		for _, c := range r.Changes {
			listed.Insert(keyOfReference(c.ObjectReference))
		}
		kept = append(kept, r)
	}
	return kept
}

// observableWrites returns the sandbox's writes as other XRs would read them.
func (b *Sandbox) observableWrites() overlay {
	writes := maps.Clone(b.writes)
	delete(writes, b.key)
	// The dry run of a status returns the stored spec instead of the proposed one.
	if own := b.writes[b.key]; own.after != nil && b.initial != nil {
		after := &unstructured.Unstructured{Object: maps.Clone(b.initial.Object)}
		after.Object["status"] = own.after.Object["status"]
		writes[b.key] = change{before: own.before, after: after}
	}
	return writes
}
