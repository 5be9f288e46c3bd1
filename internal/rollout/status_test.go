// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	api "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

func TestStatusDescribesTheRollout(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 4, api.RolloutPolicySpec{Steps: steps{{Count: 2}}, MaxInFlight: 2, OnDeletion: api.OnDeletionProceed})
	for _, x := range w.xrs {
		x.SetNamespace("team")
	}
	w.xrs[3].SetAnnotations(paused)
	w.previewsOf("db-v2", Preview{Verdict: Deletes, Settles: true, DeletionDelay: time.Minute})
	w.publish("db-v2")
	w.retry()
	start := metav1.NewMicroTime(w.clock.Now())
	w.run(179 * time.Second)
	w.xrs[0].outcome = Failing
	w.run(0)
	w.xrs[0].SetConditions(conditionOf(w.xrs[0].XR, commonv1.TypeHealthy).WithMessage("quota exceeded"))
	w.decide()

	failed, settling := api.RolloutXR{Namespace: "team", Name: "x000"}, api.RolloutXR{Namespace: "team", Name: "x001"}
	want := api.RolloutPolicyStatus{
		ObservedStatus: commonv1.ObservedStatus{ObservedGeneration: 1},
		Phase:          api.RolloutHalted, StableRevision: "db-v1", TargetRevision: "db-v2", Step: 1, ChangedInStep: 2,
		Total: 4, Updated: 2, InFlight: 1, Failed: 1, Skipped: 1, StartedAt: &start, StepStartedAt: &start, LastHandledReconcileAt: "x",
		Moves: []api.RolloutMove{
			{RolloutXR: failed, UID: "x000", Released: true, Failure: api.ReasonUnhealthy},
			{RolloutXR: settling, UID: "x001", HealthySince: &start},
		},
		Failures: []api.RolloutFailure{{RolloutXR: failed, Reason: api.ReasonUnhealthy, Message: "quota exceeded"}},
	}
	for i := range want.Moves {
		m := &want.Moves[i]
		m.Revision, m.Reason, m.StartedAt, m.Settles, m.DeletionDelay = "db-v2", api.ReasonCanary, start, true, minutes(1)
	}
	if diff := cmp.Diff(want, w.policy.Status, cmpopts.IgnoreTypes([]commonv1.Condition{}, []api.RolloutRecord{})); diff != "" {
		t.Errorf("status (-want, +got):\n%s", diff)
	}

	w.publish("db-v3")
	w.decide()
	record := api.RolloutRecord{Revision: "db-v2", Phase: api.RolloutHalted, StartedAt: start, EndedAt: metav1.NewMicroTime(w.clock.Now()), Updated: 2, Failed: 1}
	if diff := cmp.Diff(record, w.policy.Status.History[1]); diff != "" {
		t.Errorf("history (-want, +got):\n%s", diff)
	}
}
