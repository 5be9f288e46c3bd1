// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"context"
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Reconciler reconciles the XRs of one kind.
type Reconciler struct {
	config     Config
	controller xrController
	barrier    *writeBarrier // nil unless the controller is serial
	stores     sharedStores
}

// xrController is the part of engine.Controller that the reconciler uses.
type xrController interface {
	Begin(xr types.NamespacedName) reconcileHandle
	// Resource returns the XR kind's resource, or false while its watch is stopped.
	Resource() (schema.GroupVersionResource, bool)
	// Epoch identifies the informer of the XRs. It is zero while there is none.
	Epoch() uint64
}

// reconcileHandle is the part of engine.Reconcile that the reconciler uses.
type reconcileHandle interface {
	host
	dependencyTracker
	Object() (obj *unstructured.Unstructured, fresh bool)
	Attach(create func() engine.Attachment) engine.Attachment
	Lag() time.Duration
	Cause() *engine.Cause
	CatchUp(ctx context.Context, before time.Time) (parentPending bool, err error)
	Circuit() engine.Circuit
	ThrottleDelay() time.Duration
	Finish(outcome engine.Outcome)
}

// dependencyTracker commits or discards the dependencies that a reconcile recorded.
type dependencyTracker interface {
	Track(composed []dependency.Reference, required []dependency.Requirement)
	MarkTracked()
	Fail()
	Forget()
}

// NewReconciler returns the reconciler of a controller's XRs.
func NewReconciler(config Config, controller *engine.Controller) *Reconciler {
	var barrier *writeBarrier
	if controller.Serial() {
		barrier = newWriteBarrier(config)
	}
	r := newReconciler(config, controllerAdapter{controller, barrier, config.Selections})
	r.barrier = barrier
	return r
}

func newReconciler(config Config, s xrController) *Reconciler {
	return &Reconciler{config: config, controller: s, stores: sharedStores{config.Composer.Forget, config.History.Forget, config.ForgetCalls}}
}

// Reconcile moves one XR toward the state that its pipeline desires. It returns an error only if a
// retry may help.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	if !r.barrier.wait(ctx) {
		return reconcile.Result{}, nil
	}
	epoch := r.controller.Epoch() // first, so that an old XR is never paired with a new epoch
	handle := r.controller.Begin(req.NamespacedName)
	stored, fresh := handle.Object()
	resource, served := r.controller.Resource()
	switch {
	case !served:
		return reconcile.Result{}, nil // all XRs are enqueued when the watch restarts
	case !fresh:
		return r.requeueStale(ctx, handle, req.NamespacedName, resource)
	}
	trigger := handle.Cause()
	logStart(ctx, trigger)
	if stored == nil {
		handle.Forget()
		r.barrier.reset()
		handle.Finish(engine.Outcome{Result: resultForgotten})
		return reconcile.Result{}, nil
	}

	s := &scope{Reconciler: r, phases: newPhases(r.config.phaseDeps(), handle, stored, resource), handle: handle, trigger: trigger}
	s.epoch = epoch
	readErr := s.replacePlaceholder(ctx)
	s.state = s.attachState(stored.GetUID())
	s.deletions.queue = s.state.deletions
	s.deletions.queue.Begin(s.before, s.deletionTrigger())
	if s.state.updates != nil {
		s.state.updates.Begin(s.before, deletion.Trigger{})
	}
	s.startRefresh()
	ctx, recording := r.config.History.Start(ctx, stored, s.describeTrigger())
	o := s.reconcile(function.WithOrigin(ctx, function.Origin{Tenant: v1.TenantOf(stored), XR: stored.GetUID()}), readErr)
	if s.keepsDependencies {
		handle.Fail() // only once, because a second call would drop what preceded the first
	}
	recording.End(s.historyOutcome(o))
	r.barrier.finish(s, o)
	s.finishRefresh(o)
	s.interruptUndecided(o)
	handle.Finish(engine.Outcome{
		Result:    o.result,
		Writes:    s.writes(),
		Related:   s.out.Related,
		Urgent:    s.isUrgent(o),
		Exempt:    s.recordRevision(),
		Aborted:   o.isAborted(),
		Forbidden: isForbidden(o.err),
	})
	result, err := s.requeue(o)
	result.RequeueAfter = min(result.RequeueAfter, r.config.SyncInterval)
	return result, err
}

// logStart logs the trigger of a reconcile at debug level.
func logStart(ctx context.Context, trigger *engine.Cause) {
	logger := log.FromContext(ctx).V(1)
	if !logger.Enabled() {
		return
	}
	if trigger != nil {
		logger.Info("Reconciling", "trigger", trigger.String())
		return
	}
	logger.Info("Reconciling without a triggering event")
}

// scope holds the state of one reconcile.
type scope struct {
	*Reconciler
	phases

	handle reconcileHandle
	state  *xrState
	// trigger is the event that enqueued the XR, or nil.
	trigger *engine.Cause
	// unreadable is set if the XR exceeds the limits for decoding it.
	unreadable error
	// unresolved is true if selectRevision found no usable revision, and none is being prepared.
	unresolved bool
	// keepsDependencies is true if the reconcile has read only some of the XR's dependencies.
	keepsDependencies bool
	// policyIgnored explains why a teardown bypasses the deletion policy, or is empty.
	policyIgnored string

	refresh     refreshState         // set by startRefresh
	bypassCache bool                 // set by startRefresh
	conditions  []commonv1.Condition // set by writeStatus
	composed    xr.XR                // the XR that the pipeline received; set by compose
	deletions   deletionScope
	// healthExpires is when Healthy changes without an event, or zero. resourceHealth sets it.
	healthExpires time.Time
	// pipelineOwnsGeneration is true if the XRD defines status.observedGeneration. finishStatus sets it.
	pipelineOwnsGeneration bool
}

// reconcile handles a paused, deleted or normal XR. readErr is the error of replacePlaceholder.
func (s *scope) reconcile(ctx context.Context, readErr error) outcome {
	switch {
	case readErr != nil:
		return s.conclude(resultFailed, readErr)
	case s.xr.Paused():
		return s.conclude(resultPaused, s.reconcilePaused(ctx))
	case s.before.IsDeleting():
		return s.reconcileTeardown(ctx)
	}
	return s.report(ctx, s.reconcileNormal(ctx))
}

// report returns the outcome of a reconcile that reports its error in the XR's status.
func (s *scope) report(ctx context.Context, err error) outcome {
	switch {
	case s.isOutdated(err):
		return outdated(nil)
	case s.shouldDeferStatus(err):
		return deferred(err)
	case err != nil && !apierror.IsWatchStarting(err):
		s.handle.MarkTracked() // the XR reports its own failure, which must not affect Converged
	}
	o := s.writeStatus(ctx, err)
	s.recordEvents(o)
	return o
}

// conclude returns the outcome of a reconcile that does not report its error in the XR's status.
func (s *scope) conclude(success string, err error) outcome {
	switch {
	case err == nil:
		return succeeded(success)
	case errors.Is(err, errXRNotFound):
		return notFound(success)
	case s.isOutdated(err):
		return outdated(nil)
	}
	return failed(endUnreported, err)
}

// reconcileNormal runs the phases in order and stops at the first error.
func (s *scope) reconcileNormal(ctx context.Context) error {
	if err := s.migrate(ctx); err != nil {
		return err
	}
	if s.unreadable != nil {
		return s.unreadable
	}
	for _, phase := range []func(context.Context) error{s.selectRevision, s.initialize, s.prepareDeletions, s.compose} {
		if err := phase(ctx); err != nil {
			return err
		}
	}
	return nil
}

// compose runs the pipeline and commits the XR's dependencies to the tracker. After a failure, the
// tracker also retains the previous dependencies.
func (s *scope) compose(ctx context.Context) error {
	s.composed = s.xr
	in := s.composerInput(s)
	in.BypassCache, in.AlwaysApply, in.Inheritance = s.bypassCache, s.refresh.requested, &s.state.inheritance
	in.ConfirmEnd, in.ConfirmUpdates, in.Hold = s.confirmEnd, s.confirmUpdates, s.deletions.queue.Hold()
	in.FormerRevision = cmp.Or(s.deletions.queue.Revision(), s.state.initialRevision)
	var err error
	s.out, err = s.config.Composer.Compose(ctx, in)
	if s.out.Preparing {
		s.retryIn(unconfirmedRetryDelay)
	}
	s.reportDeletionsAndAdoptions(ctx)
	if s.out.XR.Unstructured != s.xr.Unstructured {
		s.recordWrite(s.out.XR.Unstructured)
	}
	if err != nil {
		s.keepsDependencies = true
		return err
	}
	s.handle.Track(append(s.out.Composed, s.out.Related...), s.out.Required)
	// After a conflict, the XR's next reconcile tries again.
	if err := s.finishReselection(ctx); !apierrors.IsConflict(err) {
		return err
	}
	return nil
}

// recordRevision stores the selected revision and reports whether it changed. A new revision
// explains this reconcile's writes, so the circuit breaker does not count them. Restoring a removed
// reference to the same revision is not a change.
func (s *scope) recordRevision() bool {
	return s.revision != nil && s.state.setRevision(s.revision.Name)
}

// writes returns the objects that this reconcile changed, for the circuit breaker.
func (s *scope) writes() []dependency.Write {
	wrote := s.out.Wrote
	if s.written.object && !s.wroteOnlyHealth() {
		wrote = append(wrote, dependency.Write{
			Reference:      dependency.Reference{GVK: s.before.GroupVersionKind(), Namespace: s.key.Namespace, Name: s.key.Name},
			DriftCorrected: s.written.driftCorrected,
		})
	}
	return wrote
}
