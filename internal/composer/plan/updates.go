// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
)

// After a destructive update, deleting a managed resource would destroy the external resource that
// it would orphan now. It is verified like a deletion. Until then, no part of it is applied.

// overwrites returns the planned updates of objects that may be managed resources.
func (p *planner) overwrites() []model.Overwrite {
	return slices.DeleteFunc(p.Observed.Overwrites(p.Apply), func(u model.Overwrite) bool { return p.existing(u).MustNotApply() })
}

func (p *planner) existing(u model.Overwrite) guard.Existing {
	return guard.Existing{State: &p.Observed.State, Ref: u.Ref, Object: u.Live}
}

// mayBeDestructive returns the updates that look destructive.
func (p *planner) mayBeDestructive(updates []model.Overwrite) (found []model.Overwrite) {
	manager := model.FieldManagerOf(p.Job.XR)
	for _, u := range updates {
		if (guard.Update{Live: u.Live, Desired: u.Object, Manager: manager}).IsDestructive() {
			found = append(found, u)
		}
	}
	return found
}

// decideUpdates returns nil for each destructive update that may be applied now, and otherwise the
// reason why not. It updates the grace periods in the memory.
func (p *planner) decideUpdates(destructive []model.Overwrite) map[types.UID]error {
	verdicts := map[types.UID]error{}
	periods := &p.Memory.Updates
	var waiting []types.UID
	for _, u := range destructive {
		switch uid := u.Live.GetUID(); {
		case p.surroundings.StillOrphaning.Has(uid):
			verdicts[uid] = nil
		case p.surroundings.Obstacle != nil:
			verdicts[uid] = p.surroundings.Obstacle
		case p.Job.IsPreview():
			verdicts[uid] = nil
		default:
			verdicts[uid] = model.ErrWaiting
			waiting = append(waiting, uid)
		}
	}
	periods.Update(waiting, p.Now)
	p.wakeAt(periods.Deadline(p.Job.GracePeriod))
	due := slices.DeleteFunc(waiting, func(uid types.UID) bool { return periods.InGracePeriod(uid, p.Job.GracePeriod) })
	if len(due) == 0 {
		return verdicts
	}
	if verified, _ := p.verify(periods, model.Irreversible{Updates: due}); verified {
		for _, uid := range due {
			verdicts[uid] = nil
		}
	}
	return verdicts
}
