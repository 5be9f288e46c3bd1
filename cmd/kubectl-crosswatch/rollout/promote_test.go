// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

func TestPromoteApprovesOnlyWhatTheRolloutWaitsFor(t *testing.T) {
	for reason, tc := range map[string]struct {
		phase v1alpha1.RolloutPhase
		want  v1alpha1.RolloutApproval
	}{
		v1alpha1.ReasonApprovalRequired: {v1alpha1.RolloutAwaitingApproval, v1alpha1.RolloutApproval{Step: 2}},
		v1alpha1.ReasonNoCanary:         {v1alpha1.RolloutAwaitingApproval, v1alpha1.RolloutApproval{Step: 2}},
		v1alpha1.ReasonUnhealthyXRs:     {v1alpha1.RolloutAwaitingApproval, v1alpha1.RolloutApproval{AllowUnhealthy: true}},
		v1alpha1.ReasonWouldDelete:      {v1alpha1.RolloutHalted, v1alpha1.RolloutApproval{Deletions: []string{"cache"}}},
		v1alpha1.ReasonRolloutComplete:  {v1alpha1.RolloutComplete, v1alpha1.RolloutApproval{Deletions: []string{"queue"}}},
		v1alpha1.ReasonTooManyFailures:  {phase: v1alpha1.RolloutHalted},
		v1alpha1.ReasonSoaking:          {phase: v1alpha1.RolloutProgressing},
	} {
		p := &v1alpha1.RolloutPolicy{Status: v1alpha1.RolloutPolicyStatus{Phase: tc.phase, Step: 2, Deletions: []v1alpha1.RolloutDeletion{
			{ResourceName: "cache", State: v1alpha1.DeletionHalts},
			{ResourceName: "queue", State: v1alpha1.DeletionUnapproved},
			{ResourceName: "disk", State: v1alpha1.DeletionKept},
		}}}
		p.Status.SetConditions(commonv1.False(v1alpha1.TypeRolledOut, reason, ""))
		if diff := cmp.Diff(tc.want, awaited(p)); diff != "" {
			t.Errorf("%s (-want, +got):\n%s", reason, diff)
		}
	}
}

func TestPromoteExtendsOnlyTheApprovalOfTheSameRollout(t *testing.T) {
	p := &v1alpha1.RolloutPolicy{}
	p.Spec.Approval = &v1alpha1.RolloutApproval{Rollout: "old", Step: 2, Deletions: []string{"disk"}, WaivePreviews: true, AllowUnhealthy: true}
	for _, want := range []v1alpha1.RolloutApproval{
		{Rollout: "old", Step: 2, Deletions: []string{"cache", "disk"}, WaivePreviews: true, AllowUnhealthy: true},
		{Rollout: "new", Deletions: []string{"cache"}},
	} {
		p.Status.ID = want.Rollout
		if diff := cmp.Diff(want, extendApproval(p, v1alpha1.RolloutApproval{Deletions: []string{"cache"}})); diff != "" {
			t.Errorf("approval (-want, +got):\n%s", diff)
		}
	}
}
