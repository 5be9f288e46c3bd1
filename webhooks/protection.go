// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// +kubebuilder:rbac:groups=crosswatch.io,resources=protectionpolicies,verbs=get;list;watch

// protectionValidator rejects an invalid ProtectionPolicy, and warns about exemptions and about
// kinds that are not served.
func protectionValidator(mapper meta.RESTMapper) validator[v1alpha1.ProtectionPolicy] {
	return func(_ context.Context, policy *v1alpha1.ProtectionPolicy) (validationResult, error) {
		var out validationResult
		for _, err := range protect.Validate(&policy.Spec) {
			out.violations = append(out.violations, err.Error())
		}
		if len(policy.Spec.Exempt) > 0 {
			out.warnings = append(out.warnings,
				"spec.exempt is a standing consent: when a pipeline omits a matching resource, even by mistake, the operator deletes it and its data")
		}
		for _, rule := range slices.Concat(policy.Spec.Protect, policy.Spec.Exempt) {
			for _, k := range rule.Kinds {
				if !strings.Contains(k.Group+k.Kind, "*") {
					out.warnings = append(out.warnings, warnIfNotServed(mapper, schema.GroupKind(k))...)
				}
			}
		}
		return out, nil
	}
}
