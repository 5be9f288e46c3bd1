// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/apierror"
	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/observe"
	"github.com/crosswatch-io/crosswatch/internal/composer/plan"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/composer/selection"
)

// tearDown follows the policy that a deleting XR has recorded, and then removes the finalizer. The XR stays in
// the tracker until its delete event arrives.
func (c *Composer) tearDown(ctx context.Context, r *Request) report.Outcome {
	x, ignoredBecause := &r.Client.XR, ""
	if x.Latest.DeletionPolicy() != "" && r.Memory.finalizedVersion != x.Latest.GetResourceVersion() {
		var err error
		if ignoredBecause, err = c.followPolicy(ctx, r); err != nil || !r.Trace.Plan.EndsTeardown {
			return c.report(ctx, r, report.ExplainTeardown(x, &r.Trace, err))
		}
	}
	r.Engine.MarkTracked()
	if err := deletePaused(ctx, r); err != nil {
		return report.Conclude(report.ResultDeleting, err)
	}
	if err := execute.Foreground(ctx, r.Client); err != nil {
		return report.Conclude(report.ResultDeleting, client.IgnoreNotFound(err))
	}
	return c.finalize(ctx, r, ignoredBecause)
}

func (c *Composer) followPolicy(ctx context.Context, r *Request) (ignoredBecause string, err error) {
	teardown, ignoredBecause := plan.TeardownOf(new(r.Client.XR.Job()))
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
	r.Trace.Selection, _ = selection.Select(ctx, r.Client.Cache, r.selectionInput())
	r.Trace.Selection.Unresolved = false
	if err := recordPolicy(ctx, r); err != nil {
		return err
	}
	if unchanged, err := isUnchanged(ctx, &r.Client.XR); !unchanged {
		return cmp.Or(err, r.Client.XR.Changed())
	}
	return c.recordAndTrack(ctx, r, DeleteAll(ctx, r))
}

// DeleteAll deletes the resources that a deleting XR controls, without running its pipeline. It can return
// model.ErrOrphaned.
func DeleteAll(ctx context.Context, r *Request) (err error) {
	t := r.withoutPipeline()
	if t.Observed, err = observe.Found(ctx, r.Client, &t.Job); err != nil {
		return err
	}
	t.Plan = plan.DeleteAll(&t.Job, &t.Observed)
	t.Results, err = execute.Removals(ctx, r.Client, t)
	return syncTeardownLabels(ctx, r.Client, t, err)
}

// release removes the guards. It is the way out of every stuck teardown, so a failure does not hold
// the XR. The webhook ignores a label that remains.
func (c *Composer) release(ctx context.Context, r *Request) error {
	t := r.withoutPipeline()
	t.Job.Guarded = false
	var readErr, err error
	if t.Observed, readErr = observe.Found(ctx, r.Client, &t.Job); errors.Is(readErr, model.ErrOrphaned) {
		readErr = nil
	}
	t.Plan = plan.Release(&t.Job, &t.Observed)
	t.Results, err = execute.Removals(ctx, r.Client, t)
	if err = errors.Join(readErr, err); t.Results.InUse {
		t.Plan.EndsTeardown = false
	} else {
		err = syncTeardownLabels(ctx, r.Client, t, err)
	}
	if err = c.recordAndTrack(ctx, r, err); err == nil || apierror.IsWatchStarting(err) {
		return err
	}
	log.FromContext(ctx).Info("Cannot remove all teardown guards", "error", err.Error())
	return nil
}

// deletePaused keeps the finalizer until no resource of the XR is paused by a hold.
func deletePaused(ctx context.Context, r *Request) error {
	t := &model.Trace{Job: r.Client.XR.Job()}
	if !t.Job.XR.HasFinalizer(v1.FinalizerComposite) || t.Job.XR.HasFinalizer(metav1.FinalizerOrphanDependents) {
		return nil
	}
	r.Partial = true
	paused, readErr := observe.Paused(ctx, r.Client, &t.Job)
	t.Plan = plan.DeletePaused(&t.Job, paused)
	_, err := execute.Removals(ctx, r.Client, t)
	return errors.Join(readErr, err)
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
	return c.Reporter.Terminating(ctx, r.Client, c.reportInput(ctx, r, nil))
}

// withoutPipeline starts a new trace for the stages that need no revision.
func (r *Request) withoutPipeline() *model.Trace {
	r.Trace = model.Trace{Selection: r.Trace.Selection, Job: r.Client.XR.Job()}
	return &r.Trace
}

// recordPolicy stores the selected deletion policy if it has changed. A stale cache must not end a Pipeline teardown.
func recordPolicy(ctx context.Context, r *Request) error {
	policy, x := r.Trace.Selection.DeletionPolicy, r.Client.XR.Latest
	if policy == "" {
		return nil
	}
	if x.DeletionPolicy() == v1.DeletionPipeline && x.IsDeleting() {
		if err := checkSelection(ctx, r); err != nil {
			return fmt.Errorf("cannot change the deletion policy to %s: %w", policy, err)
		}
	}
	return execute.DeletionPolicy(ctx, r.Client, policy)
}

// keepTeardownLabels keeps the teardown guards in line with the recorded policy while the XR has no usable revision. It
// returns that failure, which is retried, unless the XR's resources were orphaned. The XR counts as settled, because
// there are no dependencies to discover until a new revision enqueues it.
func keepTeardownLabels(ctx context.Context, r *Request, failure error) (err error) {
	defer r.Engine.MarkTracked()
	if r.Client.XR.DeletionPolicy() == "" || apierrors.IsConflict(failure) {
		return failure
	}
	t := r.withoutPipeline()
	t.Observed, err = observe.Found(ctx, r.Client, &t.Job)
	r.Partial = true
	if err = syncTeardownLabels(ctx, r.Client, t, err); errors.Is(err, model.ErrOrphaned) {
		return err
	}
	if err != nil {
		log.FromContext(ctx).Info("Cannot update the teardown guards", "error", err.Error())
	}
	return failure
}

// syncTeardownLabels follows every observation, even one whose later stages have failed. It adds its errors to the failure.
func syncTeardownLabels(ctx context.Context, c *cluster.Client, t *model.Trace, failure error) (err error) {
	if t.Results, err = execute.TeardownLabels(ctx, c, t); err != nil {
		return errors.Join(failure, err)
	}
	return failure
}
