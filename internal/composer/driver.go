// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"cmp"
	"context"
	"errors"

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
		o = c.report(ctx, r, c.sync(ctx, r))
	}
	r.end(o)
	return o
}

// sync selects the XR's revision, stores the selection, and composes the XR.
func (c *Composer) sync(ctx context.Context, r *Request) (err error) {
	if err := cmp.Or(execute.Migrate(ctx, r.Client), r.Unreadable); err != nil { // It takes over Crossplane's fields.
		return err
	}
	r.Trace.Selection, err = selection.Select(ctx, r.Client.Cache, r.selectionInput())
	if err = cmp.Or(recordPolicy(ctx, r), err); err != nil { // Even an unusable revision sets the deletion policy.
		return keepTeardownLabels(ctx, r, err)
	}
	if err := execute.Selection(ctx, r.Client, r.Trace.Selection); err != nil {
		return err
	}
	return c.recordAndTrack(ctx, r, c.Compose(ctx, r))
}

// Compose runs the stages from observe to execute, for a reconcile or a preview. The XR must have r.Trace.Selection.
// The error is redacted. For a deleting XR, it can be model.ErrOrphaned.
func (c *Composer) Compose(ctx context.Context, r *Request) (err error) {
	t := &r.Trace
	if t.Job, err = r.newJob(); err != nil {
		return err
	}
	for range maxAttempts { // Anything irreversible takes at least two.
		if err = c.attempt(ctx, r); !errors.Is(err, observe.ErrIncomplete) && !errors.Is(err, errUnconfirmed) {
			break
		}
	}
	if err == nil {
		t.Results, err = execute.Plan(ctx, r.Client, c.Limiter, t)
	}
	err = syncTeardownLabels(ctx, r.Client, t, err)
	return t.Desired.Pipeline.Secrets.Error(err)
}

// attempt observes, runs the pipeline and plans. It writes nothing.
func (c *Composer) attempt(ctx context.Context, r *Request) (err error) {
	t, rediscovered := &r.Trace, r.Trace.Observed.Rediscovered
	*t = model.Trace{Selection: t.Selection, Job: t.Job}
	if t.Observed, err = observe.Resources(ctx, r.Client, &t.Job, rediscovered); err != nil {
		return err
	}
	functions := cluster.Functions{Client: r.Client, Job: &t.Job}
	if t.Observed.State, t.Desired, err = run.Pipeline(ctx, functions, t.Job.Revision, t.Observed.State); err != nil {
		return err
	}
	if t.Observed, err = observe.Targets(ctx, r.Client, &t.Job, t.Observed, t.Desired); err != nil {
		return err
	}
	return c.plan(ctx, r)
}

// plan plans again until the plan has all that it asks for.
func (c *Composer) plan(ctx context.Context, r *Request) (err error) {
	t, now, holdID := &r.Trace, c.Clock.Now(), newHoldID()
	for err == nil && !t.Plan.IsFinal() {
		t.Plan, err = plan.Make(plan.Input{Trace: t, Memory: r.Memory.Plan, Now: now, HoldID: holdID})
		r.Memory.Plan = t.Plan.Memory
		switch {
		case t.Plan.Needs != nil:
			t.Surroundings, err = observe.Surroundings(ctx, r.Client, &t.Job, t.Plan.Needs)
			now = c.Clock.Now()
		case t.Plan.Irreversible != nil:
			t.Confirmation, err = c.confirm(ctx, r)
		}
	}
	return err
}
