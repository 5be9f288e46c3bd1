// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	functionrunner "github.com/crosswatch-io/crosswatch/internal/function/runner"
)

// Functions is the environment of the run stage in a cluster.
type Functions struct {
	Client *Client
	Job    *model.Job
}

// Run runs the steps with the XR's cached responses and seeds, and tracks what they require.
func (f Functions) Run(ctx context.Context, steps []v1.PipelineStep, observed *fnv1.State) (pipeline.Output, error) {
	out, err := pipeline.Run(ctx, f, steps, observed, f.Client.Host)
	return out, function.ExplainMissingRevision(err, &f.Job.Revision.Status.ConditionedStatus)
}

// RunStep implements pipeline.StepRunner.
func (f Functions) RunStep(ctx context.Context, step pipeline.Step) (*pipeline.StepResult, error) {
	x := f.Job.XR
	revision := f.Job.Revision
	return f.Client.Runner.Run(ctx, functionrunner.Step{
		Step: step, XR: client.ObjectKeyFromObject(x), Kind: x.GroupVersionKind(), UID: x.GetUID(), From: f.Client.Host,
		Revision: revision.Name, ResponseTTL: revision.Annotations[pkgv1.AnnotationResponseTTL], BypassCache: f.Job.BypassCache,
	})
}

// Watch records a desired resource as a dependency, starts the watch of its kind, and returns the kind's scope.
// It only returns the scope of a resource that can never be applied because of it: the watch's error
// would hide that, and advise a grant that cannot help.
func (f Functions) Watch(ctx context.Context, ref dependency.Reference) (namespaced bool, err error) {
	if namespaced, wrong := f.hasWrongScope(ctx, ref); wrong {
		return namespaced, nil
	}
	objects, err := f.Client.Host.Depend(ctx, ref)
	if err != nil {
		// The watch may have discovered the kind only now.
		if namespaced, wrong := f.hasWrongScope(ctx, ref); wrong {
			return namespaced, nil
		}
		return false, err
	}
	f.Client.informers[model.IdentityOf(ref)] = objects
	return objects.Namespaced(), nil
}

func (f Functions) hasWrongScope(ctx context.Context, ref dependency.Reference) (namespaced, wrong bool) {
	namespaced, known := f.Client.Host.Scope(ctx, ref.GVK)
	return namespaced, known && (&model.State{Scope: f.Job.Scope}).CheckScope(ref, namespaced) != nil
}
