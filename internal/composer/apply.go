// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
	"github.com/crosswatch-io/crosswatch/internal/kube/patch"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// An applyTask is the apply of one resource. Only send may run on another goroutine.
type applyTask struct {
	resource *render.Resource
	objects  Objects
	request  apply.Request

	stored  *unstructured.Unstructured // nil unless the apply succeeded
	outcome apply.Outcome
	adopted bool
	invalid bool // the API server rejected the object as invalid
	err     error
	writes  history.Buffer

	// deferred is true if a guard kept the request from being sent. waiting is true if that was a destructive
	// update that may still be confirmed, and undecided if confirmUpdates had not seen it.
	deferred, waiting, undecided bool
	keptName                     bool // the pipeline has stopped setting an external name that stays
}

// apply applies every planned resource. It continues after an error, so that a consequent failure
// cannot hide the root cause. Results are reported in plan order, whichever request ends first.
func (s *scope) apply(ctx context.Context) error {
	tasks := make(map[*render.Resource]*applyTask, len(s.plan.Apply))
	var stages [stageCount][]*applyTask
	for _, res := range s.plan.Apply {
		task := &applyTask{resource: res, err: cmp.Or(res.Err, res.Conflict)}
		if tasks[res] = task; task.err == nil && res.SameAs == nil {
			stage := stageOf(res.Ref.GVK.GroupKind())
			stages[stage] = append(stages[stage], task)
		}
	}
	for _, stage := range stages {
		s.limiter.run(len(stage), func(i int) func() {
			task := stage[i]
			s.prepare(ctx, task, s.informers[render.IdentityOf(task.resource.Ref)])
			return func() { s.send(ctx, task) }
		})
		for _, task := range stage {
			task.writes.Flush()
		}
	}
	for _, res := range s.plan.Apply {
		s.report(tasks[res])
		task := tasks[cmp.Or(res.SameAs, res)]
		// A failed update leaves the existing resource as ready as the pipeline found it. As in
		// Crossplane, the pipeline also decides for an invalid resource.
		stored := task.stored
		if stored == nil {
			stored = s.state.ObservedAt(res.Ref)
		}
		canBeReady := task.err == nil || task.invalid || stored != nil
		s.out.Resources = append(s.out.Resources, ComposedStatus{
			Name: res.Name, Ref: res.Ref, Ready: res.Ready && canBeReady, Object: stored, Secret: s.secretOfTerminating(stored), Err: task.err, Waiting: task.waiting,
		})
	}
	return nil
}

// prepare builds the request. It is separate from send because Objects need not be safe for
// concurrent use.
func (s *scope) prepare(ctx context.Context, task *applyTask, objects Objects) {
	res := task.resource
	req := s.applyRequest(res.Object, objects.Resource())
	req.Epoch = objects.Epoch()
	req.Live, task.err = objects.Get(ctx, res.Ref.Namespace, res.Ref.Name)
	if s.applier.IsStale(req) {
		req.Live = s.state.ObservedAt(res.Ref)
	}
	task.objects, task.request = objects, req
}

// maxApplyAttempts limits the attempts to apply a resource that another controller keeps updating.
const maxApplyAttempts = 10

// send makes the task's API requests, if any are needed. Of the scope, it modifies only xrDeleted.
//
// An update is conditional on the version whose owner references were checked. Otherwise it could
// restore a reference that the garbage collector has just removed to orphan the object.
func (s *scope) send(ctx context.Context, task *applyTask) {
	ctx = task.writes.Capture(ctx)
	task.request.OptimisticLock = true
	for attempt := 1; task.err == nil && !s.xrDeleted.Load(); attempt++ {
		s.sendOnce(ctx, task)
		if !patch.IsStale(task.err) || attempt == maxApplyAttempts {
			return
		}
		task.request.Live, task.err = s.readLive(ctx, task.resource.Ref, task.request.Resource)
	}
}

// readLive reads an object from the API server. It returns nil if there is none.
func (s *scope) readLive(ctx context.Context, ref dependency.Reference, resource schema.GroupVersionResource) (*unstructured.Unstructured, error) {
	live, err := s.clientFor(ref, resource).Get(ctx, ref.Name, metav1.GetOptions{})
	if apierror.IsObjectNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot check whether %s exists: %w", ref, apierror.Stable(err))
	}
	return live, nil
}

func (s *scope) sendOnce(ctx context.Context, task *applyTask) {
	ref, req := task.resource.Ref, task.request
	existing, err := s.existingObject(ctx, ref, req)
	if err != nil {
		task.err = err
		return
	}
	if s.mustNotApply(ref, existing) {
		return
	}
	adopting, err := s.checkOwner(ref, req.Resource, existing)
	if err != nil {
		task.err = err
		return
	}
	if req.Live, err = s.applier.MigrateManagedFields(ctx, req); err != nil {
		task.err = fmt.Errorf("cannot take over the fields of %s: %w", ref, err)
		return
	}
	if existing = cmp.Or(req.Live, existing); existing != nil && !s.state.Controls(existing) {
		if err := s.confirmXR(ctx); err != nil {
			task.err = fmt.Errorf("cannot adopt %s: %w", ref, err)
			return
		}
	}
	if req.Live, err = s.forgetDeletionAttempt(ctx, ref, req); err != nil {
		task.err = err
		return
	}
	if req, task.err = s.guardUpdate(ctx, task, req); task.err == nil && !task.deferred {
		s.write(ctx, task, req)
		task.adopted = adopting && task.err == nil
	}
}

// write sends a request that has passed all checks.
func (s *scope) write(ctx context.Context, task *applyTask, req apply.Request) {
	// After the cache was read, a claim can create or bind an XR, and a managed resource can appear.
	req.CreateOnly = s.isClaimable(ctx, req) || !s.in.Preview && protect.IsManaged(req.Object)
	req.Object = xr.WithoutEmptyReferences(req.Object, req.Live, req.FieldManager)
	if req.Live == nil {
		// A response never creates an object twice. Even an apply that fails may create it.
		s.runner.Evict(req.Owner)
	}
	var err error
	if task.stored, task.outcome, err = s.applier.Apply(ctx, req); err != nil {
		task.err, task.invalid = fmt.Errorf("cannot apply %s: %w", task.resource.Ref, err), apierrors.IsInvalid(err)
	}
}

// guardUpdate handles the two updates that destroy data. It returns the request to send, unless it defers
// the task.
func (s *scope) guardUpdate(ctx context.Context, task *applyTask, req apply.Request) (_ apply.Request, err error) {
	if req.Live == nil {
		return req, nil
	}
	if req, err = s.guardExternalName(ctx, task, req); err != nil || task.deferred {
		return req, err
	}
	return req, s.guardPolicy(task, req)
}

// mustNotApply reports whether an apply could undo what keeps an object's data: the removal of its
// owner reference in a teardown, or the policy of a terminating managed resource.
func (s *scope) mustNotApply(ref dependency.Reference, existing *unstructured.Unstructured) bool {
	return s.isLeftBehind(ref, existing) || existing != nil && existing.GetDeletionTimestamp() != nil && s.state.Controls(existing) && protect.Orphans(existing)
}

// report adds the effects of a finished task to the output.
func (s *scope) report(task *applyTask) {
	res := task.resource
	s.reportGuards(task)
	// A dry run keeps the resource version, so its outcome is always Unchanged.
	if s.in.Preview || task.outcome != apply.Unchanged {
		s.reportExternalName(res, task.request.Live, task.stored)
	}
	if task.outcome != apply.Unchanged {
		if cache, ok := task.objects.(CachedObjects); ok {
			cache.Wrote(task.stored)
		}
		s.out.CacheStale = true
		s.out.Wrote = append(s.out.Wrote, dependency.Write{Reference: res.Ref, DriftCorrected: task.outcome == apply.DriftCorrected})
	}
	if task.invalid {
		s.warn(ReasonInvalidResource, "resource %q: %s", res.Name, task.err)
	}
	if task.adopted {
		s.out.Adopted = append(s.out.Adopted, res.Ref)
	}
}

// existingObject returns the object that the request would overwrite, or nil. With ForbidAdoption,
// it also finds an object that is not cached yet.
func (s *scope) existingObject(ctx context.Context, ref dependency.Reference, req apply.Request) (*unstructured.Unstructured, error) {
	if req.Live != nil || !s.in.ForbidAdoption {
		return req.Live, nil
	}
	return s.readLive(ctx, ref, req.Resource)
}

// checkOwner returns an error if the XR is not allowed to write the object. It reports whether a
// write would adopt an object only because it has the desired name.
func (s *scope) checkOwner(ref dependency.Reference, resource schema.GroupVersionResource, existing *unstructured.Unstructured) (adopting bool, err error) {
	switch {
	case existing == nil, s.state.Controls(existing):
		return false, nil
	case s.state.IsForeign(existing):
		return false, foreignError(ref, existing)
	case s.in.XR.IsDeleting():
		return false, fmt.Errorf("%s already exists, and a deleting XR adopts nothing: delete that object, or use another name", ref)
	case s.state.ObservedAt(ref) != nil, s.applier.HasApplied(s.requestFor(ref, resource)):
		return false, nil // See checkProof and observeConnection.
	case s.in.ForbidAdoption && existing.GetLabels()[v1.LabelComposite] != string(s.in.XR.GetUID()):
		// The label must have the UID, because a tenant can give its XR any name.
		return false, fmt.Errorf("%s already exists and the operator runs with --forbid-adoption: use another name, or label the object %s=%s",
			ref, v1.LabelComposite, s.in.XR.GetUID())
	}
	return true, s.checkProof(ref, resource, existing, "use another name")
}

// isClaimable reports whether the request creates or adopts an XR that a claim could bind.
func (s *scope) isClaimable(ctx context.Context, req apply.Request) bool {
	if req.Object.GetNamespace() != "" || req.Live != nil && s.state.Controls(req.Live) {
		return false
	}
	return s.in.IsLegacyXR != nil && s.in.IsLegacyXR(ctx, req.Resource.GroupResource())
}

// foreignError does not name a claim, which may belong to another tenant.
func foreignError(ref dependency.Reference, existing *unstructured.Unstructured) error {
	if controller := metav1.GetControllerOfNoCopy(existing); controller != nil {
		return fmt.Errorf("%s is controlled by %s %q", ref, controller.Kind, controller.Name)
	}
	return fmt.Errorf("%s already exists and belongs to a claim: use another name, or ask an administrator to check its spec.claimRef", ref)
}

// confirmXR returns adopt.ErrOwnerDeleted if the cache has yet to see the XR's deletion.
func (s *scope) confirmXR(ctx context.Context) error {
	err := adopt.ConfirmOwnerFunc(s.in.XR, func() (metav1.Object, error) {
		return s.clientFor(dependency.Reference{Namespace: s.key.Namespace}, s.in.Resource).Get(ctx, s.key.Name, metav1.GetOptions{})
	})
	if errors.Is(err, adopt.ErrOwnerDeleted) {
		s.xrDeleted.Store(true)
	}
	return err
}

func (s *scope) applyRequest(object *unstructured.Unstructured, resource schema.GroupVersionResource) apply.Request {
	return apply.Request{
		Owner:        s.in.XR.GetUID(),
		Object:       object,
		Resource:     resource,
		Always:       s.in.AlwaysApply,
		FieldManager: fieldManagerOf(s.in.XR.GroupVersionKind().GroupKind(), s.key.Name),
	}
}

// requestFor returns a request that only identifies an object, to look up the Applier's record of it.
func (s *scope) requestFor(ref dependency.Reference, resource schema.GroupVersionResource) apply.Request {
	named := &unstructured.Unstructured{Object: map[string]any{}}
	named.SetNamespace(ref.Namespace)
	named.SetName(ref.Name)
	return s.applyRequest(named, resource)
}

// failures joins the per-resource errors in a stable order.
func (s *scope) failures() error {
	var errs []error
	for _, res := range s.out.Resources {
		if res.Err != nil {
			errs = append(errs, fmt.Errorf("resource %q: %w", res.Name, res.Err))
		}
	}
	return errors.Join(append(append(errs, s.deleteErrs...), s.publishErr)...)
}

// fieldManagerOf returns the field manager for an XR's composed resources. It must equal Crossplane's,
// or neither could remove a field that the other applied. XRs in different namespaces can share a
// manager, but never a resource.
func fieldManagerOf(kind schema.GroupKind, name string) string {
	sum := sha256.Sum256([]byte(name + kind.String()))
	return v1.ComposedFieldManagerPrefix + hex.EncodeToString(sum[:])
}
