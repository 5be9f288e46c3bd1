// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// A PreviewRunner evaluates steps against a proposed state. It uses the seeds of a Runner without
// updating them, and neither reads nor writes the response cache. It is safe for concurrent use.
type PreviewRunner struct {
	runner *Runner
	caller pipeline.Caller
}

// ForPreview returns a PreviewRunner that calls functions through caller.
func (r *Runner) ForPreview(caller pipeline.Caller) PreviewRunner {
	return PreviewRunner{runner: r, caller: caller}
}

// NewPreviewRunner returns a PreviewRunner for a process that reconciles no XRs, and so has no seeds.
// The arguments are as in Config.
func NewPreviewRunner(functions client.Reader, schemas pipeline.SchemaSource, caller pipeline.Caller) PreviewRunner {
	disabled := &Responses{epochs: map[string]int{}}
	r := &Runner{config: Config{Functions: functions, Schemas: schemas, Responses: disabled, Clock: clock.RealClock{}}}
	return r.ForPreview(caller)
}

// Run evaluates one step for an XR; see pipeline.Evaluator.
func (p PreviewRunner) Run(ctx context.Context, step Step) (*pipeline.StepResult, error) {
	fn, err := p.runner.describe(ctx, step)
	if err != nil {
		return nil, fmt.Errorf("step %q: %w", step.Name, err)
	}
	if previous := p.runner.peekHint(step); previous != nil && previous.function == fn.functionVersion {
		step.Hint = previous.hint
		step.Seeds = step.From.Requirements(step.Name)
	}
	return pipeline.Evaluator{Caller: p.caller, Schemas: p.runner.config.Schemas}.RunStep(ctx, step.Step)
}

// Evict does nothing, because a preview caches no responses.
func (PreviewRunner) Evict(types.UID) {}

// Forget does nothing, because a preview has no state.
func (PreviewRunner) Forget(types.UID) {}

func (r *Runner) peekHint(step Step) *seedHint {
	r.mu.Lock()
	defer r.mu.Unlock()
	state := r.xrs[step.UID]
	if known := state.step(step.Name); known != nil && state.revision == step.Revision {
		return known.hint
	}
	return nil
}
