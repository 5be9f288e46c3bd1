// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

// rolloutValidator only warns about other objects. A policy should precede its Composition, and the
// safe way to rename one is to have both for a moment.
func rolloutValidator(c client.Reader) validator[v1alpha1.RolloutPolicy] {
	return func(ctx context.Context, policy *v1alpha1.RolloutPolicy) (result validationResult, err error) {
		result.violations = messagesOf(rollout.Validate(policy))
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
