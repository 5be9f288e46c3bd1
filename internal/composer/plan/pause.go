// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"
	"slices"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// The XR that holds an object pauses it, at any depth. The XR that controls the object resumes it, so a
// pause also ends if the holder or its status is lost.

// pauseOrResumeSharers pauses held managed resources, so that they do not enforce their old spec on
// a shared external resource. It resumes those that are about to be destroyed, because resumeDeleted
// would orphan them. ready is false if it resumes any. A teardown does not look for sharers, so it
// orphans all that is paused.
func (p *planner) pauseOrResumeSharers(o omission) (steps []model.Step, ready bool) {
	ready = true
	for i, n := range o.nodes {
		r := o.Resources[i]
		if xr.IsPausedByHold(n.Object) {
			if o.IsDue() && r.Effect == xr.EffectDestroys && !p.Job.XR.IsDeleting() {
				steps = append(steps, o.step("pause or resume", n, nil, update(n.Observation, protection.PausePatch(false))))
				ready = false
			}
			continue
		}
		isHeldSharer := r.SharedWith != "" && o.NeedsConsent && !o.IsDue()
		if !isHeldSharer || xr.Of(n.Object).Paused() {
			continue
		}
		// A nested XR would resume its object unless this XR's status already lists it.
		if n.Parent == nil || p.Job.XR.OwnHold().Lists(r.UID) {
			steps = append(steps, o.step("pause or resume", n, nil, update(n.Observation, protection.PausePatch(true))))
		}
	}
	return steps, ready
}

// resumes removes the marks of the objects that are desired again, and ends their pause unless an ancestor
// holds them.
func (p *planner) resumes() (steps []model.Step) {
	for _, o := range p.Observed.Composed {
		wasHeld := xr.IsPausedByHold(o.Object) || p.hasMark(o)
		if !wasHeld || slices.Contains(p.Delete, o) {
			continue
		}
		if writes, err := p.resume(o); len(writes) > 0 || err != nil {
			steps = append(steps, model.Step{Object: o, Writes: writes, Err: err, Failure: fmt.Sprintf("resource %q: cannot resume %s", o.Name, o.Ref)})
		}
	}
	return steps
}

func (p *planner) hasMark(o *model.Observation) bool {
	return o.IsMarkedHeld() || p.Observed.HasDetached(o.Object)
}

func (p *planner) resume(o *model.Observation) ([]model.Write, error) {
	desired := p.desiredAs(o)
	switch {
	case o.IsTerminating():
		return resumeDeleted(o), nil
	case desired == nil:
		return nil, nil
	case p.hasMark(o): // This write enqueues the XR, whose next reconcile ends any pause.
		return []model.Write{update(o, model.MetadataPatch("annotations", map[string]any{v1.AnnotationHeld: nil, v1.AnnotationDetached: nil}))}, nil
	case p.surroundings.Ancestors.Err != nil:
		return nil, p.surroundings.Ancestors.Err
	case p.isHeldFromAbove(o):
		return nil, nil
	}
	writes := []model.Write{{Op: model.VerifyXR, Object: o}} // The XR's deletion may have ended the ancestor's hold.
	bound := p.surroundings.Bound[o.Object.GetUID()]
	for _, x := range bound.Objects { // The XR of a nested claim has no parent XR to resume it.
		if model.Owns(o.Object, x.Object) && xr.IsPausedByHold(x.Object) {
			writes = append(writes, update(x, protection.PausePatch(false)))
		}
	}
	return append(writes, model.Write{Op: model.Resume, Object: o, Desired: desired.Object}), bound.Err
}

// isHeldFromAbove also reports true during a deletion, which ends the hold but not the need to orphan.
func (p *planner) isHeldFromAbove(o *model.Observation) bool {
	return p.Job.XR.IsDeleting() || slices.ContainsFunc(p.surroundings.Ancestors.Objects, func(a *model.Observation) bool {
		return xr.Of(a.Object).IsDeleting() || xr.Of(a.Object).OwnHold().Lists(o.Object.GetUID())
	})
}

// resumeDeleted lets the controller of a paused object finish its deletion. The same write makes a
// managed resource orphan its external resource, which belongs to its sharer. That sharer may need
// the resource's Secrets, so those are detached first.
func resumeDeleted(o *model.Observation) (writes []model.Write) {
	if !xr.IsPausedByHold(o.Object) {
		return nil
	}
	if protection.OrphansWithXR(o.Object) && len(protection.NamedSecrets(o.Object)) > 0 {
		writes = append(writes, model.Write{Op: model.DetachSecret, Object: o})
	}
	patch := protection.PausePatch(false)
	if spec, _ := protection.OrphanSpec(o.Object); len(spec) > 0 && model.EffectOf(o.Object) == xr.EffectDestroys {
		patch["spec"] = spec
	}
	return append(writes, model.Write{Op: model.Patch, Object: o, Patch: patch})
}
