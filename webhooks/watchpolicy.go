// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr/validation"
)

// watchPolicyValidator validates WatchPolicies and warns about unknown kinds and overlapping
// policies.
func watchPolicyValidator(c client.Client) validator[v1alpha1.WatchPolicy] {
	return func(ctx context.Context, policy *v1alpha1.WatchPolicy) (validationResult, error) {
		out := validationResult{violations: watchPolicyViolations(policy)}
		all := &v1alpha1.WatchPolicyList{}
		if err := c.List(ctx, all); err != nil {
			return out, fmt.Errorf("cannot list WatchPolicies: %w", err)
		}
		out.warnings = append(unknownKinds(c.RESTMapper(), policy), validation.WatchPolicyOverlaps(policy, all.Items)...)
		return out, nil
	}
}

func watchPolicyViolations(policy *v1alpha1.WatchPolicy) []string {
	return messagesOf(validation.WatchPolicy(policy))
}

// unknownKinds returns a warning for each selected kind that the API server does not serve.
func unknownKinds(mapper meta.RESTMapper, policy *v1alpha1.WatchPolicy) []string {
	var all []string
	for _, k := range policy.Spec.Kinds {
		if k.Group == store.Any || k.Kind == store.Any {
			continue
		}
		all = append(all, warnIfNotServed(mapper, schema.GroupKind{Group: k.Group, Kind: k.Kind})...)
	}
	return all
}

func warnIfNotServed(mapper meta.RESTMapper, kind schema.GroupKind) []string {
	if _, err := mapper.RESTMapping(kind); !meta.IsNoMatchError(err) {
		return nil
	}
	return []string{fmt.Sprintf("the API server does not serve kind %q of %s yet", kind.Kind, cmp.Or(kind.Group, "the core group"))}
}
