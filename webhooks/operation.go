// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"fmt"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/ops/schedule"
	operationspec "github.com/crosswatch-io/crosswatch/internal/ops/spec"
)

var operationsResource = opsv1alpha1.GroupVersion.WithResource("operations")

// notFromTemplate skips the Operations of CronOperations and WatchOperations, whose templates were
// validated already.
var notFromTemplate = admissionv1.MatchCondition{
	Name: "not-from-a-template",
	Expression: fmt.Sprintf("!has(object.metadata.labels) || !(%q in object.metadata.labels || %q in object.metadata.labels)",
		opsv1alpha1.LabelCronOperation, opsv1alpha1.LabelWatchOperation),
}

// operationChecker validates Operations, CronOperations and WatchOperations. Invalid fields are
// only warnings, because Crossplane admits them and runs some such Operations.
type operationChecker struct {
	referenceChecker

	clock clock.PassiveClock
}

func (c *operationChecker) checkOperation(ctx context.Context, op *opsv1alpha1.Operation) (violations, warnings []string, err error) {
	warnings, err = c.unusableFunctions(ctx, &op.Spec)
	return nil, append(warnings, messagesOf(operationspec.Validate(op))...), err
}

func (c *operationChecker) checkCronOperation(ctx context.Context, op *opsv1alpha1.CronOperation) (violations, warnings []string, err error) {
	warnings, err = c.unusableFunctions(ctx, &op.Spec.OperationTemplate.Spec)
	if _, invalid := schedule.Parse(op.Spec.Schedule, c.clock.Now()); invalid != nil {
		warnings = append(warnings, "no Operation will be created: "+invalid.Error())
	}
	return nil, append(warnings, messagesOf(operationspec.ValidateCron(op))...), err
}

func watchOperationViolations(op *opsv1alpha1.WatchOperation) []string {
	if _, err := op.Spec.Watch.GroupVersionKind(); err != nil {
		return []string{err.Error()}
	}
	return nil
}

func (c *operationChecker) checkWatchOperation(ctx context.Context, op *opsv1alpha1.WatchOperation) (violations, warnings []string, err error) {
	gvk, err := op.Spec.Watch.GroupVersionKind()
	if err != nil {
		return watchOperationViolations(op), nil, nil //nolint:nilerr // The error is a violation, not a failure of the check.
	}
	if warnings, err = c.unusableFunctions(ctx, &op.Spec.OperationTemplate.Spec); err != nil {
		return nil, nil, err
	}
	policies, err := c.policies(ctx)
	if err != nil {
		return nil, nil, err
	}
	message, err := c.checkRequirement(ctx, requirement{gvk: gvk}, policies)
	if message != "" {
		warnings = append(warnings, "spec.watch: "+message)
	}
	return nil, append(warnings, messagesOf(operationspec.ValidateWatch(op))...), err
}

func (c *operationChecker) unusableFunctions(ctx context.Context, spec *opsv1alpha1.OperationSpec) ([]string, error) {
	warnings, err := c.missingFunctions(ctx, &v1.Composition{Spec: v1.CompositionSpec{Pipeline: spec.Steps()}})
	if err != nil {
		return nil, err
	}
	for _, step := range spec.Steps() {
		name := step.FunctionID()
		revision, err := function.GetActiveRevision(ctx, c.client, name)
		if err != nil {
			return nil, fmt.Errorf("function %q: %w", name, err)
		}
		if step.Function != "" && revision != nil && len(revision.Status.Capabilities) == 0 {
			continue // Its image has not been read yet.
		}
		if revision != nil && !pkgv1.HasCapability(revision.Status.Capabilities, pkgv1.CapabilityOperation) {
			warnings = append(warnings, fmt.Sprintf("step %q: Function %q lacks the capability %q", step.Step, name, pkgv1.CapabilityOperation))
		}
	}
	return warnings, nil
}

func messagesOf(errs field.ErrorList) []string {
	messages := make([]string, len(errs))
	for i, err := range errs {
		messages[i] = err.Error()
	}
	return messages
}
