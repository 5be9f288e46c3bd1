// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ErrOrphaned means that a deleting XR has composed resources, but controls none of them. That is
// the only evidence of an orphaning deletion once the garbage collector has removed its finalizer.
var ErrOrphaned = errors.New("the XR's resources were orphaned")

// DeleteAll deletes the resources that a deleting XR controls, without running the pipeline or asking
// the DeletionGate. The output is Finished when none is left. Composed Usages keep their labels, and
// therefore protect their objects until the using objects are gone.
func (c *Composer) DeleteAll(ctx context.Context, in Input) (Output, error) {
	s, err := c.find(ctx, in)
	if err == nil {
		err = s.checkOrphaned(ctx)
	}
	if err != nil {
		return s.out, err
	}
	err = s.syncGuards(ctx, s.removeAll(ctx, s.controlled()))
	s.out.Finished = err == nil && len(s.out.Remaining) == 0
	return s.out, err
}

// Release leaves the resources of a deleting XR to the garbage collector, and removes their guards.
// Under foreground propagation it deletes the guarded resources instead, because the garbage collector
// backs off for many minutes after denials. The output is Finished unless a denial delays that.
func (c *Composer) Release(ctx context.Context, in Input) (Output, error) {
	in.Guarded = false
	s, err := c.find(ctx, in)
	if in.XR.HasFinalizer(metav1.FinalizerDeleteDependents) {
		guarded := slices.DeleteFunc(s.controlled(), func(o *render.Observation) bool { return !xr.IsGuardedBy(o.Object, in.XR) })
		err = errors.Join(err, s.removeAll(ctx, guarded))
	}
	if s.out.Finished = !s.out.InUse; s.out.Finished {
		err = s.syncGuards(ctx, err)
	}
	return s.out, err
}

// SyncGuards adds or removes the guard labels of an XR that cannot run its pipeline. Like
// DeleteAll, it can return ErrOrphaned.
func (c *Composer) SyncGuards(ctx context.Context, in Input) (Output, error) {
	s, err := c.find(ctx, in)
	if err == nil {
		err = s.checkOrphaned(ctx)
	}
	err = s.syncGuards(ctx, err)
	return s.out, err
}

// find returns a scope that has found the XR's objects, or only some of them after an error.
func (c *Composer) find(ctx context.Context, in Input) (*scope, error) {
	s := c.newScope(in)
	s.withoutPipeline = true
	for _, phase := range []func(context.Context) error{s.limitReferences, s.observe, s.observeUnreferenced} {
		if err := phase(ctx); err != nil {
			return s, err
		}
	}
	for _, o := range s.found {
		s.out.Composed = append(s.out.Composed, o.Ref)
	}
	return s, nil
}

func (s *scope) addFound(o *render.Observation) {
	isSame := func(other *render.Observation) bool { return render.IdentityOf(other.Ref) == render.IdentityOf(o.Ref) }
	if s.in.XR.DeletionPolicy() == "" && !s.in.Guarded || slices.ContainsFunc(s.found, isSame) {
		return
	}
	s.found = append(s.found, o)
	if s.in.XR.IsDeleting() && s.state.Controls(o.Object) {
		s.out.Remaining = append(s.out.Remaining, o.Ref.GVK.Kind+"/"+o.Ref.Name)
		slices.Sort(s.out.Remaining)
	}
}

func (s *scope) controlled() []*render.Observation {
	return slices.DeleteFunc(slices.Clone(s.found), func(o *render.Observation) bool { return !s.state.Controls(o.Object) })
}

func (s *scope) checkOrphaned(context.Context) error {
	isOrphan := func(o *render.Observation) bool {
		return o.Name != "" && o.Object.GetDeletionTimestamp() == nil && !s.state.IsForeign(o.Object)
	}
	if s.in.XR.IsDeleting() && len(s.out.Remaining) == 0 && slices.ContainsFunc(s.found, isOrphan) {
		return ErrOrphaned
	}
	return nil
}

// isLeftBehind reports whether a deleting XR has lost control of a resource. An apply would restore
// the owner reference, which a user may have removed to keep the object.
func (s *scope) isLeftBehind(ref dependency.Reference, existing *unstructured.Unstructured) bool {
	return s.in.XR.IsDeleting() && existing != nil && !s.state.Controls(existing) && s.state.ObservedAt(ref) != nil
}

func (s *scope) removeAll(ctx context.Context, objects []*render.Observation) (failure error) {
	for _, o := range objects {
		if err := s.remove(ctx, o); err != nil {
			failure = errors.Join(failure, fmt.Errorf("resource %q: cannot delete %s: %w", o.Name, o.Ref, err))
		}
	}
	return failure
}

func (s *scope) checkFinished(ctx context.Context) (err error) {
	if s.in.XR.IsDeleting() && s.in.ConfirmEnd != nil && len(s.plan.Apply)+len(s.plan.Delete)+len(s.out.Remaining)+len(s.out.Withheld) == 0 {
		s.out.Finished, err = s.in.ConfirmEnd(ctx, s.inputs())
	}
	return err
}

// syncGuards corrects the guard labels that no apply has corrected: those of undesired and
// orphaned objects, and all of them if the pipeline failed. It adds its errors to failure.
func (s *scope) syncGuards(ctx context.Context, failure error) error {
	for _, o := range s.found {
		object := s.afterApply(o)
		want := s.in.Guarded && s.state.Controls(object)
		if want == xr.IsGuardedBy(object, s.in.XR) || object.GetDeletionTimestamp() != nil || slices.Contains(s.out.Deleted, o) {
			continue
		}
		var value any
		if want {
			value = s.in.XR.GetUID()
		}
		if err := s.patchMetadata(ctx, o, "labels", map[string]any{xr.LabelTeardownGuard: value}); err != nil {
			failure = errors.Join(failure, fmt.Errorf("resource %q: cannot update the label %s of %s: %w", o.Name, xr.LabelTeardownGuard, o.Ref, err))
			continue
		}
		s.out.Wrote = append(s.out.Wrote, dependency.Write{Reference: o.Ref})
	}
	return failure
}

// afterApply returns the latest version of the object that this attempt has received.
func (s *scope) afterApply(o *render.Observation) *unstructured.Unstructured {
	for _, res := range s.out.Resources {
		if res.Object != nil && render.IdentityOf(res.Ref) == render.IdentityOf(o.Ref) {
			return res.Object
		}
	}
	return o.Object
}
