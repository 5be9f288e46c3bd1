// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// Two updates destroy data: one that changes an external name, and a destructive one, after which deleting a
// managed resource would destroy the external resource that it would orphan now. The second is confirmed like a
// deletion. Until then, no part of it is applied.

// mayBeDestructive returns the planned updates that look destructive.
func (p *planner) mayBeDestructive(observed map[render.Identity]*render.Observation) (found []model.Overwrite) {
	manager := model.FieldManagerOf(p.Job.XR)
	for _, res := range p.Apply {
		live := p.Observed.Adoptable[render.IdentityOf(res.Ref)]
		if o := observed[render.IdentityOf(res.Ref)]; o != nil {
			live = o.Object
		}
		if live == nil || cmp.Or(res.Err, res.Conflict) != nil || res.SameAs != nil || !model.IsCustom(res.Ref) {
			continue
		}
		existing := guard.Existing{State: &p.Observed.State, Ref: res.Ref, Object: live}
		if (guard.Update{Live: live, Desired: res.Object, Manager: manager}).IsDestructive() && !existing.MustNotApply() {
			found = append(found, model.Overwrite{Resource: res, Live: live})
		}
	}
	return found
}

// decideUpdates returns model.Guards.Updates, and updates the grace periods in the memory.
func (p *planner) decideUpdates(overwrites []model.Overwrite) map[types.UID]error {
	verdicts, periods := map[types.UID]error{}, &p.Memory.Updates
	var waiting []types.UID
	for _, u := range overwrites {
		switch uid := u.Live.GetUID(); {
		case p.around.StillOrphaning.Has(uid):
			verdicts[uid] = nil
		case p.around.Obstacle != nil, p.Job.IsPreview():
			verdicts[uid] = p.around.Obstacle
		case len(p.Desired.Pipeline.Withheld) > 0: // The grace period starts once the pipeline has its input.
			verdicts[uid] = model.ErrWaiting
		default:
			verdicts[uid], waiting = model.ErrWaiting, append(waiting, uid)
		}
	}
	periods.Update(waiting, p.Now)
	p.wakeAt(periods.Deadline(p.Job.GracePeriod))
	due := slices.DeleteFunc(waiting, func(uid types.UID) bool { return periods.InGracePeriod(uid, p.Job.GracePeriod) })
	if len(due) == 0 {
		return verdicts
	}
	if confirmed, _ := p.confirm(periods, model.Irreversible{Updates: due}); confirmed {
		for _, uid := range due {
			verdicts[uid] = nil
		}
	}
	return verdicts
}

// findRenames looks at all resources before any write, because the mistake that renames a database usually renames
// or omits its logins too.
func (p *planner) findRenames(observed map[render.Identity]*render.Observation) (guards model.Guards) {
	for _, res := range p.Apply {
		o, desired := observed[render.IdentityOf(res.Ref)], guard.ExternalNameOf(res.Object)
		if o == nil || guard.ExternalNameOf(o.Object) == desired {
			continue
		}
		update := guard.Update{Live: o.Object, Desired: res.Object, Manager: model.FieldManagerOf(p.Job.XR)}
		if update.Abandons() && guard.AddressClassOf(&p.Job, p.Observed.Rules, &model.Node{Observation: o}) == protect.Protected {
			guards.KeepsNames, guards.RefusesNames = true, guards.RefusesNames || desired != ""
		}
	}
	return guards
}
