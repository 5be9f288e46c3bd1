// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

// rolloutValidator only warns about other objects. A policy should precede its Composition, and the
// safe way to rename one is to have both for a moment.
func rolloutValidator(c client.Reader) validator[v1alpha1.RolloutPolicy] {
	return func(ctx context.Context, policy *v1alpha1.RolloutPolicy) (result validationResult, err error) {
		for _, invalid := range rollout.Validate(policy) {
			result.violations = append(result.violations, invalid.Error())
		}
		if policy.Status.TargetRevision != "" {
			result.warnings = rollout.Ineffective(policy)
		}
		var all v1alpha1.RolloutPolicyList
		if err := c.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
			return result, err
		}
		if problem := rollout.Check(policy, all.Items); problem.Reason == v1alpha1.ReasonConflictingPolicy {
			result.warnings = append(result.warnings, problem.Message)
		}
		name := policy.Spec.CompositionRef.Name
		if err = c.Get(ctx, client.ObjectKey{Name: name}, &v1.Composition{}, client.UnsafeDisableDeepCopy); apierrors.IsNotFound(err) {
			result.warnings = append(result.warnings, fmt.Sprintf("Composition %q does not exist, so the policy governs no XR until it is created", name))
		}
		return result, client.IgnoreNotFound(err)
	}
}

// checkRollout warns that the deletion of a Composition's last RolloutPolicy waits, or ends its protection.
func (h *impactHandler) checkRollout(ctx context.Context, subject string, raw []byte) admission.Response {
	policy, all := &v1alpha1.RolloutPolicy{}, &v1alpha1.RolloutPolicyList{}
	if !h.isDefaultShard || json.Unmarshal(raw, policy) != nil {
		return admission.Allowed("")
	}
	if err := h.client.List(ctx, all, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot find the other RolloutPolicies of the Composition")
	}
	composition := policy.Spec.CompositionRef.Name
	if others := slices.DeleteFunc(all.Items, func(p v1alpha1.RolloutPolicy) bool { return p.UID == policy.UID }); rollout.Governing(others, composition) != nil {
		return admission.Allowed("")
	}
	warning := fmt.Sprintf("%s: each revision of Composition %s will reach all its XRs at once", subject, composition)
	if slices.Contains(policy.Finalizers, v1alpha1.FinalizerRollout) {
		warning = fmt.Sprintf("%s: stays in force while XRs have yet to move. %s", subject, rollout.DeletionHint(policy))
	}
	return admission.Allowed("").WithWarnings(warning)
}
