// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// maxOutputs limits the outputs of all steps, in bytes, so that the Operation fits into etcd.
const maxOutputs = 1 << 20

// RunStep implements pipeline.StepRunner. It also stores the step's output.
func (a *attempt) RunStep(ctx context.Context, step pipeline.Step) (*pipeline.StepResult, error) {
	caller := &stepCaller{attempt: a, step: step.Name}
	result, err := pipeline.Evaluator{Caller: caller, Schemas: a.Schemas}.RunStep(ctx, step)
	if err != nil {
		if caller.iterations == 0 {
			a.failureReason = ReasonBootstrapRequirements
		}
		return nil, err
	}
	a.FunctionMetrics.ObserveIterations(step.Function, result.Iterations)
	if output := result.Response.GetOutput(); output != nil && !pipeline.IsFatal(result.Response) {
		if err := a.setOutput(step.Name, step.Secrets.JSON(output.AsMap())); err != nil {
			a.failureReason = ReasonInvalidOutput
			return nil, fmt.Errorf("step %q: cannot store its output: %w", step.Name, err)
		}
	}
	return result, nil
}

func (a *attempt) setOutput(step string, output any) error {
	raw, err := json.Marshal(output)
	if err != nil {
		return err
	}
	steps := slices.Clone(a.op.Status.Pipeline)
	i := slices.IndexFunc(steps, func(s opsv1alpha1.PipelineStepStatus) bool { return s.Step == step })
	if i < 0 {
		i = len(steps)
		steps = append(steps, opsv1alpha1.PipelineStepStatus{Step: step})
	}
	steps[i].Output = &runtime.RawExtension{Raw: raw}
	size := 0
	for _, s := range steps {
		size += s.Output.Size()
	}
	if size > maxOutputs {
		return fmt.Errorf("the outputs of all steps exceed %d bytes: the function must return less", maxOutputs)
	}
	a.op.Status.Pipeline = steps
	return nil
}

// A stepCaller makes the calls of one step and passes them to the inspector.
type stepCaller struct {
	*attempt

	step       string
	iterations int
}

// Call implements pipeline.Caller.
func (c *stepCaller) Call(ctx context.Context, name string, req *pipeline.Request) (*pipeline.Response, error) {
	c.iterations++
	start := time.Now()
	var waited time.Duration
	resp, err := c.callWhenAdmitted(ctx, name, req, &waited)
	if c.Inspector != nil {
		inspection := function.Inspection{
			XR: client.ObjectKeyFromObject(c.op), Kind: opsv1alpha1.GroupVersion.WithKind(opsv1alpha1.KindOperation),
			Step: c.step, Function: name, Iteration: c.iterations, Start: start, Duration: time.Since(start) - waited, Request: req.Compact(), Err: err,
		}
		if resp != nil {
			inspection.Response = resp.Encoded()
		}
		c.Inspector.Inspect(inspection)
	}
	return resp, err
}

// callWhenAdmitted sends the request at most once. A throttled call was not sent. If it is the
// attempt's first, the worker is released. A later one waits, to avoid repeating the earlier calls.
// All waits are added to *waited.
func (a *attempt) callWhenAdmitted(ctx context.Context, name string, req *pipeline.Request, waited *time.Duration) (*pipeline.Response, error) {
	ctx = function.MeasureWait(ctx, waited)
	for {
		resp, err := a.Caller.Call(ctx, name, req)
		if !isThrottled(err) {
			a.called = true
			return resp, err
		}
		if !a.called {
			return nil, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(throttleDelay):
			*waited += throttleDelay
		}
	}
}

func isThrottled(err error) bool {
	failed, ok := errors.AsType[*function.CallError](err)
	return ok && failed.Throttled
}
