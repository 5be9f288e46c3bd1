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
	"github.com/crosswatch-io/crosswatch/internal/protection"
)

// +kubebuilder:rbac:groups=crosswatch.io,resources=protectionpolicies,verbs=get;list;watch

// protectionValidator rejects an invalid ProtectionPolicy, and warns about exemptions and about
// kinds that are not served.
func protectionValidator(mapper meta.RESTMapper) validator[v1alpha1.ProtectionPolicy] {
	return func(_ context.Context, policy *v1alpha1.ProtectionPolicy) (validationResult, error) {
		out := validationResult{violations: protectionViolations(policy)}
		if len(policy.Spec.Exempt) > 0 {
			out.warnings = append(out.warnings,
				"spec.exempt is a standing consent: when a pipeline omits a matching resource, even by mistake, the operator deletes it and its data")
		}
		for _, rule := range slices.Concat(policy.Spec.Protect, policy.Spec.Exempt) {
			for _, k := range rule.Kinds {
				if strings.Contains(k.Group+k.Kind, "*") {
					continue
				}
				if warnings := warnIfNotServed(mapper, schema.GroupKind(k)); len(warnings) > 0 && !servesNamespacedForm(mapper, k) {
					out.warnings = append(out.warnings, warnings...)
				}
			}
		}
		return out, nil
	}
}

func protectionViolations(policy *v1alpha1.ProtectionPolicy) []string {
	return messagesOf(protection.Validate(&policy.Spec))
}

// servesNamespacedForm reports whether the kind is served in a group that differs only by ".m.". A
// cluster may activate only that form of a managed resource.
func servesNamespacedForm(mapper meta.RESTMapper, k v1alpha1.KindPattern) bool {
	labels := strings.Split(k.Group, ".")
	for i := len(labels) - 1; i > 0; i-- {
		group := strings.Join(slices.Insert(slices.Clone(labels), i, "m"), ".")
		if _, err := mapper.RESTMapping(schema.GroupKind{Group: group, Kind: k.Kind}); err == nil {
			return true
		}
	}
	return false
}
