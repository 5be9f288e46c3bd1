// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"errors"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/observe"
	"github.com/crosswatch-io/crosswatch/internal/composer/plan"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// marking is the result of a reconcile's calls of mark.
type marking struct {
	// last is the input of the last call, or nil. data and warnings are among its results.
	last     *model.Marked
	data     xr.ProtectedData
	warnings []pipeline.Result
	// unsettled is true if a call has found one of the Labels to write, or could not read.
	unsettled bool
	wrote     []dependency.Write
}

// mark sets the XR's model.Marks. They need no pipeline, so a paused, failing or deleting XR has them too.
// Its failure keeps the XR from deleting anything, and from nothing else.
func (c *Composer) mark(ctx context.Context, r *Request, endsTeardown bool) error {
	v := &model.Values{Job: r.Client.XR.Job()}
	if v.Job.IsPreview() {
		return nil
	}
	in := observe.Marked(ctx, r.Client, &v.Job, &r.Values)
	in.EndsTeardown = endsTeardown
	marks := plan.Marks(&v.Job, in)
	v.Plan.Removals = slices.Concat(marks.Notices, marks.Labels, marks.Guards)
	results, err := execute.Removals(ctx, r.Client, v)
	if err == nil && !results.CacheStale {
		v.Plan.Removals = marks.Releases
		var released model.Results
		released, err = execute.Removals(ctx, r.Client, v)
		results.Orphaned = append(results.Orphaned, released.Orphaned...)
	}
	c.Reporter.Orphaned(ctx, r.Client, results.Orphaned)
	m := &r.marking
	m.last = in
	m.data = marks.ProtectedData
	m.warnings = marks.Warnings
	m.unsettled = m.unsettled || in.Err != nil || len(marks.Labels) > 0
	m.wrote = append(m.wrote, results.Wrote...)
	if results.CacheStale && v.Job.XR.IsDeleting() {
		return r.Client.XR.Changed()
	}
	in.Err = errors.Join(in.Err, err) // markAfter repeats a call that has failed.
	return in.Err
}

// markAfter calls mark at the end of a reconcile, unless that would repeat the call before the pipeline. It adds its
// error to the failure, which may be nil.
func (c *Composer) markAfter(ctx context.Context, r *Request, failure error) error {
	last := r.marking.last
	isCurrent := last != nil && last.Complete && last.Err == nil && len(r.Values.Results.Wrote) == 0
	if isCurrent || last == nil && apierrors.IsConflict(failure) { // After a conflict, the XR's policy may be outdated.
		return failure
	}
	// A watch that is starting enqueues the XR, whose pipeline did not need it.
	if err := c.mark(ctx, r, false); err != nil && !apierror.IsWatchStarting(err) {
		return errors.Join(failure, err)
	}
	return failure
}

// Wrote returns the objects that the reconcile has modified. It includes the XR only if its references have changed.
func (r *Request) Wrote() []dependency.Write {
	return slices.Concat(r.marking.wrote, r.Values.Results.Wrote)
}
