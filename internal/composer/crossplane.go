// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"

	"github.com/crosswatch-io/crosswatch/internal/composer/cluster"
	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/observe"
	"github.com/crosswatch-io/crosswatch/internal/composer/plan"
	"github.com/crosswatch-io/crosswatch/internal/composer/run"
)

// ComposeAsCrossplane is Compose for a preview in the mode model.Crossplane. Crossplane identifies an object by
// its resource name alone, and deletes it as soon as the pipeline omits that name. TestDiffPredictsCrossplane
// compares the result with Crossplane.
func ComposeAsCrossplane(ctx context.Context, r *Request) (err error) {
	t := &r.Trace
	defer func() { err = t.Desired.Pipeline.Secrets.Error(err) }()
	t.Job = r.Client.XR.Job()
	t.Job.XRD, t.Job.Revision = t.Selection.XRD, t.Selection.Revision
	if t.Observed, err = observe.Resources(ctx, r.Client, &t.Job, nil); err != nil {
		return err
	}
	if t.Desired, err = run.AsCrossplane(ctx, cluster.Functions{Client: r.Client, Job: &t.Job}, t.Job.Revision, t.Observed.State); err != nil {
		return err
	}
	t.Plan = plan.AsCrossplane(t)
	t.Results, err = execute.Plan(ctx, r.Client, nil, t)
	return err
}
