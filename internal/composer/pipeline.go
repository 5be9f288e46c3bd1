// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"fmt"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	functionrunner "github.com/crosswatch-io/crosswatch/internal/function/runner"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Reasons of the warnings that the composer adds to Output.Results.
const (
	ReasonInvalidResource = "InvalidResource"
	ReasonUnpublished     = "ConnectionDetailsNotPublished"
)

func (s *scope) runPipeline(ctx context.Context) error {
	moves, err := xr.ParseMoves(s.in.Revision.Annotations)
	if err != nil {
		return fmt.Errorf("cannot use CompositionRevision %q: %w", s.in.Revision.Name, err)
	}
	s.state.MarkUndesired(s.in.Hold)
	err = render.RunWithMoves(&s.state, moves, func(observed *fnv1.State) (_ *fnv1.State, err error) {
		rejected := s.pipeline
		s.pipeline, err = pipeline.Run(ctx, s, s.in.Revision.Spec.Pipeline, observed, s)
		s.pipeline.DependOn(rejected)
		return s.pipeline.Desired, err
	})
	s.out.Required = append(s.out.Required, s.pipeline.Requirements...)
	s.out.Conditions, s.out.Results, s.out.Expires = s.pipeline.Conditions, s.pipeline.Results, s.pipeline.Expires
	s.out.ClaimConditionTypes, s.out.Secrets, s.out.Withheld = s.pipeline.ClaimConditionTypes, s.pipeline.Secrets, s.pipeline.Withheld
	s.out.PartlyWithheld = s.pipeline.PartlyWithheld
	return function.ExplainMissingRevision(err, &s.in.Revision.Status.ConditionedStatus)
}

// RunStep implements pipeline.StepRunner with the XR's cached responses and seeds.
func (s *scope) RunStep(ctx context.Context, step pipeline.Step) (*pipeline.StepResult, error) {
	return s.runner.Run(ctx, functionrunner.Step{
		Step:        step,
		XR:          s.key,
		Kind:        s.in.XR.GroupVersionKind(),
		UID:         s.in.XR.GetUID(),
		Revision:    s.in.Revision.Name,
		ResponseTTL: s.in.Revision.Annotations[pkgv1.AnnotationResponseTTL],
		From:        s.in.Record,
		BypassCache: s.in.BypassCache,
	})
}

// Require implements pipeline.Fetcher. It records the requirement as a dependency of the XR.
func (s *scope) Require(ctx context.Context, requirement dependency.Requirement) (pipeline.Reader, error) {
	return s.in.Record.Require(ctx, requirement)
}

func (s *scope) render(ctx context.Context) (err error) {
	s.informers = map[render.Identity]Objects{}
	s.draft, err = render.Render(ctx, &s.state, s.pipeline, s.startWatch)
	s.out.Status, s.out.Conditions, s.out.Ready = s.draft.Status.Fields, s.draft.Status.Conditions, s.draft.Status.Ready
	for _, result := range s.draft.Results {
		s.addResult(result)
	}
	return err
}

// hasWrongScope reports whether the kind's scope is known, and rules out composing the resource.
func (s *scope) hasWrongScope(ctx context.Context, ref dependency.Reference) (namespaced, wrong bool) {
	namespaced, known := s.in.Record.Scope(ctx, ref.GVK)
	return namespaced, known && s.state.CheckScope(ref, namespaced) != nil
}

// startWatch is a render.ScopeLookup that records the dependency and starts the kind's watch.
// It does neither for a resource that can never be applied because of its scope: the watch's error
// would hide that, and advise a grant that cannot help.
func (s *scope) startWatch(ctx context.Context, ref dependency.Reference) (namespaced bool, err error) {
	if namespaced, wrong := s.hasWrongScope(ctx, ref); wrong {
		return namespaced, nil
	}
	objects, err := s.in.Record.Depend(ctx, ref)
	if err != nil {
		// The watch may have discovered the kind only now.
		if namespaced, wrong := s.hasWrongScope(ctx, ref); wrong {
			return namespaced, nil
		}
		return false, err
	}
	s.informers[render.IdentityOf(ref)] = objects
	return objects.Namespaced(), nil
}

func (s *scope) buildPlan(context.Context) (err error) {
	if s.plan, err = s.draft.Plan(); err != nil {
		return err
	}
	if s.warnOfNewSecrets(); s.in.Preview {
		s.out.SuggestedMoves = s.draft.SuggestMoves(s.plan)
	}
	return nil
}

func (s *scope) warn(reason, format string, args ...any) {
	s.addResult(pipeline.Warningf(reason, format, args...))
}

// addResult redacts the result, which can quote a desired resource or the API server.
func (s *scope) addResult(result pipeline.Result) {
	result.Message = s.out.Secrets.Text(result.Message)
	s.out.Results = append(s.out.Results, result)
}
