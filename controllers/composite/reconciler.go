// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"fmt"
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/allocation"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/queue"
	"github.com/crosswatch-io/crosswatch/internal/engine/selectioncache"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/priority"
	"github.com/crosswatch-io/crosswatch/internal/readlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Config holds the dependencies of a Reconciler. All fields are required.
type Config struct {
	cluster.Clients
	model.Settings
	Composer composer.Composer
	// Selections shares encoded required resources between XRs.
	Selections *selectioncache.Cache
	// History records reconciles, unless it is zero.
	History history.Recorder
	// ForgetCalls drops an XR's data from the connections to functions.
	ForgetCalls func(xr types.UID)
	// Deletions counts the held deletions of the kind.
	Deletions *Counter
	// Allocations records the turns that the XRs take.
	Allocations *allocation.Ledger
	// SyncInterval is the time between two resyncs of an XR.
	SyncInterval time.Duration
}

// A Reconciler reconciles the XRs of one kind.
type Reconciler struct {
	config     Config
	controller xrController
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
	cluster.Host
	composer.Engine
	Object() (obj *unstructured.Unstructured, fresh bool)
	Attach(create func() engine.Attachment) engine.Attachment
	AwaitCache(context.Context, dynamic.ResourceInterface) (reconcile.Result, error)
	Cause() *engine.Cause
	Circuit() engine.Circuit
	ThrottleDelay() time.Duration
	Priority() priority.Level
	CallPriority() priority.Level
	FirstStart() time.Time
	Postpone(delay time.Duration)
	SetDeadline(delay time.Duration)
	FollowUp(delay time.Duration)
	Turns() *turnTaker
	Budget() *readlimit.Budget
	Fail()
	Forget()
	Finish(outcome engine.Outcome)
}

// NewReconciler returns the reconciler of a controller's XRs.
func NewReconciler(config Config, controller *engine.Controller) *Reconciler {
	return newReconciler(config, controllerAdapter{controller, config.Selections})
}

func newReconciler(config Config, c xrController) *Reconciler {
	stores := sharedStores{config.Applier.Forget, config.Runner.Forget, config.History.Forget, config.ForgetCalls, config.Allocations.Forget}
	return &Reconciler{config: config, controller: c, stores: stores}
}

// Reconcile moves one XR toward the state that its pipeline desires. It returns an error only if a
// retry may help.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	epoch := r.controller.Epoch() // first, so that an old XR is never paired with a new epoch
	handle := r.controller.Begin(req.NamespacedName)
	stored, fresh := handle.Object()
	resource, served := r.controller.Resource()
	switch {
	case !served:
		return reconcile.Result{}, nil // all XRs are enqueued when the watch restarts
	case !fresh:
		return handle.AwaitCache(ctx, r.config.Dynamic.Resource(resource).Namespace(req.Namespace))
	}
	cause := handle.Cause()
	logStart(ctx, cause)
	if stored == nil {
		handle.Forget()
		handle.Finish(engine.Outcome{Result: report.ResultForgotten})
		return reconcile.Result{}, nil
	}

	request := newRequest(ctx, cluster.NewClient(r.config.Clients, r.config.Settings, handle, stored, resource, epoch), handle, cause)
	state := r.attachState(handle, request.Client.XR.Before)
	last := state.refresh
	request.Memory = &state.memory
	request.Client.XR.LockStatus = state.locksStatus
	request.Refresh = r.startRefresh(&state.refresh, request.Client.XR.Before)
	ctx, recording := r.config.History.Start(ctx, stored, describeTrigger(cause, last, request.Refresh, r.now()))
	ctx = function.WithOrigin(ctx, function.Origin{
		Tenant: v1.TenantOf(stored), XR: stored.GetUID(), Priority: handle.CallPriority, Since: handle.FirstStart(),
	})
	o := r.config.Composer.Reconcile(ctx, request)
	if request.Partial {
		handle.Fail() // only once, because a second call would drop what preceded the first
	}
	recorded := historyOutcome(&request.Values, o)
	recorded.Priority = describePriority(handle.Priority())
	recording.End(recorded)
	return r.finish(handle, state, request, o, cause != nil)
}

func (r *Reconciler) now() time.Time { return r.config.Composer.Clock.Now() }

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

func newRequest(ctx context.Context, c *cluster.Client, handle reconcileHandle, cause *engine.Cause) *composer.Request {
	x := c.XR.Before
	c.Budget = handle.Budget()
	request := &composer.Request{
		Client:     c,
		Engine:     handle,
		Turns:      handle.Turns(),
		Responsive: responsiveCondition(handle.Circuit(), x.GetNamespace()),
		Unreadable: store.CheckReadable(x.Unstructured),
	}
	if request.Unreadable != nil {
		request.ReadErr = replacePlaceholder(ctx, &c.XR)
	}
	if cause != nil {
		const prefix = "a change to "
		request.Trigger = model.Trigger{
			Log:   prefix + cause.String(),
			Event: prefix + cause.Describe(x.GetNamespace()),
			OnXR:  cause.Object == client.ObjectKeyFromObject(x) && cause.Kind == x.GroupVersionKind(),
		}
	}
	return request
}

// replacePlaceholder reads an XR from the API server because the cache has only a placeholder. Such an XR is not
// composed, but writing its status from the placeholder would remove the fields that the pipeline set. The
// error is apierror.ErrStaleCache if the XR has changed.
func replacePlaceholder(ctx context.Context, x *cluster.XR) error {
	live, err := x.API.Get(ctx, x.Before.GetName(), metav1.GetOptions{})
	switch {
	case apierror.IsObjectNotFound(err):
		return apierror.ErrStaleCache
	case err != nil:
		return fmt.Errorf("cannot read the XR: %w", apierror.Stable(err))
	}
	cached := x.Before.GetResourceVersion()
	x.Before = x.As(live)
	x.Latest = x.As(live)
	if live.GetResourceVersion() != cached {
		return apierror.ErrStaleCache
	}
	return nil
}

// finish records the outcome in the XR's state and in the engine, and schedules the next reconcile.
func (r *Reconciler) finish(handle reconcileHandle, state *xrState, request *composer.Request, o report.Outcome, triggered bool) (reconcile.Result, error) {
	now := r.now()
	outcome := engineOutcome(request, o, handle.Turns(), now)
	state.locksStatus = state.locksStatus || outcome.WriteUnknown
	if o.Ending == report.Yielded {
		handle.Finish(outcome)
		return reconcile.Result{}, nil // The queue starts the XR again when it has the turn or the place.
	}

	state.finish(request, o, now)
	if r.config.Applier.HasRewritten(state.uid) {
		state.refresh.scheduleReapply(now)
	}
	// A new revision explains this reconcile's writes, so the circuit breaker does not count them.
	outcome.Exempt = state.setRevision(request.Values.Selection.Revision)
	r.recordAllocations(state, request, outcome.Exempt)
	untilPeriodic := state.refresh.untilPeriodic(request, now)
	outcome.Expires = now.Add(untilPeriodic)
	handle.Finish(outcome)

	result, isRetry, err := retry(handle, &request.Values.Results, o)
	if !isRetry {
		if delay := untilDeadline(&request.Values, o, now); delay > 0 {
			handle.SetDeadline(delay)
		}
		if delay := state.untilFollowUp(handle, &request.Values, o, triggered); delay > 0 {
			handle.FollowUp(delay)
		}
		result = queue.Requeue(untilPeriodic, priority.Periodic)
	}
	result.RequeueAfter = min(result.RequeueAfter, r.config.SyncInterval)
	return result, err
}

// recordAllocations keeps the XR's entry until its revision changes or its XRD opts out of turns, because a
// pipeline may select only while it needs room.
func (r *Reconciler) recordAllocations(state *xrState, request *composer.Request, isNewRevision bool) {
	xrd := request.Values.Selection.XRD
	switch {
	case request.Turn != nil:
		r.config.Allocations.Record(r.config.Definition, state.uid, *request.Turn)
	case isNewRevision, xrd != nil && !xrd.TakesTurns():
		r.config.Allocations.Forget(state.uid)
	}
}

// engineOutcome describes a reconcile to the engine.
func engineOutcome(request *composer.Request, o report.Outcome, turns *turnTaker, now time.Time) engine.Outcome {
	v := &request.Values
	outcome := engine.Outcome{
		Result:    o.Result,
		Writes:    writesOf(request),
		Related:   v.Related(),
		Aborted:   o.IsAborted() || apierror.IsWatchStarting(o.Err), // The XR runs again when the watch has synced.
		Forbidden: isForbidden(o.Err),
		Selects:   len(turns.Selectors()) > 0,
		// A reconcile can yield for a place after it has written.
		WriteUnknown: turns.held != nil && hasUnknownWrite(&v.Results, o),
	}
	switch {
	case request.RanPipeline():
		outcome.Pipeline = engine.PipelineCompleted
	case o.Err != nil && !outcome.Aborted:
		outcome.Pipeline = engine.PipelineStopped
	}
	if o.Ending == report.Yielded {
		outcome.Yield = turns.wanted
		outcome.Exempt = true // The reconcile that repeats this one is charged.
		return outcome
	}
	isAboutToDelete := !report.Deadline(v, now).IsZero()
	outcome.SkipBursts = isAboutToDelete
	outcome.Ready = o.IsSynced() && len(v.Results.Wrote) == 0 && hasSettled(request.Client.XR.Latest)
	return outcome
}

// hasSettled reports whether the XR is ready. Just after an edit, its resources are still ready in
// their former state, and only Healthy shows that they have not observed the change.
func hasSettled(x xr.XR) bool {
	status := commonv1.ConditionedStatus{Conditions: x.Conditions()}
	return status.GetCondition(commonv1.TypeReady).Status == corev1.ConditionTrue &&
		status.GetCondition(commonv1.TypeHealthy).Status != corev1.ConditionUnknown
}

// writesOf returns the objects that a reconcile has changed, for the circuit breaker.
func writesOf(request *composer.Request) []dependency.Write {
	x := &request.Client.XR
	wrote := request.Wrote()
	if !x.Written {
		return wrote
	}
	// A nested XR with many resources writes its health many times, which is not an update loop.
	onlyHealthChanged := x.Latest.IsSynced() && !x.DriftCorrected &&
		reflect.DeepEqual(xr.View(x.Before.WithoutHealth().Unstructured), xr.View(x.Latest.WithoutHealth().Unstructured))
	if onlyHealthChanged {
		return wrote
	}
	return append(wrote, dependency.Write{Reference: model.ReferenceTo(x.Before.Unstructured), DriftCorrected: x.DriftCorrected})
}
