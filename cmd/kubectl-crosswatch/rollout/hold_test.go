// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
)

func TestHoldNamesTheSelectedRevision(t *testing.T) {
	p := &v1alpha1.RolloutPolicy{Status: v1alpha1.RolloutPolicyStatus{Phase: v1alpha1.RolloutRollingBack, TargetRevision: "db-v1", StableRevision: "db-v1"}}
	m := &rollout.Member{Revision: "db-v2"}
	if hold := holdOf(p, m, "db-v2"); hold != nil {
		t.Errorf("an XR on its selected revision is %s", hold)
	}
	for selected, want := range map[string]string{"db-v1": "return to db-v1", "db-v3": "db-v3, which is not being rolled out"} {
		if hold := holdOf(p, m, selected); hold == nil || hold.TargetRevision != selected || !strings.Contains(hold.Cause, want) {
			t.Errorf("got %v, want a hold with %q", hold, want)
		}
	}
}
