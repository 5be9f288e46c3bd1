// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package spec validates the Operation kinds beyond their schemas, without a cluster.
package spec

import (
	"slices"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	opsv1alpha1 "github.com/crosswatch-io/crosswatch/api/ops/v1alpha1"
)

// Validate returns the invalid fields of an Operation.
func Validate(op *opsv1alpha1.Operation) field.ErrorList {
	return validateOperationSpec(&op.Spec, field.NewPath("spec"))
}

// ValidateCron returns the invalid fields of a CronOperation. It does not parse the schedule.
func ValidateCron(op *opsv1alpha1.CronOperation) field.ErrorList {
	return slices.Concat(
		validateOperationSet(op.Name, &op.Spec.OperationSetSpec),
		validateNonnegative(op.Spec.StartingDeadlineSeconds, field.NewPath("spec", "startingDeadlineSeconds")),
	)
}

// ValidateWatch returns the invalid fields of a WatchOperation. It does not parse the watched kind.
func ValidateWatch(op *opsv1alpha1.WatchOperation) field.ErrorList {
	return slices.Concat(
		validateOperationSet(op.Name, &op.Spec.OperationSetSpec),
		metavalidation.ValidateLabels(op.Spec.Watch.MatchLabels, field.NewPath("spec", "watch", "matchLabels")),
	)
}

func validateOperationSpec(spec *opsv1alpha1.OperationSpec, path *field.Path) field.ErrorList {
	errs := validateNonnegative(spec.RetryLimit, path.Child("retryLimit"))
	for i, step := range spec.Pipeline {
		for j, c := range step.Credentials {
			if c.Source == v1.CredentialsSourceSecret && c.SecretRef == nil {
				errs = append(errs, field.Required(path.Child("pipeline").Index(i).Child("credentials").Index(j).Child("secretRef"), "the function receives no credentials without it"))
			}
		}
	}
	return errs
}

func validateOperationSet(name string, spec *opsv1alpha1.OperationSetSpec) field.ErrorList {
	template := &spec.OperationTemplate
	path := field.NewPath("spec", "operationTemplate")
	errs := slices.Concat(
		validateNonnegative(spec.SuccessfulHistoryLimit, field.NewPath("spec", "successfulHistoryLimit")),
		validateNonnegative(spec.FailedHistoryLimit, field.NewPath("spec", "failedHistoryLimit")),
		metavalidation.ValidateLabels(template.Metadata.Labels, path.Child("metadata", "labels")),
		apivalidation.ValidateAnnotations(template.Metadata.Annotations, path.Child("metadata", "annotations")),
		validateOperationSpec(&template.Spec, path.Child("spec")),
	)
	for _, message := range utilvalidation.IsValidLabelValue(name) {
		errs = append(errs, field.Invalid(field.NewPath("metadata", "name"), name, "the name becomes a label of each Operation: "+message))
	}
	return errs
}

func validateNonnegative[T int32 | int64](value *T, path *field.Path) field.ErrorList {
	return apivalidation.ValidateNonnegativeField(int64(ptr.Deref(value, 0)), path)
}
