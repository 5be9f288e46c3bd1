// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"context"
	"fmt"
)

// DefaultMaxResources is the default for Input.MaxResources. It is more than a function can observe
// in a request of 4 MiB, the default limit of the function SDKs.
const DefaultMaxResources = 5000

// limitReferences runs before any reference is tracked, because tenants can write resourceRefs.
func (s *scope) limitReferences(context.Context) error {
	if limit := s.in.MaxResources; limit > 0 && len(s.in.XR.ResourceRefs()) > limit {
		return fmt.Errorf("resourceRefs has more than %d entries: remove those of objects that do not exist, or raise --max-composed-resources", limit)
	}
	return nil
}

// limitPlan keeps the operator from writing references that limitReferences would reject.
func (s *scope) limitPlan(context.Context) error {
	if limit := s.in.MaxResources; limit > 0 && len(s.plan.Refs) > limit {
		return fmt.Errorf("the XR would have more than %d composed resources: split it into nested XRs, or raise --max-composed-resources", limit)
	}
	return nil
}
