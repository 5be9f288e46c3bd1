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
	v := &r.Values
	defer func() { err = v.Desired.Pipeline.Secrets.Error(err) }()
	v.Job = r.Client.XR.Job()
	v.Job.XRD = v.Selection.XRD
	v.Job.Revision = v.Selection.Revision
	if v.Observed, err = observe.Resources(ctx, r.Client, &v.Job, nil); err != nil {
		return err
	}
	if v.Desired, err = run.AsCrossplane(ctx, cluster.Functions{Client: r.Client, Job: &v.Job}, v.Job.Revision, v.Observed.State); err != nil {
		return err
	}
	v.Plan = plan.AsCrossplane(v)
	v.Results, err = execute.Plan(ctx, r.Client, nil, v)
	return err
}
