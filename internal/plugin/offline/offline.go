// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package offline runs one reconcile of an XR or an Operation against in-memory objects. It uses
// the operator's pipeline and render packages, and writes nothing. With deterministic functions,
// equal inputs give equal outputs.
package offline

import (
	"context"
	"errors"
	"fmt"
	"regexp"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// outputAPIVersion is the API version of the Result and Context documents.
const outputAPIVersion = "render.crossplane.io/v1beta1"

// transitionTime replaces the time of every condition, so that the output is repeatable.
const transitionTime = "2024-01-01T00:00:00Z"

// Environment replaces the cluster. Only Caller is required. Its contents are not modified.
type Environment struct {
	Caller pipeline.Caller
	// Required are the objects that requirements select from. The last of two duplicates is used.
	Required []*unstructured.Unstructured
	// Credentials are Secrets that steps can reference, but that requirements cannot select.
	Credentials []*unstructured.Unstructured
	Schemas     Schemas
	// Context is the first step's pipeline context.
	Context map[string]any
}

// Output holds the documents that describe a successful reconcile.
type Output struct {
	// Summary is the XR or Operation with only its type, name, resource references and status.
	// Full also has its own metadata and spec.
	Summary, Full *unstructured.Unstructured
	// Resources would be applied. They are sorted by their names in the desired state.
	Resources []*unstructured.Unstructured
	// Results has a Result document for each function result and rendering warning.
	Results []*unstructured.Unstructured
	// Context is a Context document with the context that the last step returned.
	Context *unstructured.Unstructured
}

// A pipelineRun evaluates the steps of one pipeline, and records what pipeline.Output omits.
type pipelineRun struct {
	pipeline.Output

	evaluator pipeline.Evaluator
	context   *structpb.Struct
	outputs   map[string]*structpb.Struct // by step name
}

func (e Environment) run(ctx context.Context, steps []v1.PipelineStep, observed *fnv1.State) (*pipelineRun, error) {
	initial, err := structpb.NewStruct(e.Context)
	if err != nil {
		return nil, fmt.Errorf("cannot encode the pipeline context: %w", err)
	}
	r := &pipelineRun{
		evaluator: pipeline.Evaluator{Caller: e.Caller, Schemas: e.Schemas},
		context:   initial,
		outputs:   map[string]*structpb.Struct{},
	}
	r.Output, err = pipeline.Run(ctx, r, steps, observed, e)
	return r, err
}

// RunStep implements pipeline.StepRunner.
func (r *pipelineRun) RunStep(ctx context.Context, step pipeline.Step) (*pipeline.StepResult, error) {
	step.Request.Context = r.context
	result, err := r.evaluator.RunStep(ctx, step)
	if err != nil {
		return nil, err
	}
	r.context, r.outputs[step.Name] = result.Response.GetContext(), result.Response.GetOutput()
	return result, nil
}

func (r *pipelineRun) newOutput(full *unstructured.Unstructured, resources []*unstructured.Unstructured, results []pipeline.Result) *Output {
	out := &Output{
		Summary:   &unstructured.Unstructured{Object: map[string]any{"status": full.Object["status"]}},
		Full:      full,
		Resources: resources,
		Context:   newDocument("Context", map[string]any{"fields": r.context.AsMap()}),
	}
	out.Summary.SetGroupVersionKind(full.GroupVersionKind())
	out.Summary.SetNamespace(full.GetNamespace())
	out.Summary.SetName(full.GetName())
	setTransitionTimes(full)
	for _, resource := range resources {
		setTransitionTimes(resource)
	}
	for _, result := range results {
		out.Results = append(out.Results, newDocument("Result", map[string]any{
			"severity": result.EventType(), "reason": result.Reason, "message": result.Note(),
		}))
	}
	return out
}

func newDocument(kind string, fields map[string]any) *unstructured.Unstructured {
	fields["apiVersion"], fields["kind"] = outputAPIVersion, kind
	return &unstructured.Unstructured{Object: fields}
}

func setTransitionTimes(object *unstructured.Unstructured) {
	status, _ := object.Object["status"].(map[string]any)
	conditions, _ := status["conditions"].([]any)
	for _, c := range conditions {
		if fields, ok := c.(map[string]any); ok {
			fields["lastTransitionTime"] = transitionTime
		}
	}
}

// imageWithDigest is the schema's rule for a step's function.
var imageWithDigest = regexp.MustCompile(`^(localhost|[a-zA-Z0-9-]+[.:][a-zA-Z0-9.:-]+)(/[a-z0-9]+([._-]+[a-z0-9]+)*)+(:[a-zA-Z0-9_.-]+)?@sha256:[a-f0-9]{64}$`)

// validateSteps makes the checks that the API server would make on admission.
func validateSteps(steps []v1.PipelineStep) error {
	if len(steps) == 0 {
		return errors.New("it has no pipeline steps: only mode Pipeline is supported")
	}
	seen := map[string]bool{}
	for i, step := range steps {
		if (step.FunctionRef.Name == "") == (step.Function == "") || seen[step.Step] {
			return fmt.Errorf("pipeline step %d (%q) needs a unique name and exactly one of functionRef and function", i+1, step.Step)
		}
		if step.Function != "" && !imageWithDigest.MatchString(step.Function) {
			return fmt.Errorf("pipeline step %d (%q): function %q must be an image with a registry and a digest", i+1, step.Step, step.Function)
		}
		seen[step.Step] = true
	}
	return nil
}
