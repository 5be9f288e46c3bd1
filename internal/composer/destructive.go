// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// A destructive update is one after which deleting a managed resource would destroy the external resource
// that it would orphan now. It is confirmed like a deletion. Until then, no part of it is applied.

var (
	errWaiting       = errors.New("the update is not confirmed yet") // never reported
	errBelowDeletion = errors.New("the XR, or an XR or claim above it, is being deleted or is gone")
)

// isDestructive reports whether the request, and the resume that follows it, may be a destructive update.
// It assumes that a policy that the request removes gets the default, which destroys.
func isDestructive(req apply.Request) bool {
	if req.Live == nil || !protect.Orphans(req.Live) {
		return false
	}
	desired, _ := req.Object.Object["spec"].(object)
	policies := object{}
	for _, field := range protect.PolicyFields {
		if desired[field] != nil || hasApplied(req, "spec", field) {
			policies[field] = desired[field]
		}
	}
	return !orphansAfterResume(withSpec(req.Live, policies), req.Object)
}

// orphansAfterResume includes the policies that resume restores after an unfinished prune.
func orphansAfterResume(applied, desired *unstructured.Unstructured) bool {
	if xr.IsPausedByHold(applied) {
		restored, _ := resumePatch(&render.Observation{Object: applied}, desired)["spec"].(object)
		applied = withSpec(applied, restored)
	}
	return protect.Orphans(applied)
}

// withSpec returns a shallow copy of the object with some fields of its spec replaced.
func withSpec(obj *unstructured.Unstructured, fields object) *unstructured.Unstructured {
	stored, _ := obj.Object["spec"].(object)
	spec := object{}
	maps.Copy(spec, stored)
	maps.Copy(spec, fields)
	content := maps.Clone(obj.Object)
	content["spec"] = spec
	return &unstructured.Unstructured{Object: content}
}

// confirmUpdates decides the destructive updates. It precedes all writes, because it can ask for another
// run of the pipeline.
func (s *scope) confirmUpdates(ctx context.Context) error {
	s.observations, s.updates = make(map[render.Identity]*render.Observation, len(s.state.Observed)), map[types.UID]error{}
	for _, o := range s.state.Observed {
		s.observations[render.IdentityOf(o.Ref)] = o
	}
	destructive := s.findDestructive(ctx)
	if len(destructive) > 0 {
		switch err := s.checkAncestors(ctx); {
		case apierror.IsWatchStarting(err):
			return err
		case err != nil, s.in.Preview:
			s.decideUpdates(destructive, err)
			destructive = nil
		case len(s.out.Withheld) > 0:
			s.decideUpdates(destructive, errWaiting)
			destructive = nil // Their grace period starts once the pipeline has its input.
		default:
			s.decideUpdates(destructive, errWaiting)
		}
	}
	if s.in.ConfirmUpdates == nil {
		return nil
	}
	confirmed, err := s.in.ConfirmUpdates(ctx, destructive, s.inputs)
	s.decideUpdates(confirmed, nil)
	return err
}

func (s *scope) decideUpdates(objects []types.UID, verdict error) {
	for _, uid := range objects {
		s.updates[uid] = verdict
	}
}

// findDestructive returns the objects whose planned update is destructive.
func (s *scope) findDestructive(ctx context.Context) (found []types.UID) {
	for _, res := range s.plan.Apply {
		if cmp.Or(res.Err, res.Conflict) != nil || res.SameAs != nil || !isCustom(res.Ref) {
			continue
		}
		objects := s.informers[render.IdentityOf(res.Ref)]
		req := s.applyRequest(res.Object, objects.Resource())
		if o := s.observations[render.IdentityOf(res.Ref)]; o != nil {
			req.Live = o.Object
		} else {
			req.Live, _ = objects.Get(ctx, res.Ref.Namespace, res.Ref.Name) // prepare reports the error.
		}
		switch req.Epoch = objects.Epoch(); {
		case !isDestructive(req), s.state.IsForeign(req.Live), s.mustNotApply(res.Ref, req.Live):
		case s.stillOrphans(ctx, req):
			s.updates[req.Live.GetUID()] = nil
		default:
			found = append(found, req.Live.GetUID())
		}
	}
	return found
}

// stillOrphans reports whether a default, another field manager or admission keeps the object orphaning.
// Such an object would otherwise wait again after each apply.
func (s *scope) stillOrphans(ctx context.Context, req apply.Request) bool {
	if s.in.Preview {
		return false
	}
	applied := s.applier.Predict(ctx, req)
	return applied != nil && orphansAfterResume(applied, req.Object)
}

// checkAncestors returns errBelowDeletion if the pipeline may have lost an input to the deletion of the XR
// or of an ancestor. It must follow the pipeline, and reads the API server: the watch of that input can be
// ahead of the ancestor's.
func (s *scope) checkAncestors(ctx context.Context) error {
	child := s.in.XR.Unstructured
	for range 2 * maxOwnerDepth {
		if child.GetDeletionTimestamp() != nil {
			return errBelowDeletion
		}
		ref := parentRef(child)
		if s.in.Preview || !s.mayBeParent(ctx, ref, child) {
			break
		}
		parent, err := s.readParent(ctx, ref)
		switch {
		case apierrors.IsForbidden(err):
			return nil // The operator can read every XR and claim.
		case err != nil:
			return fmt.Errorf("cannot read an XR or claim above the XR: %w", err)
		case parent == nil || !render.Owns(parent, child):
			return errBelowDeletion
		}
		child = parent
	}
	return nil
}

// mayBeParent keeps a tenant's references from probing other kinds and namespaces. It needs no XRD for a
// composed child, because the parent's may be gone too.
func (s *scope) mayBeParent(ctx context.Context, ref dependency.Reference, child *unstructured.Unstructured) bool {
	return isCustom(ref) && (child.GetNamespace() == "" || child.GetNamespace() == ref.Namespace) &&
		(xr.Of(child).IsComposed() || s.composesOthers(ctx, ref))
}

// readParent returns nil if the object or its kind does not exist.
func (s *scope) readParent(ctx context.Context, ref dependency.Reference) (*unstructured.Unstructured, error) {
	cached, err := s.read(ctx, ref)
	switch {
	case cached != nil:
		return s.readLive(ctx, cached.Ref, cached.Resource)
	case errors.Is(err, errUnserved):
		return nil, nil
	}
	return nil, err
}

// guardPolicy defers a destructive update that confirmUpdates has not allowed. It checks the version on
// which the apply is conditional. It may be called concurrently.
func (s *scope) guardPolicy(task *applyTask, req apply.Request) error {
	if !isDestructive(req) {
		return nil
	}
	verdict, decided := s.updates[req.Live.GetUID()]
	if decided && verdict == nil || s.in.Preview && !decided {
		return nil
	}
	task.deferred = true
	if task.undecided, task.waiting = !decided, !decided || errors.Is(verdict, errWaiting); task.waiting {
		return nil
	}
	return fmt.Errorf("cannot update %s so that its deletion destroys its external resource: %w. "+
		"To confirm the update, change the policy with `kubectl edit %s`", task.resource.Ref, verdict, KubectlTarget(task.resource.Ref))
}

// reportGuards adds the effects of guardExternalName and guardPolicy to the output.
func (s *scope) reportGuards(task *applyTask) {
	res := task.resource
	s.out.Preparing = s.out.Preparing || task.undecided
	if task.deferred {
		s.deferred = append(s.deferred, render.IdentityOf(res.Ref))
	}
	if !s.in.Preview || task.stored == nil || task.request.Live == nil {
		return
	}
	if task.keptName {
		s.out.Notes = append(s.out.Notes, fmt.Sprintf("resource %q: the pipeline no longer sets the external name of the protected %s, which keeps it", res.Name, res.Ref))
	}
	if protect.Orphans(task.request.Live) && !orphansAfterResume(task.stored, res.Object) {
		s.out.Notes = append(s.out.Notes, fmt.Sprintf(
			"resource %q: deleting %s would no longer orphan its external resource, but destroy it. The update waits for the deletion grace period", res.Name, res.Ref))
	}
}
