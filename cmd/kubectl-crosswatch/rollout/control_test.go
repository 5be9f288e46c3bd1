// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

func TestPromoteRejectsDeletionsForARevert(t *testing.T) {
	p := &v1alpha1.RolloutPolicy{Status: v1alpha1.RolloutPolicyStatus{
		Phase: v1alpha1.RolloutHalted, TargetRevision: "db-v1", History: []v1alpha1.RolloutRecord{{Revision: "db-v1", Phase: v1alpha1.RolloutComplete}},
	}}
	if _, err := approve(p, v1alpha1.RolloutApproval{AllowDeletions: true}); err == nil || !strings.Contains(err.Error(), "spec.onDeletion") {
		t.Errorf("got %v, want an error that names spec.onDeletion", err)
	}
	if _, err := approve(p, v1alpha1.RolloutApproval{Step: 1}); err != nil {
		t.Errorf("cannot approve a step: %v", err)
	}
}

func TestPromoteAllowsDeletionsAfterCompletionOnlyForAHeldXR(t *testing.T) {
	p := &v1alpha1.RolloutPolicy{Status: v1alpha1.RolloutPolicyStatus{Phase: v1alpha1.RolloutComplete, TargetRevision: "db-v1"}}
	request := v1alpha1.RolloutApproval{Revision: "db-v1", AllowDeletions: true}
	if _, err := approve(p, request); err == nil {
		t.Error("deletions were approved although no XR waits for that")
	}
	p.Status.Failures = []v1alpha1.RolloutFailure{{Reason: v1alpha1.ReasonWouldDelete}}
	if got, err := approve(p, request); err != nil || got != request {
		t.Errorf("got %+v and the error %v, want %+v", got, err, request)
	}
}
