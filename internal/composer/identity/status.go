// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"slices"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

// MessageMarkedUnready is the message of a Ready condition that a function set to False.
const MessageMarkedUnready = "The pipeline marked the XR as not ready."

// ReadyCondition returns the Ready condition of an XR whose pipeline completed. explicit is
// Status.Ready. unready names the unready resources, and is empty if there are none.
func ReadyCondition(explicit *bool, unready string) commonv1.Condition {
	switch {
	case explicit != nil && !*explicit:
		return commonv1.False(commonv1.TypeReady, commonv1.ReasonCreating, MessageMarkedUnready)
	case explicit == nil && unready != "":
		return commonv1.False(commonv1.TypeReady, commonv1.ReasonCreating, "Unready resources: "+unready)
	}
	return commonv1.True(commonv1.TypeReady, commonv1.ReasonAvailable)
}

// AddClaimConditionTypes adds the types to claimConditionTypes in a LegacyCluster XR's status.
func AddClaimConditionTypes(status map[string]any, conditionTypes []string) {
	if len(conditionTypes) == 0 {
		return
	}
	listed, _ := status["claimConditionTypes"].([]any)
	listed = slices.Clone(listed)
	for _, conditionType := range slices.Sorted(slices.Values(conditionTypes)) {
		if !slices.Contains(listed, any(conditionType)) {
			listed = append(listed, conditionType)
		}
	}
	status["claimConditionTypes"] = listed
}
