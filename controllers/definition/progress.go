// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package definition

import (
	corev1 "k8s.io/api/core/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// reportProgress summarizes Established and Offered for kstatus. Until Established describes the
// current generation, the outdated observedGeneration means InProgress, which saves a write.
func reportProgress(xrd *v1.CompositeResourceDefinition) {
	c := xrd.Status.GetCondition(commonv1.TypeEstablished)
	if c.ObservedGeneration != xrd.Generation {
		return
	}
	if c.Status == corev1.ConditionTrue && xrd.Spec.ClaimNames != nil {
		c = xrd.Status.GetCondition(commonv1.TypeOffered)
	}
	var progress commonv1.Condition
	switch {
	case c.ObservedGeneration != xrd.Generation:
		progress = commonv1.Reconciling(commonv1.ReasonWaitingForCRD, "the claim kind is not offered yet")
	case c.Reason == commonv1.ReasonInvalidDefinition, c.Reason == commonv1.ReasonChangeRefused, c.Reason == ReasonNotControlled:
		progress = commonv1.Stalled(c.Reason, c.Message)
	case c.Status != corev1.ConditionTrue:
		progress = commonv1.Reconciling(c.Reason, c.Message)
	}
	xrd.Status.Observe(xrd.Generation, progress)
}
