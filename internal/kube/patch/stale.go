// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// RetryDelay gives a cache time to catch up before a stale request is retried.
const RetryDelay = 100 * time.Millisecond

// staleLimit is how long a request can stay stale before that is a failure.
const staleLimit = time.Minute

// ErrStale is for a caller that finds out by other means that what it has read is out of date.
var ErrStale error = staleError{errors.New("the cached object is out of date")}

type staleError struct{ error }

func (e staleError) Unwrap() error { return e.error }

// IsStale reports whether err means only that the caller acted on an outdated read. That is true of
// a conflict, ErrStale and the errors that MarkStale recognizes. It is false if an admission webhook
// responded with a conflict, as a Usage does, or if err is joined with another kind of error.
func IsStale(err error) bool {
	for ; err != nil; err = errors.Unwrap(err) {
		switch e := err.(type) { //nolint:errorlint // errors.As accepts any one of several joined errors.
		case staleError:
			return true
		case apierrors.APIStatus:
			return apierrors.IsConflict(err) && !apierror.IsWebhookDenial(err)
		case interface{ Unwrap() []error }:
			return !slices.ContainsFunc(e.Unwrap(), func(err error) bool { return !IsStale(err) })
		}
	}
	return false
}

// MarkStale takes the error of a request for an object whose presence or absence the caller has
// read. It makes NotFound and AlreadyExists stale, which in other requests can be real failures. The
// message and the API status are preserved.
func MarkStale(err error) error {
	existenceChanged := apierror.IsObjectNotFound(err) || apierrors.IsAlreadyExists(err)
	if existenceChanged && !apierror.IsWebhookDenial(err) {
		return staleError{err}
	}
	return err
}

// RequeueStale turns a stale error of the reconciler into a requeue with exponential backoff. It does
// not rely on the event for the conflicting change, which a predicate can filter out. Once a request
// has been stale for a minute, the error is returned, so that a lasting problem is logged.
func RequeueStale(r reconcile.Reconciler) reconcile.Reconciler {
	return &requeuer{next: r, clock: clock.RealClock{}}
}

type requeuer struct {
	next  reconcile.Reconciler
	clock clock.PassiveClock
	// since maps a request to the time.Time of the first of its consecutive stale errors. Each entry
	// has a pending retry, which removes it.
	since sync.Map
}

// Reconcile implements reconcile.Reconciler.
func (r *requeuer) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	result, err := r.next.Reconcile(ctx, req)
	if !IsStale(err) {
		r.since.Delete(req)
		return result, err
	}
	since, _ := r.since.LoadOrStore(req, r.clock.Now())
	elapsed := r.clock.Since(since.(time.Time))
	if elapsed > staleLimit {
		return reconcile.Result{}, err
	}
	log.FromContext(ctx).V(1).Info("Requeued a request after a stale read", "reason", err.Error())
	return reconcile.Result{RequeueAfter: max(RetryDelay, elapsed)}, nil
}
