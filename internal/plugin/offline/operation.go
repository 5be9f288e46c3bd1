// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package offline

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/plugin/manifest"
)

// ErrNotOperation means that NewOperation received another kind.
var ErrNotOperation = errors.New("it is not an Operation, a CronOperation or a WatchOperation")

// An Operation is a validated Operation, or the one that a template describes.
type Operation struct {
	op      *opsv1alpha1.Operation
	watched []*unstructured.Unstructured // at most one
}

// NewOperation accepts an Operation, a CronOperation or a WatchOperation. watched may be nil. If it
// is set, every step requires it. Neither argument is modified.
func NewOperation(object, watched *unstructured.Unstructured) (*Operation, error) {
	op, err := decodeOperation(object)
	if err == nil {
		err = validateSteps(op.Spec.Steps())
	}
	if err != nil {
		return nil, fmt.Errorf("cannot use %s %q: %w", object.GetKind(), object.GetName(), err)
	}
	if watched == nil {
		return &Operation{op: op}, nil
	}
	render.AddWatchedObject(op, watched)
	return &Operation{op: op, watched: []*unstructured.Unstructured{watched}}, nil
}

func decodeOperation(object *unstructured.Unstructured) (*opsv1alpha1.Operation, error) {
	fields := object.Object
	switch object.GetKind() {
	case opsv1alpha1.KindOperation:
	case opsv1alpha1.KindCronOperation, opsv1alpha1.KindWatchOperation:
		spec, _ := fields["spec"].(map[string]any)
		fields, _ = spec["operationTemplate"].(map[string]any)
	default:
		return nil, ErrNotOperation
	}
	op := &opsv1alpha1.Operation{}
	if err := manifest.Decode(fields, op); err != nil {
		return nil, err
	}
	op.SetGroupVersionKind(object.GroupVersionKind().GroupVersion().WithKind(opsv1alpha1.KindOperation))
	op.Name, op.Status = object.GetName(), opsv1alpha1.OperationStatus{}
	return op, nil
}

// Steps returns the steps of the Operation.
func (o *Operation) Steps() []v1.PipelineStep { return o.op.Spec.Steps() }

// Render runs the pipeline. A fatal result is returned as a *pipeline.FatalError.
func (o *Operation) Render(ctx context.Context, env Environment) (*Output, error) {
	env.Required = slices.Concat(env.Required, o.watched)
	run, err := env.run(ctx, o.Steps(), nil)
	if err != nil {
		return nil, err
	}
	op, desired := o.op.DeepCopy(), run.Desired.GetResources()
	resources := make([]*unstructured.Unstructured, len(desired))
	for i, name := range slices.Sorted(maps.Keys(desired)) {
		if resources[i], err = render.OperationResource(desired[name]); err != nil {
			return nil, fmt.Errorf("desired resource %q: %w", name, err)
		}
		render.AddAppliedResource(op, resources[i])
	}
	if err := setSucceeded(op, run.outputs); err != nil {
		return nil, err
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(op)
	if err != nil {
		return nil, fmt.Errorf("cannot encode the Operation: %w", err)
	}
	// The pipeline's own warnings concern conditions, which Operations ignore.
	results := slices.DeleteFunc(run.Results, func(r pipeline.Result) bool { return r.Step == "" })
	for i := range results {
		results[i].Reason = render.ReasonRunPipelineStep
	}
	return run.newOutput(&unstructured.Unstructured{Object: fields}, resources, results), nil
}

func setSucceeded(op *opsv1alpha1.Operation, outputs map[string]*structpb.Struct) error {
	for _, step := range op.Spec.Pipeline {
		if output := outputs[step.Step]; output != nil {
			raw, err := json.Marshal(output.AsMap())
			if err != nil {
				return fmt.Errorf("step %q: cannot encode its output: %w", step.Step, err)
			}
			op.Status.Pipeline = append(op.Status.Pipeline, opsv1alpha1.PipelineStepStatus{Step: step.Step, Output: &runtime.RawExtension{Raw: raw}})
		}
	}
	op.Status.SetConditions(
		commonv1.True(commonv1.TypeSucceeded, commonv1.ReasonPipelineSuccess).WithObservedGeneration(op.Generation),
		commonv1.True(commonv1.TypeValidPipeline, commonv1.ReasonValidPipeline).WithObservedGeneration(op.Generation),
		commonv1.True(commonv1.TypeSynced, commonv1.ReasonReconcileSuccess).WithObservedGeneration(op.Generation),
	)
	return nil
}
