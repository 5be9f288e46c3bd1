// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package execute is the stage that writes. It sends the writes of a plan in their order, and refuses one whose
// object has changed in a way that package guard forbids. A refused address ends all writes. Any other failure to
// write one resource does not affect the others.
package execute

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/kube/adopt"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// An executor builds one model.Results.
type executor struct {
	client  *cluster.Client
	limiter *Limiter
	values  *model.Values

	results model.Results
	// errs has the errors of all writes but the applies.
	errs []error
	// deferred has the objects that a guard kept from being applied.
	deferred []model.Identity
	// xrDeleted is set by a concurrent apply that finds the XR deleted. No further apply is sent,
	// because it could restore an owner reference that the garbage collector has removed.
	xrDeleted atomic.Bool
	// refused is set by a concurrent apply that would change an address. It ends all writes.
	refused atomic.Bool
}

// Plan executes the plan of a pipeline. It returns adopt.ErrOwnerDeleted if it finds that the XR was deleted.
// Errors of individual resources are joined, in a stable order. The limiter may be nil.
func Plan(ctx context.Context, c *cluster.Client, limiter *Limiter, v *model.Values) (model.Results, error) {
	e := &executor{client: c, limiter: limiter, values: v}
	for _, write := range []func(context.Context) error{e.saveSecrets, e.remove, e.writeReferences, e.recordNewData, e.allocate, e.apply, e.resume, e.publish} {
		if err := write(ctx); err != nil {
			return e.results, err
		}
		if e.xrDeleted.Load() {
			return e.results, adopt.ErrOwnerDeleted
		}
	}
	e.results.Complete = true
	errs := []error{v.Plan.Refusals.Err()}
	for _, res := range e.results.Resources {
		if res.Err != nil && !errors.Is(res.Err, model.ErrBlocked) {
			errs = append(errs, fmt.Errorf("resource %q: %w", res.Name, res.Err))
		}
	}
	if err := errors.Join(append(errs, e.errs...)...); err != nil || !v.Plan.EndsReselection {
		return e.results, err
	}
	return e.results, endReselection(ctx, c)
}

// Removals executes a plan that has nothing but removals.
func Removals(ctx context.Context, c *cluster.Client, v *model.Values) (model.Results, error) {
	e := &executor{client: c, values: v}
	err := e.remove(ctx)
	return e.results, errors.Join(append(e.errs, err)...)
}

// afterApply returns the latest version of the object that this reconcile has received.
func (e *executor) afterApply(o *model.Observation) *model.Observation {
	for _, res := range e.results.Resources {
		if res.Object != nil && model.IdentityOf(res.Ref) == model.IdentityOf(o.Ref) {
			applied := *o
			applied.Object = res.Object
			return &applied
		}
	}
	return o
}

// verifyXR returns adopt.ErrOwnerDeleted if the cache has yet to see the XR's deletion. It may be called concurrently.
func (e *executor) verifyXR(ctx context.Context) error {
	x := e.values.Job.XR
	err := adopt.VerifyOwnerFunc(x, func() (metav1.Object, error) { return e.client.XR.API.Get(ctx, x.GetName(), metav1.GetOptions{}) })
	if errors.Is(err, adopt.ErrOwnerDeleted) {
		e.xrDeleted.Store(true)
	}
	return err
}

// verifyTeardown is verifyXR for a deleting XR, whose teardown ends when a user removes its finalizer.
func (e *executor) verifyTeardown(ctx context.Context) error {
	x := e.values.Job.XR
	stored, err := e.client.XR.API.Get(ctx, x.GetName(), metav1.GetOptions{})
	isGone := apierror.IsObjectNotFound(err)
	if err != nil && !isGone {
		return fmt.Errorf("cannot get its owner: %w", apierror.Stable(err))
	}
	if isGone || stored.GetUID() != x.GetUID() || !e.client.XR.As(stored).HasFinalizer(v1.FinalizerComposite) {
		e.xrDeleted.Store(true)
		return adopt.ErrOwnerDeleted
	}
	return nil
}
