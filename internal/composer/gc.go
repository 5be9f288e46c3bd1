// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// garbageCollect deletes the objects that are no longer desired, unless they are held.
func (s *scope) garbageCollect(ctx context.Context) error {
	// This precedes every write that depends on the pipeline's result.
	if err := s.in.Record.ValidateCaches(ctx, false); err != nil {
		return err
	}
	var undesired []*render.Observation
	for _, o := range s.plan.Delete {
		switch {
		case o.Object.GetDeletionTimestamp() != nil:
			s.out.Terminating = append(s.out.Terminating, o)
		case s.in.XR.IsDeleting() && s.draft.DesiresName(o):
			// It may manage the data of its successor, which the teardown has yet to save.
		default:
			undesired = append(undesired, o)
		}
	}
	allowed, err := s.decide(ctx, undesired)
	if err != nil {
		return err
	}
	s.removeInOrder(ctx, s.withoutCredentials(allowed))
	return s.checkFinished(ctx)
}

func (s *scope) removeUndesired(ctx context.Context, objects []*render.Observation) {
	for _, o := range objects {
		err := s.detachUsage(ctx, o)
		if err == nil {
			err = s.remove(ctx, o)
		}
		if err != nil {
			s.deleteErrs = append(s.deleteErrs, fmt.Errorf("resource %q: cannot delete %s, which is no longer desired: %w", o.Name, o.Ref, err))
		}
	}
}

// decide returns the undesired objects to delete now.
func (s *scope) decide(ctx context.Context, undesired []*render.Observation) (allowed []*render.Observation, _ error) {
	if s.in.Inheritance != nil {
		s.in.Inheritance.update(&s.state, s.plan, s.pipeline.Confined)
	}
	slices.SortFunc(undesired, func(a, b *render.Observation) int { return strings.Compare(a.Ref.String(), b.Ref.String()) })
	facts, err := s.gatherFacts(ctx, undesired)
	if err == nil {
		err = s.holdForDefinitions(ctx, facts)
	}
	if err != nil {
		return nil, err
	}
	decision, err := s.in.Deletions.DecideDeletions(ctx, undesired, facts, s.inputs())
	if err != nil {
		return nil, err
	}
	s.out.Decision, s.out.Nested = &decision, s.nestedWithHolds()
	s.out.Observed = slices.DeleteFunc(slices.Concat(s.state.Observed, s.state.Unverified), func(o *render.Observation) bool {
		return s.state.HasDetached(o.Object) && !s.state.Controls(o.Object)
	})
	if !s.in.Preview {
		s.keepUndesired(ctx, facts.Candidates)
		return s.prepareDue(ctx, facts.Candidates), nil
	}
	for i, c := range facts.Candidates {
		if c.Incomplete == "" {
			allowed = append(allowed, undesired[i])
		}
	}
	return allowed, nil
}

func (s *scope) nestedWithHolds() (nested []xr.XR) {
	for _, o := range s.state.Observed {
		if xr.Of(o.Object).HasCondition(commonv1.TypeDeletionsHeld) && !slices.Contains(s.plan.Delete, o) {
			nested = append(nested, xr.Of(o.Object))
		}
	}
	return nested
}

// keepUndesired ties the undesired objects, and their holds, to the XR across a backup and restore.
func (s *scope) keepUndesired(ctx context.Context, candidates []deletion.Candidate) {
	for i, v := range s.out.Decision.Verdicts {
		o := s.leaving[i][0].Observation
		if (v.NeedsConsent || o.Restored) && !v.IsDue() && !s.draft.DesiresName(o) {
			s.plan.GeneratedNames[o.Name] = o.Ref.Name
		}
		if err := s.keepOne(ctx, o, candidates[i], v); err != nil {
			s.deleteErrs = append(s.deleteErrs, fmt.Errorf("resource %q: cannot update %s, which is no longer desired: %w", o.Name, o.Ref, err))
		}
	}
}

// keepOne adopts a restored object only once no hold depends on the fact that it was restored.
func (s *scope) keepOne(ctx context.Context, o *render.Observation, c deletion.Candidate, v deletion.Verdict) (err error) {
	switch {
	case !o.Restored:
		if v.NeedsConsent && !v.IsDue() && !o.IsMarkedHeld() {
			_, err = s.update(ctx, o, object{"metadata": object{"annotations": object{v1.AnnotationHeld: c.Objects[0].Composition}}})
		}
	case c.Unknown != "":
	case v.NeedsConsent && s.in.XR.OwnHold().Lists(o.Object.GetUID()), !v.NeedsConsent && c.Incomplete == "":
		err = s.adoptUndesired(ctx, o)
	}
	return err
}

func (s *scope) adoptUndesired(ctx context.Context, o *render.Observation) error {
	adopted := o.Object.DeepCopy()
	if err := errors.Join(s.state.SetController(adopted), s.confirmXR(ctx)); err != nil {
		return err
	}
	_, err := s.update(ctx, o, object{"metadata": object{"ownerReferences": adopted.GetOwnerReferences()}})
	return err
}

// prepareDue returns the objects that are due and ready for their deletion. Of those that a user has
// confirmed, it returns all or none.
func (s *scope) prepareDue(ctx context.Context, candidates []deletion.Candidate) []*render.Observation {
	var free, confirmed []*render.Observation
	for i, v := range s.out.Decision.Verdicts {
		if candidates[i].Unknown != "" {
			continue
		}
		o := s.leaving[i][0].Observation
		ready, err := s.syncTwins(ctx, s.leaving[i], v)
		if ready && v.IsDue() && v.NeedsConsent {
			ready, err = s.prepareDeletion(ctx, s.leaving[i], v.Resources)
		}
		if err != nil {
			s.deleteErrs = append(s.deleteErrs, fmt.Errorf("resource %q, which is no longer desired: %w", o.Name, err))
		}
		switch {
		case !v.IsDue():
		case !ready:
			s.out.Preparing = true
		case v.NeedsConsent:
			confirmed = append(confirmed, o)
		default:
			free = append(free, o)
		}
	}
	if s.out.Preparing {
		return free
	}
	return append(free, confirmed...)
}

// inputs returns everything that the pipeline and the decision read, except the XR and its revision.
func (s *scope) inputs() []dependency.Input {
	inputs := slices.Grow(slices.Clip(s.pipeline.Inputs), len(s.state.Observed)+len(s.state.Missing))
	for _, o := range s.state.Observed {
		inputs = append(inputs, dependency.NewInput(render.IdentityOf(o.Ref)))
	}
	for _, ref := range slices.Concat(s.state.Missing, s.out.Related) {
		inputs = append(inputs, dependency.NewInput(render.IdentityOf(ref)))
	}
	return inputs
}

// remove deletes the object. The UID precondition protects a recreated one.
func (s *scope) remove(ctx context.Context, o *render.Observation) error {
	s.applier.ForgetObject(s.applyRequest(o.Object, o.Resource))
	if o.Object.GetDeletionTimestamp() != nil {
		if slices.Contains(s.uncachedDeletions, o.Object.GetUID()) {
			// The cached copy would put the object back into its hold, which would then need a new confirmation.
			s.applier.MarkDeleted(s.applyRequest(o.Object, o.Resource))
		}
		return s.resumeDeleted(ctx, o)
	}
	write := history.StartWrite(ctx, "delete", o.Object, "")
	err := s.clientFor(o.Ref, o.Resource).Delete(ctx, o.Ref.Name, s.deleteOptions(o.Object))
	write.End(queryv1alpha1.WriteDelete, err)
	if err == nil {
		s.out.Wrote = append(s.out.Wrote, dependency.Write{Reference: o.Ref})
		s.out.Deleted = append(s.out.Deleted, o)
		s.applier.MarkDeleted(s.applyRequest(o.Object, o.Resource))
		return s.resumeDeleted(ctx, o)
	}
	s.out.DeleteNotFound = s.out.DeleteNotFound || apierrors.IsNotFound(err)
	if s.in.XR.IsDeleting() && apierrors.IsConflict(err) && apierror.IsWebhookDenial(err) {
		s.out.InUse = true // Usages and requirements order a teardown, so this is not a failure.
		return nil
	}
	// In both cases the observed object was already deleted, and a watch event will follow.
	if apierrors.IsNotFound(err) || patch.IsStale(err) {
		return nil
	}
	return apierror.Stable(err)
}

// An object is a JSON object.
type object = map[string]any

// patchMetadata applies a JSON merge patch to the object's labels or annotations.
func (s *scope) patchMetadata(ctx context.Context, o *render.Observation, field string, entries object) error {
	_, err := s.patch(ctx, o, object{"metadata": object{field: entries}})
	return err
}

// update is like patch, but only for the observed version. After a conflict it returns neither an object
// nor an error, because the event of the newer version enqueues the XR.
func (s *scope) update(ctx context.Context, o *render.Observation, body object, subresources ...string) (*unstructured.Unstructured, error) {
	metadataOf(body)["resourceVersion"] = o.Object.GetResourceVersion()
	stored, err := s.patch(ctx, o, body, subresources...)
	if stored != nil {
		s.out.Wrote = append(s.out.Wrote, dependency.Write{Reference: o.Ref})
	}
	if patch.IsStale(err) {
		s.out.CacheStale = true
		return nil, nil
	}
	return stored, err
}

// patch applies a JSON merge patch, and returns the stored object or nil. The UID protects a recreated
// object. An object that no longer exists is not an error.
func (s *scope) patch(ctx context.Context, o *render.Observation, body object, subresources ...string) (*unstructured.Unstructured, error) {
	metadataOf(body)["uid"] = o.Object.GetUID()
	data, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	write := history.StartWrite(ctx, "patch", o.Object, strings.Join(subresources, "/"))
	stored, err := s.clientFor(o.Ref, o.Resource).Patch(ctx, o.Ref.Name, types.MergePatchType, data, metav1.PatchOptions{}, subresources...)
	write.End(queryv1alpha1.WriteUpdate, err)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return stored, apierror.Stable(err)
}

func metadataOf(body object) object {
	if body["metadata"] == nil {
		body["metadata"] = object{}
	}
	return body["metadata"].(object)
}

func (s *scope) clientFor(ref dependency.Reference, resource schema.GroupVersionResource) dynamic.ResourceInterface {
	if ref.Namespace != "" {
		return s.client.Resource(resource).Namespace(ref.Namespace)
	}
	return s.client.Resource(resource)
}
