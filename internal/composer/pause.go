// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// The XR that holds an object pauses it, at any depth. The XR that controls the object resumes it, so a
// pause also ends if the holder or its status is lost.

// syncTwins keeps held managed resources from enforcing their old spec on a shared external resource.
// It resumes those that are about to be destroyed, because resumeDeleted would orphan them, and reports
// whether there was none. A teardown does not look for twins, so it orphans all that is paused.
func (s *scope) syncTwins(ctx context.Context, nodes []*node, v deletion.Verdict) (ready bool, failure error) {
	ready = true
	for i, n := range nodes {
		var err error
		switch r := v.Resources[i]; {
		case xr.IsPausedByHold(n.Object):
			if v.IsDue() && r.Effect == xr.EffectDestroys && !s.in.XR.IsDeleting() {
				_, err = s.update(ctx, n.Observation, render.PausePatch(false))
				ready = false
			}
		case !r.Shared, !v.NeedsConsent, v.IsDue(), xr.Of(n.Object).Paused():
		case n.parent == nil || s.in.XR.OwnHold().Lists(r.UID): // A nested XR resumes what no status lists.
			_, err = s.update(ctx, n.Observation, render.PausePatch(true))
		}
		failure = errors.Join(failure, wrapFor("pause or resume", n, err))
	}
	return ready, failure
}

// resume removes the marks of the objects that are desired again, and ends their pause unless an ancestor
// holds them. It follows the apply, so that a provider never sees the former spec.
func (s *scope) resume(ctx context.Context) error {
	for _, o := range s.state.Observed {
		if !xr.IsPausedByHold(o.Object) && !s.hasMark(o) || slices.Contains(s.plan.Delete, o) {
			continue
		}
		if err := s.resumeOne(ctx, o); err != nil {
			s.deleteErrs = append(s.deleteErrs, fmt.Errorf("resource %q: cannot resume %s: %w", o.Name, o.Ref, err))
		}
	}
	return nil
}

func (s *scope) hasMark(o *render.Observation) bool {
	return o.IsMarkedHeld() || s.state.HasDetached(o.Object)
}

func (s *scope) resumeOne(ctx context.Context, o *render.Observation) error {
	if o.Object.GetDeletionTimestamp() != nil {
		return s.resumeDeleted(ctx, o)
	}
	desired := slices.IndexFunc(s.plan.Apply, func(res *render.Resource) bool { return render.IdentityOf(res.Ref) == render.IdentityOf(o.Ref) })
	if desired < 0 || slices.Contains(s.deferred, render.IdentityOf(o.Ref)) {
		return nil
	}
	applied, patch := *o, object{"metadata": object{"annotations": object{v1.AnnotationHeld: nil, v1.AnnotationDetached: nil}}}
	applied.Object = s.afterApply(o)
	if !s.hasMark(o) { // Otherwise the event of this patch leads to the next.
		if held, err := s.isHeldFromAbove(ctx, o); held || err != nil {
			return err
		}
		if err := s.confirmXR(ctx); err != nil { // Its deletion may have ended the ancestor's hold.
			return err
		}
		if resumed, err := s.resumeBoundXR(ctx, o); !resumed {
			return err
		}
		patch = resumePatch(&applied, s.plan.Apply[desired].Object)
	}
	_, err := s.update(ctx, &applied, patch)
	return err
}

// isHeldFromAbove also reports true during a deletion, which ends the hold but not the need to orphan.
func (s *scope) isHeldFromAbove(ctx context.Context, o *render.Observation) (bool, error) {
	ancestors, err := s.ancestors(ctx)
	return s.in.XR.IsDeleting() || slices.ContainsFunc(ancestors, func(a *render.Observation) bool {
		return xr.Of(a.Object).IsDeleting() || xr.Of(a.Object).OwnHold().Lists(o.Object.GetUID())
	}), err
}

// resumeBoundXR resumes the XR of a nested claim, which no XR controls.
func (s *scope) resumeBoundXR(ctx context.Context, claim *render.Observation) (resumed bool, err error) {
	ref, isClaim := render.BoundXR(claim.Object)
	if !isClaim {
		return true, nil
	}
	bound, err := s.read(ctx, ref)
	if bound == nil || !render.Owns(claim.Object, bound.Object) || !xr.IsPausedByHold(bound.Object) {
		return err == nil, err
	}
	stored, err := s.update(ctx, bound, render.PausePatch(false))
	return stored != nil, err
}

// resumePatch undoes a pause and an unfinished prune, except in the fields that the pipeline sets.
func resumePatch(o *render.Observation, desired *unstructured.Unstructured) object {
	patch := render.PausePatch(false)
	if xr.Of(desired).Paused() {
		unstructured.RemoveNestedField(patch, "metadata", "annotations", v1.AnnotationPaused)
	}
	var former object
	if json.Unmarshal([]byte(o.Object.GetAnnotations()[v1.AnnotationPausedByHold]), &former) == nil && former != nil {
		spec, _ := desired.Object["spec"].(object)
		policies, _ := protect.OrphanSpec(o.Object) // A tenant may be able to write the annotation.
		maps.DeleteFunc(former, func(field string, _ any) bool { return spec[field] != nil || policies[field] == nil })
		patch["spec"] = former
	}
	return patch
}

// resumeDeleted lets the controller of a paused object finish its deletion. The same write makes a
// managed resource orphan its external resource, which belongs to its twin.
func (s *scope) resumeDeleted(ctx context.Context, o *render.Observation) error {
	if !xr.IsPausedByHold(o.Object) {
		return nil
	}
	patch := render.PausePatch(false)
	if spec, _ := protect.OrphanSpec(o.Object); len(spec) > 0 && EffectOf(o.Object) == xr.EffectDestroys {
		patch["spec"] = spec
	}
	_, err := s.patch(ctx, o, patch)
	return err
}

// DeletePaused deletes the resources of a deleting XR that a hold has paused. The garbage collector
// alone would leave them terminating forever. It makes no request if there are none.
func (c *Composer) DeletePaused(ctx context.Context, in Input) (Output, error) {
	s := c.newScope(in)
	if s.limitReferences(ctx) != nil {
		return s.out, nil //nolint:nilerr // Invalid references must not block the deletion.
	}
	var failure error
	for _, ref := range s.state.ResourceRefs() {
		if !isCustom(ref) {
			continue
		}
		switch o, err := s.read(ctx, ref); {
		case apierror.IsWatchStarting(err):
			return s.out, err
		case o != nil && xr.IsPausedByHold(o.Object):
			failure = errors.Join(failure, s.deletePaused(ctx, o))
		}
	}
	return s.out, failure
}

func (s *scope) deletePaused(ctx context.Context, o *render.Observation) (err error) {
	// The cache may not show yet that the XR's deletion has orphaned the object.
	if o.Object, err = s.readLive(ctx, o.Ref, o.Resource); o.Object == nil || !s.state.Controls(o.Object) {
		return err
	}
	// If a Usage denies the deletion, the garbage collector repeats it.
	if err = s.remove(ctx, o); err == nil && s.out.InUse {
		err = s.resumeDeleted(ctx, o)
	}
	return wrapFor("delete the paused", &node{Observation: o}, err)
}
