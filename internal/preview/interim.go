// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"context"
	"maps"
	"slices"
)

const interimWarning = "the other proposed objects take effect before the rollout, and do not suit the present revision: " +
	"add to shared inputs first, and remove from them after the rollout"

// addInterim adds the losses and failures of a tree before any rollout has moved its XRs. A
// RolloutPolicy delays only its Composition, so the present revision runs with the rest of the proposal.
func (w *walk) addInterim(ctx context.Context, t tree) {
	immediate := maps.Clone(w.compositions)
	for i := range w.results {
		delete(immediate, w.results[i].governed)
	}
	if delayed := len(w.compositions) - len(immediate); delayed == 0 || delayed == len(w.proposed) {
		return
	}
	for _, interim := range w.walkTree(ctx, t, immediate).results {
		i := slices.IndexFunc(w.results, func(r xrResult) bool { return r.XR == interim.XR })
		if i < 0 {
			i = len(w.results)
			w.results = append(w.results, xrResult{XRDiff: XRDiff{XR: interim.XR, Parent: interim.Parent}})
		}
		w.results[i].mergeInterim(&interim)
	}
}

// mergeInterim keeps one deletion for each object: the first that no hold would stop. It adds each
// other loss.
func (r *xrResult) mergeInterim(interim *xrResult) {
	var differs bool
	for _, c := range slices.Backward(interim.Changes) {
		if !c.isLoss() {
			continue
		}
		c.BeforeRollout = true
		i := slices.IndexFunc(r.Changes, c.isSameLoss)
		switch {
		case i < 0:
			r.Changes = slices.Insert(r.Changes, 0, c)
			differs = true
		case c.Type != ChangeRemoved:
			r.Changes[i].BeforeRollout = true
		case len(c.Holds) == 0:
			r.Changes[i] = c
		}
	}
	// The failure of an XR that already fails must not block the release that repairs it.
	if r.Error == "" && interim.Error != "" && !interim.trial.mayFail {
		r.Error = "before the rollout: " + interim.Error
		r.Incomplete = ""
		differs = true
	}
	if r.Error == "" && r.Incomplete == "" && interim.Incomplete != "" && !interim.trial.mayFail {
		r.Incomplete = "before the rollout: " + interim.Incomplete
	}
	if differs {
		r.Warnings = append(r.Warnings, interimWarning)
	}
}

func (c *ResourceChange) isLoss() bool {
	return c.Type == ChangeRemoved || len(c.LostKeys) > 0 || c.Abandons != ""
}

func (c *ResourceChange) isSameLoss(other ResourceChange) bool {
	return c.Type == other.Type && c.ObjectReference == other.ObjectReference && slices.Equal(c.LostKeys, other.LostKeys) && c.Abandons == other.Abandons
}
