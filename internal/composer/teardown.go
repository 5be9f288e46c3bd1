// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/observe"
	"github.com/crosswatch-io/crosswatch/internal/composer/plan"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/composer/selection"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/kube/sharedread"
)

// tearDown follows the policy that a deleting XR has recorded, and then removes the finalizer. The XR stays in
// the tracker until its delete event arrives.
func (c *Composer) tearDown(ctx context.Context, r *Request) report.Outcome {
	x := &r.Client.XR
	ignoredBecause := ""
	isFinalized := r.Memory.finalizedVersion == x.Latest.GetResourceVersion()
	hasPolicy := x.Latest.DeletionPolicy() != ""
	if hasPolicy && !isFinalized {
		var err error
		if ignoredBecause, err = c.followPolicy(ctx, r); err != nil || !r.Values.Plan.EndsTeardown {
			return c.report(ctx, r, report.ExplainTeardown(x, &r.Values, err))
		}
	}
	if (hasPolicy || x.Latest.HasFinalizer(v1.FinalizerComposite)) && !isFinalized {
		r.Partial = true
		if err := c.mark(ctx, r, true); err != nil {
			return c.report(ctx, r, err)
		}
	}
	r.Engine.MarkTracked()
	if err := execute.Foreground(ctx, r.Client); err != nil {
		return report.Conclude(report.ResultDeleting, client.IgnoreNotFound(err))
	}
	return c.finalize(ctx, r, ignoredBecause)
}

func (c *Composer) followPolicy(ctx context.Context, r *Request) (ignoredBecause string, err error) {
	teardown, ignoredBecause := plan.TeardownOf(new(r.Client.XR.Job()))
	if teardown != plan.ByPipeline {
		if err := c.mark(ctx, r, false); err != nil {
			r.Partial = true
			return "", err
		}
	}
	switch {
	case r.Unreadable != nil && r.Client.XR.Latest.EffectiveDeletionPolicy() != v1.DeletionBackground:
		return "", r.Unreadable
	case teardown == plan.ByGarbageCollector:
		return ignoredBecause, c.release(ctx, r)
	case teardown == plan.ByOperator:
		err = c.deleteAll(ctx, r)
	default:
		err = c.sync(ctx, r)
	}
	if errors.Is(err, model.ErrOrphaned) {
		return model.ErrOrphaned.Error(), c.release(ctx, r)
	}
	return "", err
}

// deleteAll implements the Foreground policy.
func (c *Composer) deleteAll(ctx context.Context, r *Request) error {
	// A revision can change the policy, but the teardown needs none.
	r.Values.Selection, _ = selection.Select(ctx, r.Client.Cache, r.selectionInput())
	r.Values.Selection.Unresolved = false
	if err := recordPolicy(ctx, r); err != nil {
		return err
	}
	stored, err := readStored(ctx, &r.Client.XR)
	if err != nil {
		return err
	}
	if !isUnchanged(&r.Client.XR, stored) {
		return r.Client.XR.Changed()
	}
	err = DeleteAll(ctx, r)
	return c.recordAndTrack(ctx, r, err)
}

// DeleteAll deletes the resources that a deleting XR controls, without running its pipeline. It can return
// model.ErrOrphaned.
func DeleteAll(ctx context.Context, r *Request) (err error) {
	v := r.withoutPipeline()
	if v.Observed, err = observe.Found(ctx, r.Client, &v.Job); err != nil {
		return err
	}
	v.Plan = plan.DeleteAll(&v.Job, &v.Observed)
	v.Results, err = execute.Removals(ctx, r.Client, v)
	return err
}

// release leaves the resources to the garbage collector. It is the way out of every stuck teardown, so a failure does
// not hold the XR.
func (c *Composer) release(ctx context.Context, r *Request) error {
	v := r.withoutPipeline()
	var readErr, err error
	if v.Observed, readErr = observe.Found(ctx, r.Client, &v.Job); errors.Is(readErr, model.ErrOrphaned) {
		readErr = nil
	}
	v.Plan = plan.Release(&v.Job, &v.Observed)
	v.Results, err = execute.Removals(ctx, r.Client, v)
	v.Plan.EndsTeardown = !v.Results.InUse
	if err = c.recordAndTrack(ctx, r, errors.Join(readErr, err)); err == nil || apierror.IsWatchStarting(err) || errors.Is(err, model.ErrYielded) {
		return err
	}
	log.FromContext(ctx).Info("Cannot release all resources", "error", err.Error())
	return nil
}

// finalize leaves the remaining resources to the garbage collector, which deletes them through their owner references.
func (c *Composer) finalize(ctx context.Context, r *Request, ignoredBecause string) report.Outcome {
	x := r.Client.XR.Latest
	if x.HasFinalizer(v1.FinalizerComposite) && r.Memory.finalizedVersion != x.GetResourceVersion() {
		switch err := execute.Finalizer(ctx, r.Client); {
		case apierrors.IsNotFound(err):
			return report.Outcome{Ending: report.NotFound, Result: report.ResultDeleting}
		case err != nil:
			return report.Conclude(report.ResultDeleting, err)
		}
		r.Memory.finalizedVersion = x.GetResourceVersion()
		c.Reporter.Finalized(ctx, &r.Client.XR, ignoredBecause)
	}
	if !slices.ContainsFunc(x.GetFinalizers(), func(f string) bool { return f != v1.FinalizerComposite }) {
		return report.Outcome{Result: report.ResultDeleting}
	}
	return c.Reporter.Terminating(ctx, r.Client, c.reportInput(r, nil))
}

// withoutPipeline starts new values for the stages that need no revision.
func (r *Request) withoutPipeline() *model.Values {
	r.Values = model.Values{Selection: r.Values.Selection, Job: r.Client.XR.Job()}
	return &r.Values
}

// recordPolicy stores the selected deletion policy if it has changed. A stale cache must not end a Pipeline teardown.
func recordPolicy(ctx context.Context, r *Request) error {
	policy := r.Values.Selection.DeletionPolicy
	x := r.Client.XR.Latest
	if policy == "" {
		return nil
	}
	if x.DeletionPolicy() == v1.DeletionPipeline && x.IsDeleting() {
		if err := sharedread.All(ctx, selectionChecks(r)...); err != nil {
			return fmt.Errorf("cannot change the deletion policy to %s: %w", policy, err)
		}
	}
	return execute.DeletionPolicy(ctx, r.Client, policy)
}

// withoutRevision ends the reconcile of an XR that has no usable revision. It returns that failure, which is retried,
// unless the XR is being deleted and its resources were orphaned. The XR counts as settled, because there are no
// dependencies to discover until a new revision enqueues it.
func withoutRevision(ctx context.Context, r *Request, failure error) (err error) {
	defer r.Engine.MarkTracked()
	if !r.Client.XR.Latest.IsDeleting() || apierrors.IsConflict(failure) {
		return failure
	}
	v := r.withoutPipeline()
	if v.Observed, err = observe.Found(ctx, r.Client, &v.Job); errors.Is(err, model.ErrOrphaned) {
		return err
	}
	return failure
}
