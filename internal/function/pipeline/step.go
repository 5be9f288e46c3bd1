// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// MaxCalls limits the iterations of one step in one reconcile. A seeded request does not count.
const MaxCalls = 6

// A Step is one step of a pipeline, with its inputs.
type Step struct {
	Name     string
	Function string

	// Bootstrap lists the requirements that the pipeline declares for the step. A requirement with a
	// Subject selects the schema of that kind, and its Reference is ignored.
	Bootstrap []dependency.Requirement

	// Request is complete except for its metadata and the required resources. It is not modified.
	Request *fnv1.RunFunctionRequest

	Fetcher Fetcher

	// Expires is the earliest StepResult.Expires of the previous steps, or zero.
	Expires time.Time

	// Secrets receives the secret values of each request and response. It is optional.
	Secrets *redact.Redactor

	// Seeds and Hint are optional. They come from the previous evaluation of this step by the same
	// version of the function. A seeded response may be discarded and the function called again, so
	// a function with side effects must not be seeded.
	Seeds []dependency.Requirement
	Hint  *SeedHint
}

// A StepResult is the outcome of a step's final call.
type StepResult struct {
	// Response has not been validated, and may contain a fatal result. Parts of it are still
	// encoded; see Response.Message.
	Response *fnv1.RunFunctionResponse

	// Requirements lists, sorted, the requirements of the final request and of its response. Those
	// of earlier iterations only are included with the source dependency.Intermediate. Those that
	// match nothing are omitted.
	Requirements []dependency.Requirement

	// Inputs are the resources that the step read.
	Inputs []dependency.Input

	// MissingInput is true if a resource requirement has no items.
	MissingInput bool
	// Withheld has a message for each requirement that is empty because of a ConfinedReader.
	Withheld []string
	// PartlyWithheld is true if a ConfinedReader returned some matches of a requirement, but not all.
	PartlyWithheld bool

	// Hint allows the next evaluation to be seeded. It may be nil.
	Hint *SeedHint

	// Expires is when the response's TTL ends. Only a StepRunner that honors TTLs sets it.
	Expires time.Time

	// Iterations is the number of requests passed to the Caller.
	Iterations int
}

// An Evaluator is a stateless StepRunner. It is safe for concurrent use if its fields are.
type Evaluator struct {
	Caller  Caller
	Schemas SchemaSource
}

// RunStep calls the step's function until a request satisfies the requirements of its response, or
// until the function returns a fatal result, which is not an error. The result always holds the
// last response that the Caller returned. Requirements reach the Fetcher even if the step fails.
func (ev Evaluator) RunStep(ctx context.Context, step Step) (*StepResult, error) {
	if step.Secrets == nil {
		step.Secrets = &redact.Redactor{}
	}
	e := &evaluation{caller: ev.Caller, step: step, reads: newReadCache(step, ev.Schemas)}
	result, err := e.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("step %q: %w", step.Name, err)
	}
	return result, nil
}

// An evaluation is the scope of one call of RunStep.
type evaluation struct {
	caller Caller
	step   Step
	reads  *readCache

	first      *iteration // contains only the bootstrap requirements
	iterations int
}

// An outcome is the response of one iteration, with its decoded requirements.
type outcome struct {
	message   *fnv1.RunFunctionResponse
	isFatal   bool
	requested []dependency.Requirement
	invalid   error // describes the first requirement that could not be decoded
}

func (e *evaluation) run(ctx context.Context) (*StepResult, error) {
	var err error
	if e.first, err = firstIteration(ctx, e.step, e.reads); err != nil {
		return nil, err
	}
	if result, err := e.runSeeded(ctx, e.step.Hint); result != nil || err != nil {
		return result, err
	}
	return e.runUnseeded(ctx)
}

func (e *evaluation) runUnseeded(ctx context.Context) (*StepResult, error) {
	history := make([]*iteration, 0, MaxCalls)
	var sent []dependency.Requirement
	var difference string
	current := e.first
	for range MaxCalls {
		history = append(history, current)
		sent = append(sent, requirementsOf(current.requested)...)
		got, err := e.iterate(ctx, current)
		if err != nil {
			return nil, err
		}
		if got.invalid == nil && current.satisfies(got.requested) {
			return e.result(got, withIntermediate(current.requirements(), sent), e.newSeedHint(history, got)), nil
		}
		// Record the requirements even if the step fails, so that a change enqueues the XR.
		items := e.reads.fetch(ctx, got.requested)
		if got.isFatal {
			return e.result(got, withIntermediate(merge(current.requirements(), requirementsOf(items)), sent), nil), nil
		}
		if got.invalid != nil {
			return nil, fmt.Errorf("function %q: %w", e.step.Function, got.invalid)
		}
		if err := firstError(items); err != nil {
			return nil, err
		}
		difference = current.difference(got.requested)
		current = &iteration{bootstrap: current.bootstrap, requested: items, context: got.message.GetContext()}
	}
	return nil, fmt.Errorf("function %q has requirements that do not stabilize: in call %d of %d %s", e.step.Function, MaxCalls, MaxCalls, difference)
}

func (e *evaluation) result(final outcome, requirements []dependency.Requirement, hint *SeedHint) *StepResult {
	requirements = slices.DeleteFunc(requirements, matchesNothing)
	withheld, partly := e.reads.withheld(requirements)
	return &StepResult{
		Response: final.message, Requirements: requirements, Inputs: e.reads.inputs, Withheld: withheld, PartlyWithheld: partly,
		MissingInput: e.reads.hasEmpty(requirements), Hint: hint, Iterations: e.iterations,
	}
}

// iterate sends one request.
func (e *evaluation) iterate(ctx context.Context, current *iteration) (outcome, error) {
	e.iterations++
	req, err := current.request(e.step.Request)
	if err != nil {
		return outcome{}, err
	}
	req.secrets = e.step.Secrets
	req.secrets.AddSource(secretsOfRequest(req.chunks))
	resp, err := e.caller.Call(ctx, e.step.Function, req)
	if err != nil {
		return outcome{}, err
	}
	req.secrets.AddSource(SecretsOfResponse(resp.encoded))
	got := outcome{message: resp.message, isFatal: IsFatal(resp.message)}
	got.requested, got.invalid = decodeRequirements(e.step.Name, resp.message.GetRequirements())
	return got, nil
}

// IsFatal reports whether a response contains a fatal result.
func IsFatal(resp *fnv1.RunFunctionResponse) bool {
	for _, result := range resp.GetResults() {
		if result.GetSeverity() == fnv1.Severity_SEVERITY_FATAL {
			return true
		}
	}
	return false
}
