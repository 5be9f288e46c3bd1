// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/observe"
	"github.com/crosswatch-io/crosswatch/internal/composer/plan"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/composer/run"
	"github.com/crosswatch-io/crosswatch/internal/composer/selection"
)

// Reconcile moves one XR toward the state that its pipeline desires.
func (c *Composer) Reconcile(ctx context.Context, r *Request) (o report.Outcome) {
	r.begin(c.Clock.Now())
	switch x := r.Client.XR.Latest; {
	case r.ReadErr != nil:
		o = report.Conclude(report.ResultFailed, r.ReadErr)
	case x.Paused():
		o = c.pause(ctx, r)
	case x.IsDeleting():
		o = c.tearDown(ctx, r)
	default:
		err := c.sync(ctx, r)
		o = c.report(ctx, r, err)
	}
	r.end(o)
	return o
}

// sync composes the XR, sets its marks whether or not that succeeds, and tracks its dependencies.
func (c *Composer) sync(ctx context.Context, r *Request) error {
	err := c.selectAndCompose(ctx, r)
	return c.recordAndTrack(ctx, r, c.markAfter(ctx, r, err))
}

// selectAndCompose selects the XR's revision, stores the selection, and composes the XR.
func (c *Composer) selectAndCompose(ctx context.Context, r *Request) (err error) {
	if err := execute.Migrate(ctx, r.Client); err != nil { // It takes over Crossplane's fields.
		return err
	}
	if r.Unreadable != nil {
		return r.Unreadable
	}
	r.Values.Selection, err = selection.Select(ctx, r.Client.Cache, r.selectionInput())
	if nestingErr := checkNesting(ctx, r); nestingErr != nil {
		// The XR records no deletion policy, because a Pipeline teardown could compose the next level.
		r.Values.Selection, err = model.Selection{XRD: r.Values.Selection.XRD, Unresolved: true}, nestingErr
	}
	// Even an unusable revision sets the deletion policy.
	if err := cmp.Or(recordPolicy(ctx, r), err); err != nil {
		return withoutRevision(ctx, r, err)
	}
	if err := execute.Selection(ctx, r.Client, r.Values.Selection); err != nil {
		return err
	}
	return c.Compose(ctx, r)
}

// Compose runs the stages from observe to execute, for a reconcile or a preview. The XR must have r.Values.Selection.
// The error is redacted. For a deleting XR, it can be model.ErrOrphaned. After model.ErrYielded, the queue repeats the reconcile.
func (c *Composer) Compose(ctx context.Context, r *Request) (err error) {
	v := &r.Values
	if v.Job, err = r.newJob(); err != nil {
		return err
	}
	defer func() { r.Client.Release(v.Results.Resources) }()
	for range maxAttempts { // Anything irreversible takes at least two.
		err = c.attempt(ctx, r)
		mustRepeat := errors.Is(err, observe.ErrIncomplete) || errors.Is(err, errUnverified)
		if !mustRepeat {
			break
		}
	}
	if err != nil {
		return v.Desired.Pipeline.Secrets.Error(err)
	}
	if err := checkTurn(ctx, r); err != nil {
		return err
	}
	planned := len(v.Plan.Removals)
	if r.marking.unsettled { // The plan has not seen the new labels. The events of those writes enqueue the XR.
		v.Plan.Removals = slices.DeleteFunc(v.Plan.Removals, model.Step.Removes)
	}
	v.Results, err = execute.Plan(ctx, r.Client, c.Limiter, v)
	v.Results.Postponed = v.Results.Postponed || len(v.Plan.Removals) < planned
	return v.Desired.Pipeline.Secrets.Error(err)
}

// attempt observes, marks, runs the pipeline and plans. It writes only the marks.
func (c *Composer) attempt(ctx context.Context, r *Request) (err error) {
	v := &r.Values
	rediscovered := r.Values.Observed.Rediscovered
	*v = model.Values{Selection: v.Selection, Job: v.Job}
	if v.Observed, err = observe.Resources(ctx, r.Client, &v.Job, rediscovered); err != nil {
		return err
	}
	if !r.marking.unsettled {
		_ = c.mark(ctx, r, false) // markAfter tries again, and reports the error.
	}
	functions := cluster.Functions{Client: r.Client, Job: &v.Job}
	if v.Observed.State, v.Desired, err = run.Pipeline(ctx, functions, v.Job.Revision, v.Observed.State); err != nil {
		return err
	}
	if v.Observed, err = observe.Targets(ctx, r.Client, &v.Job, v.Observed, v.Desired); err != nil {
		return err
	}
	return c.plan(ctx, r)
}

// plan plans again until the plan has all that it asks for.
func (c *Composer) plan(ctx context.Context, r *Request) (err error) {
	v := &r.Values
	now := c.Clock.Now()
	holdID := newHoldID()
	for err == nil && !v.Plan.IsFinal() {
		v.Plan, err = plan.Make(plan.Input{Values: v, Memory: r.Memory.Plan, Now: now, HoldID: holdID})
		r.Memory.Plan = v.Plan.Memory
		switch {
		case v.Plan.Needs != nil:
			v.Surroundings, err = observe.Surroundings(ctx, r.Client, &v.Job, v.Plan.Needs)
			now = c.Clock.Now()
		case v.Plan.Irreversible != nil:
			v.Verification, err = c.verify(ctx, r)
		}
	}
	return err
}
