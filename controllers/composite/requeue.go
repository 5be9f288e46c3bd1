// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/kube/apply"
)

// conflictRetryDelay gives the informer time to catch up after a conflict.
const conflictRetryDelay = 100 * time.Millisecond

// busyRetryDelay is the minimum delay while a function is busy or a first revision is pending. The XR
// did not fail, so it neither logs an error nor backs off until statusGracePeriod has passed.
const busyRetryDelay = 2 * time.Second

// minRequeueDelay is the lower bound for response TTLs and poll intervals, so that a function or a
// user cannot keep a worker busy.
const minRequeueDelay = time.Second

// requeueStale handles a cached XR that is older than the operator's last write. Normally the
// write's event soon enqueues the XR. That event never arrives if etcd was restored from a backup,
// so after StaleCacheTimeout the XR is read from the API server.
func (r *Reconciler) requeueStale(ctx context.Context, handle reconcileHandle, key types.NamespacedName, resource schema.GroupVersionResource) (reconcile.Result, error) {
	if handle.Lag() >= apply.StaleCacheTimeout {
		stored, err := r.config.Dynamic.Resource(resource).Namespace(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
		if client.IgnoreNotFound(err) != nil {
			return reconcile.Result{}, fmt.Errorf("cannot read %s %q after the cache failed to observe a write: %w", resource.Resource, key, err)
		}
		if err == nil {
			handle.Wrote(stored)
		}
	}
	return fallbackRequeue(), nil
}

// fallbackRequeue requeues an XR in case an expected event does not arrive.
func fallbackRequeue() reconcile.Result {
	return reconcile.Result{RequeueAfter: apply.StaleCacheTimeout, Priority: ptr.To(engine.PriorityLow)}
}

// requeue returns the reconcile's result. Errors are retried with backoff, except watch errors: a
// watch enqueues its XRs when it recovers.
func (s *scope) requeue(o outcome) (reconcile.Result, error) {
	retry := o.err != nil && !isOnlyWatchErrors(o.err)
	switch {
	case o.ending == endDeferred && retry:
		return reconcile.Result{RequeueAfter: wait.Jitter(busyRetryDelay, 1), Priority: ptr.To(engine.PriorityLow)}, nil
	case o.ending == endDeferred:
		return reconcile.Result{RequeueAfter: statusGracePeriod, Priority: ptr.To(engine.PriorityLow)}, nil
	case retry && o.ending != endUnreadable:
		return reconcile.Result{}, o.err
	case o.ending == endOutdated:
		return reconcile.Result{RequeueAfter: max(conflictRetryDelay, s.handle.Circuit().Wait)}, nil
	case o.ending == endNotFound || s.out.DeleteNotFound:
		// NotFound may be spurious. If it is not, a delete event arrives before this requeue.
		return fallbackRequeue(), nil
	}
	return s.nextRequeue(), nil
}

// nextRequeue schedules the earliest of response expiry, poll, write recheck, resync and the end of
// a deletion or creation grace period.
func (s *scope) nextRequeue() reconcile.Result {
	now := s.config.Clock.Now()
	resync := until(s.refresh.nextResync, now)
	expiry := until(s.out.Expires, now)
	poll := s.untilPoll(now)
	var recheck time.Duration
	if before := s.state.countRecheck(s.trigger != nil || len(s.out.Wrote) == 0, s.out.CacheStale); s.out.CacheStale {
		// The cache has not observed a write yet, so recheck in case its event is lost. The delay
		// honors throttling, and doubles each time in case the function's output never stabilizes.
		recheck = max(apply.StaleCacheTimeout, s.handle.ThrottleDelay()) << before
	}
	if s.pipelineOwnsGeneration && !reflect.DeepEqual(s.before.ObservedGeneration(), s.xr.ObservedGeneration()) {
		recheck = minRequeueDelay // The pipeline may read this field, but xr.ChangeHash ignores it.
	}
	grace := soonest(until(s.deletions.deadline, now), until(s.healthExpires, now))
	return reconcile.Result{RequeueAfter: soonest(expiry, poll, recheck, resync, grace), Priority: ptr.To(engine.PriorityLow)}
}

// isOutdated reports whether err is a conflict on the XR or a stale cache error. It must be called
// before writeStatus. If the output is complete, the conflict was on a composed resource and is an
// ordinary error.
func (s *scope) isOutdated(err error) bool {
	return !s.out.Complete && (apierrors.IsConflict(err) || errors.Is(err, watch.ErrStaleCache))
}

// until returns the time until expires, but at least minRequeueDelay. It returns zero for the zero
// time.
func until(expires, now time.Time) time.Duration {
	if expires.IsZero() {
		return 0
	}
	return max(minRequeueDelay, expires.Sub(now))
}

// soonest returns the shortest of the durations that are positive, or zero.
func soonest(durations ...time.Duration) time.Duration {
	var out time.Duration
	for _, d := range durations {
		if d > 0 && (out == 0 || d < out) {
			out = d
		}
	}
	return out
}

// resyncSlots is the number of batches into which resyncs are grouped per interval. Scheduling an
// idle process costs more CPU than a no-op reconcile, so XRs do not get individual times.
const resyncSlots = 60

// untilResync returns the time until the XR's next resync. The slot is derived from the UID, which
// spreads XRs evenly and is stable across restarts.
func untilResync(now time.Time, uid types.UID, interval time.Duration) time.Duration {
	if interval <= 0 {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(uid))
	phase := time.Duration(h.Sum64()%resyncSlots) * (interval / resyncSlots)
	since := (time.Duration(now.UnixNano()) - phase) % interval
	if since < 0 {
		since += interval
	}
	return interval - since
}

// statusGracePeriod limits how long transient errors are retried without a status update.
const statusGracePeriod = time.Minute

// shouldDeferStatus reports whether the error is transient and still within statusGracePeriod,
// or within BusyTimeout if the XR waits for its turn to call a function.
func (s *scope) shouldDeferStatus(err error) bool {
	now := s.config.Clock.Now()
	transient := isFunctionBusy(err) || s.isWaitingAfterRestart(err) || isWaitingForFirstRevision(err)
	since := s.state.setDeferred(transient, now)
	return transient && now.Sub(since) < statusGracePeriod || isFunctionBusy(err) && now.Sub(since) < s.config.BusyTimeout
}

// isFunctionBusy reports whether a call was not sent because the function, which may be healthy, is
// at its concurrency limit.
func isFunctionBusy(err error) bool {
	var call *function.CallError
	return errors.As(err, &call) && call.Throttled
}

// isWaitingAfterRestart reports whether a synced, unchanged XR is only waiting for watches to start
// after an operator restart.
func (s *scope) isWaitingAfterRestart(err error) bool {
	if !apierror.IsWatchStarting(err) || !isOnlyWatchErrors(err) || s.state.results != nil {
		return false
	}
	last := findCondition(s.before.Conditions(), commonv1.TypeSynced)
	return last != nil && last.Status == corev1.ConditionTrue && last.ObservedGeneration == s.before.GetGeneration()
}

// isWaitingForFirstRevision reports whether the XR's Composition has no usable revision yet, as
// happens when both are applied together.
func isWaitingForFirstRevision(err error) bool {
	var pending revision.PendingError
	return errors.As(err, &pending)
}

// isOnlyWatchErrors reports whether every branch of err's tree contains a WatchError.
func isOnlyWatchErrors(err error) bool {
	switch e := err.(type) { //nolint:errorlint // walks the chain itself
	case *apierror.WatchError:
		return true
	case interface{ Unwrap() error }:
		return e.Unwrap() != nil && isOnlyWatchErrors(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, wrapped := range e.Unwrap() {
			if !isOnlyWatchErrors(wrapped) {
				return false
			}
		}
		return len(e.Unwrap()) > 0
	}
	return false
}

// isForbidden reports whether any branch of err's tree is a Forbidden API error.
func isForbidden(err error) bool {
	switch e := err.(type) { //nolint:errorlint // walks the chain itself
	case apierrors.APIStatus:
		return e.Status().Reason == metav1.StatusReasonForbidden
	case interface{ Unwrap() error }:
		return isForbidden(e.Unwrap())
	case interface{ Unwrap() []error }:
		return slices.ContainsFunc(e.Unwrap(), isForbidden)
	}
	return false
}
