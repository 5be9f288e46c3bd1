// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/engine/breaker"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// ControllerOptions configure an XR controller.
type ControllerOptions struct {
	Kind                    schema.GroupVersionKind
	MaxConcurrentReconciles int
	// Serial runs a single worker, regardless of MaxConcurrentReconciles.
	Serial bool
	// Hash digests the parts of an object that its reconcile depends on. An update is ignored if
	// its hash equals that of the object last reconciled. Required; called concurrently.
	Hash func(*unstructured.Unstructured) uint64
	// ReconciliationTimeout limits one reconcile, which is then retried. Zero means no limit.
	ReconciliationTimeout time.Duration
	Bursts                BurstOptions
	// RateLimiter determines the backoff after a failed reconcile.
	RateLimiter workqueue.TypedRateLimiter[reconcile.Request]
	// HeldDeletions, if set, returns the number of deletions that wait for approval.
	HeldDeletions func() int
	// Reconciler is called once to build the reconciler. The Controller must not be used before the
	// first reconcile.
	Reconciler func(*Controller) reconcile.Reconciler

	// OnDependencyChange, if set, is called before the dependents of a changed object are enqueued.
	OnDependencyChange ChangeHandler
	// OnObjectsChange, if set, is called after any change to the cache of Kind. It must not block.
	OnObjectsChange func()
}

// A ChangeHandler receives each change that passes the kind's policy. For a creation old is nil; for
// a deletion, current is. It is called concurrently, and must not block or modify its arguments.
type ChangeHandler func(dependents []types.NamespacedName, policy *store.Policy, old, current *unstructured.Unstructured)

// Controller reconciles one XR kind. It is safe for concurrent use.
type Controller struct {
	id      ID
	hash    func(*unstructured.Unstructured) uint64
	kind    schema.GroupVersionKind
	serial  bool
	workers int
	bursts  BurstOptions
	tracker *dependency.Tracker
	engine  *Engine
	log     logr.Logger

	onChange  ChangeHandler // may be nil
	onObjects func()        // may be nil

	cancel context.CancelFunc
	done   chan struct{}
	// inFlight counts the running reconciles. Drain acquires all of it.
	inFlight *semaphore.Weighted
	// stopping is true once a stop has been requested. Guarded by Engine.mu.
	stopping bool
	// queue may be used once queueReady is closed.
	queue      *fairQueue
	queueReady chan struct{}
	// synced is the latest XR informer, or nil. The queue reads it without locking the watches.
	synced atomic.Pointer[store.Informer]

	metrics   controllerMetrics
	causes    causes
	forbidden forbiddenSet
	large     largeReconciles
	held      func() int // may be nil

	mu     sync.Mutex
	states map[types.NamespacedName]*objectState // guarded by mu
	// tracked and open count the states that are tracked or have an open circuit. Guarded by mu.
	tracked, open int
}

// objectState is the state of an XR that persists between reconciles.
type objectState struct {
	uid types.UID
	// began is when the latest reconcile started, before it read from any informer.
	began time.Time
	// running is the cause of the reconcile in progress, or nil.
	running *Cause
	// hash is the hash of the XR that the last reconcile read. hashValid is false while Begin reads
	// the XR, so that a concurrent event is not filtered against an outdated hash.
	hash      uint64
	hashValid bool
	// writtenVersion is the resource version of the operator's last write to the XR.
	writtenVersion string
	// staleSince is when a reconcile first found the cache older than writtenVersion, or zero.
	staleSince time.Time
	tracked    bool
	// retired is true if the latest reconcile read a deleting XR that no longer runs its pipeline.
	retired bool
	// bulk is true if the latest reconcile started at low priority, and inProgress until it returns.
	bulk, inProgress bool
	// finished is true once a reconcile has ended without being aborted.
	finished bool
	// lastTriggeredByKind is when the last reconcile for each kind with a minimum interval started. May be nil.
	lastTriggeredByKind map[schema.GroupVersionKind]time.Time
	// breaker is nil until the XR is charged for the first time.
	breaker *breaker.Breaker
	// dependencies is the number of references after the last successful reconcile.
	dependencies int
	pending      pendingChanges
	// related is the Outcome.Related of the last reconcile.
	related []dependency.Reference

	// attachment may be nil. Unless attached is true, it is that of an earlier controller, and is
	// kept only to be released. Only the XR's reconcile uses these fields, without Controller.mu.
	attachment Attachment
	attached   bool
}

// newController returns a controller without a tracker or metrics. Engine.launch sets both.
func newController(e *Engine, id ID, o ControllerOptions) *Controller {
	c := &Controller{
		id:         id,
		hash:       o.Hash,
		onChange:   o.OnDependencyChange,
		onObjects:  o.OnObjectsChange,
		held:       o.HeldDeletions,
		kind:       o.Kind,
		serial:     o.Serial,
		workers:    max(1, o.MaxConcurrentReconciles),
		bursts:     o.Bursts,
		engine:     e,
		log:        e.log.WithValues("controller", id.String()),
		done:       make(chan struct{}),
		inFlight:   newInFlight(),
		queueReady: make(chan struct{}),
		states:     map[types.NamespacedName]*objectState{},
	}
	if o.Serial {
		c.workers = 1
	}
	return c
}

// build creates the controller-runtime controller and returns its Start method.
func (c *Controller) build(o ControllerOptions) (func(context.Context) error, error) {
	queue := func(name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
		return newQueue(name, limiter, c.workers, c.tenantOf, c.burstDelay)
	}
	inner, err := controller.NewUnmanaged(c.id.String(), controller.Options{
		// The name is reused when an XRD is recreated.
		SkipNameValidation:      ptr.To(true),
		MaxConcurrentReconciles: c.workers,
		RateLimiter:             o.RateLimiter,
		Reconciler:              c.wrap(o.Reconciler(c)),
		NewQueue:                queue,
		ReconciliationTimeout:   o.ReconciliationTimeout,
		RecoverPanic:            ptr.To(true),
		Logger:                  c.engine.log,
	})
	if err != nil {
		return nil, err
	}
	capture := source.Func(func(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		c.queue = q.(*fairQueue)
		close(c.queueReady)
		return nil
	})
	if err := inner.Watch(capture); err != nil {
		return nil, err
	}
	return inner.Start, nil
}

// wrap adds the controller's bookkeeping to a reconciler, and sets the priority of its requeues.
func (c *Controller) wrap(r reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		if !c.inFlight.TryAcquire(1) {
			return reconcile.Result{}, nil // The next controller reconciles every object.
		}
		defer c.inFlight.Release(1)
		done, ok := c.admit(req)
		if !ok {
			return reconcile.Result{RequeueAfter: wait.Jitter(largeRetryDelay, 3), Priority: ptr.To(PriorityLow)}, nil
		}
		defer done()
		defer c.forbidden.begin(req.NamespacedName)()
		c.recordPriority(req)
		defer c.promoteUserEdit(req.NamespacedName)
		result, err := r.Reconcile(ctx, req)
		if err == nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
			// The reconciler may have taken the timeout for a shutdown, and requested no retry.
			result, err = reconcile.Result{}, context.Cause(ctx)
		}
		switch {
		case err != nil:
			result.Priority = ptr.To(PriorityLow)
		case result.Priority == nil:
			result.Priority = ptr.To(priorityHigh)
		}
		return result, err
	})
}

// Name returns the name under which the controller was started.
func (c *Controller) Name() string { return c.id.Name }

// Kind returns the kind of the XRs that the controller reconciles.
func (c *Controller) Kind() schema.GroupVersionKind { return c.kind }

// Serial reports whether the controller was started with ControllerOptions.Serial.
func (c *Controller) Serial() bool { return c.serial }

// Tracker returns the controller's dependency tracker.
func (c *Controller) Tracker() *dependency.Tracker { return c.tracker }

// Enqueue requests a reconcile of each XR, without a cause and without throttling.
func (c *Controller) Enqueue(xrs ...types.NamespacedName) {
	c.flushBursts(xrs...)
	c.add(fanOutPriority(len(xrs)), xrs...)
}

// enqueueAll enqueues every XR at low priority. This includes XRs that have state but no longer
// exist: they may have been deleted while the watch was down, and only a reconcile cleans them up.
func (c *Controller) enqueueAll(informer *store.Informer) {
	c.synced.Store(informer)
	c.objectsChanged()
	present := map[types.NamespacedName]types.UID{}
	for _, obj := range informer.Entries("", nil) {
		present[obj.Key()] = obj.GetUID()
	}
	for _, name := range c.untrackDeleted(present) {
		c.add(PriorityLow, name)
	}
	for name := range present {
		c.add(PriorityLow, name)
	}
}

// untrackDeleted marks the XRs that are not in present as untracked and returns their names.
func (c *Controller) untrackDeleted(present map[types.NamespacedName]types.UID) []types.NamespacedName {
	c.mu.Lock()
	defer c.mu.Unlock()
	var gone []types.NamespacedName
	for name, state := range c.states {
		if present[name] == state.uid {
			continue
		}
		c.markUntrackedLocked(state)
		gone = append(gone, name)
	}
	return gone
}

// statesForRestart returns the state that survives a controller restart: each XR's UID, its last
// written resource version and the Attachment to release if the XR is not
// reconciled again.
func (c *Controller) statesForRestart() map[types.NamespacedName]*objectState {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := make(map[types.NamespacedName]*objectState, len(c.states))
	for name, state := range c.states {
		out[name] = &objectState{uid: state.uid, writtenVersion: state.writtenVersion, attachment: state.attachment}
	}
	return out
}

// onXR enqueues an XR that was created or deleted, or whose hash differs from that of its last
// reconcile, and reports whether it did. The operator's own writes get no special treatment.
func (c *Controller) onXR(old, current *unstructured.Unstructured) bool {
	c.objectsChanged()
	if current == nil {
		c.markUntracked(nameOf(old))
		c.trigger(c.causeOnXR(old, nil), nameOf(old))
		return true
	}
	hash := c.hash(current)
	c.mu.Lock()
	state, ok := c.states[nameOf(current)]
	same := ok && state.hashValid && state.uid == current.GetUID() && state.hash == hash
	c.mu.Unlock()
	if same {
		return false
	}
	c.trigger(c.causeOnXR(old, current), nameOf(current))
	return true
}

// onDependency enqueues the XRs whose references match the old or the current object, and reports
// whether there were any. Dependents are looked up first, because that needs no decoded object.
func (c *Controller) onDependency(gvk schema.GroupVersionKind, policy *store.Policy, event *store.Event) bool {
	found := c.tracker.Dependants(nil, gvk, event.Latest())
	if event.Relabeled() {
		// The queue removes duplicates.
		found = c.tracker.Dependants(found, gvk, event.Old)
	}
	if len(found) == 0 {
		return false
	}
	old, current := event.Objects()
	if old != nil && current != nil && !policy.Differ(old, current) {
		return false
	}
	if c.onChange != nil {
		c.onChange(found, policy, old, current)
	}
	cause := c.causeOf(gvk, old, current)
	cause.minInterval = policy.MinInterval
	cause.forOwner = c.classifyComposed(event)
	c.trigger(cause, found...)
	return true
}

// Informer returns the XR informer, or nil if it is not live.
func (c *Controller) Informer() *store.Informer {
	informer, isLive := c.lastInformer()
	if !isLive {
		return nil
	}
	return informer
}

// lastInformer returns the most recently synced XR informer, or nil if none has synced.
func (c *Controller) lastInformer() (informer *store.Informer, isLive bool) {
	if s := c.engine.watches.Snapshot(c.kind); s.Informer != nil && s.Informer.Policy() == store.XRPolicy() {
		return s.Informer, s.Live
	}
	return nil, false
}

// XRs returns the entries of all cached XRs, sorted by namespace and name.
func (c *Controller) XRs() []*store.Entry {
	informer, _ := c.lastInformer()
	if informer == nil {
		return nil
	}
	return informer.Entries("", nil)
}

func (c *Controller) markUntracked(name types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if state, ok := c.states[name]; ok {
		c.markUntrackedLocked(state)
	}
}

func (c *Controller) markUntrackedLocked(state *objectState) {
	if state.tracked {
		state.tracked = false
		c.tracked--
	}
}

func (c *Controller) objectsChanged() {
	if c.onObjects != nil {
		c.onObjects()
	}
}

// HasReconciled reports whether this controller has reconciled the XR, and the entry includes its
// writes. Otherwise the entry's status may date from before a restart.
func (c *Controller) HasReconciled(xr *store.Entry) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	state, ok := c.states[xr.Key()]
	return ok && state.uid == xr.GetUID() && state.finished && !older(xr.GetResourceVersion(), state.writtenVersion)
}

// Counts returns the number of cached XRs and the number whose dependencies are known.
func (c *Controller) Counts() (total, tracked int) {
	if informer, _ := c.lastInformer(); informer != nil {
		total = informer.Len()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return total, c.tracked
}

// ConditionCounts counts the cached XRs by their conditions, in linear time.
func (c *Controller) ConditionCounts() store.ConditionCounts {
	informer, _ := c.lastInformer()
	if informer == nil {
		return store.ConditionCounts{}
	}
	return store.CountConditions(informer.UnsortedEntries("", nil))
}

// HeldDeletions returns the number of composed resources whose deletion waits for approval.
func (c *Controller) HeldDeletions() int {
	if c.held == nil {
		return 0
	}
	return c.held()
}

func nameOf(obj *unstructured.Unstructured) types.NamespacedName {
	return types.NamespacedName{Namespace: obj.GetNamespace(), Name: obj.GetName()}
}
