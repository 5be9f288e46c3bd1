// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

var (
	things      = schema.GroupResource{Resource: "things"}
	errConflict = apierrors.NewConflict(things, "a", errors.New("it was modified"))
)

func TestIsStale(t *testing.T) {
	denial := apierrors.NewConflict(things, "a", errors.New("in use"))
	denial.ErrStatus.Message = `admission webhook "nousages.protection.crossplane.io" denied the request: in use`
	notServed := apierrors.NewGenericServerResponse(http.StatusNotFound, "patch", things, "a", "", 0, true)
	for name, tc := range map[string]struct {
		err          error
		want, marked bool
	}{
		"Nil":            {},
		"Conflict":       {errConflict, true, true},
		"Wrapped":        {fmt.Errorf("cannot write: %w", apierror.Stable(errConflict)), true, true},
		"ErrStale":       {fmt.Errorf("cannot write: %w", ErrStale), true, true},
		"NotFound":       {apierrors.NewNotFound(things, "a"), false, true},
		"AlreadyExists":  {apierrors.NewAlreadyExists(things, "a"), false, true},
		"KindNotServed":  {notServed, false, false},
		"WebhookDenial":  {denial, false, false},
		"AllStale":       {errors.Join(errConflict, ErrStale), true, true},
		"WithAFailure":   {fmt.Errorf("all: %w", errors.Join(errConflict, errors.New("failed"))), false, false},
		"AnotherFailure": {apierrors.NewBadRequest("no"), false, false},
	} {
		t.Run(name, func(t *testing.T) {
			marked := MarkStale(tc.err)
			if got, gotMarked := IsStale(tc.err), IsStale(marked); got != tc.want || gotMarked != tc.marked {
				t.Errorf("got %t, and %t once marked; want %t and %t", got, gotMarked, tc.want, tc.marked)
			}
			if !errors.Is(marked, tc.err) {
				t.Errorf("%v does not wrap %v", marked, tc.err)
			}
		})
	}
}

func TestRequeueStale(t *testing.T) {
	var returned error
	clock := clocktesting.NewFakeClock(time.Now())
	r := &requeuer{clock: clock, next: reconcile.Func(func(context.Context, reconcile.Request) (reconcile.Result, error) {
		return reconcile.Result{}, returned
	})}
	failure := errors.New("failed")
	for i, step := range []struct {
		after     time.Duration
		returned  error
		wantDelay time.Duration
		wantErr   error
	}{
		{0, errConflict, RetryDelay, nil},
		{time.Second, errConflict, time.Second, nil},
		{staleLimit, errConflict, 0, errConflict},
		{0, nil, 0, nil},
		{0, errConflict, RetryDelay, nil},
		{0, failure, 0, failure},
	} {
		clock.Step(step.after)
		returned = step.returned
		result, err := r.Reconcile(t.Context(), reconcile.Request{})
		if result.RequeueAfter != step.wantDelay || !errors.Is(err, step.wantErr) {
			t.Errorf("step %d: got %s and %v, want %s and %v", i, result.RequeueAfter, err, step.wantDelay, step.wantErr)
		}
	}
	if _, ok := r.since.Load(reconcile.Request{}); ok {
		t.Error("a request that is no longer stale is still recorded")
	}
}
