// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/crosswatch-io/crosswatch/internal/xr"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	api "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

var (
	dev       = map[string]string{"env": "dev"}
	selectDev = &metav1.LabelSelector{MatchLabels: dev}
	paused    = map[string]string{v1.AnnotationPaused: "true"}
)

// oneCanary returns a world with three XRs, whose policy soaks one of them for ten minutes.
func oneCanary(t *testing.T) *world {
	t.Parallel()
	return newWorld(t, 3, api.RolloutPolicySpec{Steps: steps{{Count: 1, Soak: minutes(10)}}, MaxInFlight: 5})
}

func TestStepsRunInOrder(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 6, api.RolloutPolicySpec{Steps: steps{{Selector: selectDev, Soak: minutes(5)}, {Percent: 40, Soak: minutes(30)}, {Approval: api.ApprovalManual}}})
	w.xrs[4].SetLabels(dev)
	w.publish("db-v2")
	w.run(5*time.Minute - time.Microsecond)
	w.expect(api.ReasonSoaking, 4)
	w.restart()
	w.advance(time.Microsecond)
	w.expect(api.ReasonSoaking, 0, 1, 4)
	w.policy.Spec.Approval = &api.RolloutApproval{Rollout: "earlier", Step: 3}
	w.advance(time.Hour)
	w.expect(api.ReasonApprovalRequired, 0, 1, 4)
	if message := w.policy.Status.GetCondition(api.TypeRolledOut).Message; !strings.Contains(message, "spec.approval has no effect") {
		t.Errorf("the message %q does not mention the stale approval", message)
	}
	w.approve()
	w.expect(api.ReasonRolloutComplete, 0, 1, 2, 3, 4, 5)
}

func TestNamespaceSelectorIgnoresTheLabelsOfXRs(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps[0].NamespaceSelector, w.namespaces = selectDev, map[string]labels.Set{"a": nil, "b": dev}
	w.xrs[0].SetLabels(map[string]string{"env": "dev", v1.LabelClaimNamespace: "a"})
	w.xrs[2].SetLabels(map[string]string{v1.LabelClaimNamespace: "b"})
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 2)
}

func TestStepWithoutCanaryWaitsForApproval(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps[0].Selector = selectDev
	w.publish("db-v2")
	w.run(time.Hour)
	w.expect(api.ReasonNoCanary)
	w.approve()
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestHealthFromBeforeTheSwitchDoesNotCount(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.decide()
	w.decide()
	w.compose(w.xrs[0])
	w.xrs[0].record(func(r *xr.Records) { r.Revision = Assigned(w.policy, w.xrs[0].XR, w.revisions.Named("db-v2")) })
	w.decide()
	w.advance(time.Minute * 3)
	if w.decide(); w.policy.Status.InFlight != 1 || w.policy.Status.SoakStartedAt != nil {
		t.Errorf("the canary has passed: %+v", w.policy.Status)
	}
}

func TestHealthFromBeforeARestartDoesNotCount(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.advance(time.Hour)
	w.xrs[0].outcome = Failing
	w.restart()
	for range 3 {
		w.decide()
	}
	w.settle()
	w.expect(api.ReasonTooManyFailures, 0)
}

func TestSettlingTimeStartsAgainAfterEachLapse(t *testing.T) {
	w := oneCanary(t)
	w.slow = true
	w.publish("db-v2")
	for _, outcome := range []Health{Healthy, Pending, Healthy} {
		w.xrs[0].outcome = outcome
		w.run(119 * time.Second)
		w.expect(api.ReasonMoving, 0)
	}
	w.advance(time.Second)
	w.expect(api.ReasonSoaking, 0)
}

func TestCanaryThatStaysPendingFailsAtTheDeadline(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.xrs[0].outcome = Pending
	w.run(29 * time.Minute)
	w.expect(api.ReasonWaitingForHealth, 0)
	w.advance(time.Minute)
	w.expect(api.ReasonTooManyFailures, 0)
	w.xrs[0].outcome = Healthy
	w.expect(api.ReasonTooManyFailures, 0)
	w.retry()
	w.expect(api.ReasonSoaking, 0)
}

func TestHaltOutlivesTheFailedXR(t *testing.T) {
	w := oneCanary(t)
	w.halt("db-bad", 0)
	w.xrs = w.xrs[1:]
	w.restart()
	w.expect(api.ReasonTooManyFailures)
	w.retry()
	w.settle()
	w.expect(api.ReasonTooManyFailures, 0)
}

func TestToleratedFailureIsReplacedByAnotherCanary(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.MaxFailed, w.policy.Spec.MaxInFlight = 1, 1
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.xrs[0].outcome = Failing
	w.expect(api.ReasonWaitingForHealth, 0)
	w.settle()
	w.expect(api.ReasonSoaking, 0, 1)
	w.advance(10 * time.Minute)
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestUnchangedXRsMoveAtOnceAndProveNothing(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v1+comment")
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	w.policy.Spec.Steps[0].Selector = selectDev
	w.xrs[0].SetLabels(dev)
	w.previewsOf("db-v2", Preview{Verdict: Unchanged}, 0, 2)
	w.publish("db-v2")
	w.expect(api.ReasonNoCanary, 0, 2)
}

func TestDeletionForAnyXRHaltsBeforeTheFirstMove(t *testing.T) {
	w := oneCanary(t)
	w.previewsOf("db-v2", deleting("disk"), 2)
	w.publish("db-v2")
	w.expect(api.ReasonWouldDelete)
	w.approval().Deletions = []string{"disk"}
	w.expect(api.ReasonSoaking, 0)
}

func TestXRIsPreviewedAgainBeforeItMoves(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.previewsOf("db-v2", deleting("disk"))
	w.advance(time.Hour)
	w.expect(api.ReasonWouldDelete, 0)
}

func TestFailedPreviewCountsOnlyIfTheStableRevisionWorks(t *testing.T) {
	w := oneCanary(t)
	w.previewsOf("db-v2", Preview{Verdict: Fails}, 0)
	w.publish("db-v2")
	w.expect(api.ReasonTooManyFailures)
	w.previewsOf("db-v2", Preview{Verdict: Broken})
	w.retry()
	w.expect(api.ReasonNoCanary)
	w.previewsOf("db-v2", Preview{Verdict: Broken}, 0)
	w.retry()
	w.run(10 * time.Minute)
	w.expect(api.ReasonUnhealthyXRs, 1, 2)
	w.approval().AllowUnhealthy = true
	w.expect(api.ReasonRolloutComplete, 1, 2)
}

func TestUnhealthyXRCannotFailAndPassesWhenItRecovers(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps[0].Selector = selectDev
	w.xrs[1].SetLabels(dev)
	w.xrs[1].outcome, w.xrs[2].outcome = Failing, Pending
	w.run(0)
	w.publish("db-v2")
	w.run(time.Hour)
	w.expect(api.ReasonNoCanary, 1)
	w.xrs[1].outcome = Healthy
	w.settle()
	w.run(10 * time.Minute)
	w.run(30 * time.Minute)
	w.expect(api.ReasonUnhealthyXRs, 0, 1, 2)
	w.xrs[2].outcome = Healthy
	w.expect(api.ReasonWaitingForHealth, 0, 1, 2)
	w.settle()
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestPausedAndDeletingXRsDoNotBlock(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps = append(w.policy.Spec.Steps, api.RolloutStep{Approval: api.ApprovalManual})
	w.xrs[0].SetAnnotations(paused)
	w.xrs[1].SetDeletionTimestamp(&metav1.Time{Time: w.clock.Now()})
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 2)
	w.advance(10 * time.Minute)
	w.expect(api.ReasonApprovalRequired, 2)
	w.approve()
	w.expect(api.ReasonRolloutComplete, 2)
	w.xrs[0].SetAnnotations(nil)
	w.expect(api.ReasonRolloutComplete, 0, 2)
}

func TestNewXRsGetTheStableRevisionAndDoNotProlongAStep(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps = steps{{Percent: 100, Soak: minutes(10)}}
	w.publish("db-v2")
	w.run(9 * time.Minute)
	w.create()
	manual := w.create()
	if err := unstructured.SetNestedField(manual.Object, "Manual", "spec", "crossplane", "compositionUpdatePolicy"); err != nil {
		t.Fatal(err)
	}
	w.expect(api.ReasonSoaking, 0, 1, 2)
	w.advance(time.Minute)
	w.expect(api.ReasonRolloutComplete, 0, 1, 2, 3)
}

func TestXRThatMovedItselfIsNoCanary(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.xrs[2].setReference("db-v2")
	w.reconcile(w.xrs[2])
	w.xrs[2].record(func(r *xr.Records) {
		r.Revision.Reason, r.Revision.StartedAt = api.ReasonCanary, metav1.NewMicroTime(w.clock.Now())
	})
	w.expect(api.ReasonSoaking, 0, 2)
	w.xrs[2].outcome = Failing
	w.expect(api.ReasonSoaking, 0, 2)
}

func TestXRNeverMovesBackByAnEdit(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	for _, reference := range []string{"", "db-v1", "typo"} {
		for _, x := range w.xrs {
			x.setReference(reference)
			x.SetCompositionRef("")
		}
		w.expect(api.ReasonSoaking, 0)
	}
}

func TestPolicyWithoutStatusHolds(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps[0].Count, w.policy.Spec.SettlingTime = 2, &metav1.Duration{}
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0, 1)
	w.policy.Status = api.RolloutPolicyStatus{}
	if w.reconcile(w.xrs[2]); w.compose(w.create()) {
		t.Error("a new XR got a revision")
	}
	w.run(time.Hour)
	w.expect(api.ReasonMixedFleet, 0, 1)
	w.retry()
	w.expect(api.ReasonSoaking, 0, 1)
}

func TestRollback(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.OnFailure, w.policy.Spec.OnDeletion = api.OnFailureRollback, api.OnDeletionProceed
	w.publish("db-bad")
	w.run(time.Hour)
	w.restart()
	w.expect(api.ReasonRolledBack)

	w.previewsOf("db-v1", deleting("disk"))
	w.policy.Spec.Abort = &api.RolloutAbort{Revision: "db-bad"}
	w.publish("db-bad2")
	w.settle()
	w.expect(api.ReasonCannotReturn, 0)
	w.policy.Spec.Abort.Revision, w.policy.Spec.Paused = "db-bad2", true
	w.expect(api.ReasonAborted)
}

func TestFailedXRGetsANewerRevisionFirst(t *testing.T) {
	w := oneCanary(t)
	w.xrs[0].SetAnnotations(paused)
	w.halt("db-bad", 1)
	w.xrs[0].SetAnnotations(nil)
	w.publish("db-v2")
	w.settle()
	w.expect(api.ReasonSoaking, 1)
	w.publish("db-v2+comment")
	w.expect(api.ReasonSoaking, 1)
	w.advance(10 * time.Minute)
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)

	var phases []api.RolloutPhase
	for _, record := range w.policy.Status.History {
		phases = append(phases, record.Phase)
	}
	if want := []api.RolloutPhase{api.RolloutComplete, api.RolloutHalted, api.RolloutProgressing, api.RolloutComplete}; !slices.Equal(phases, want) {
		t.Errorf("got the history %v, want %v", phases, want)
	}
}

func TestRevertWaitsForNeitherStepsNorBrokenXRs(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps[0].Count = 2
	w.halt("db-bad", 0, 1)
	w.xrs[0].outcome, w.policy.Spec.MaxInFlight = Pending, 1
	w.publish("db-v1")
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestPausedOrInvalidPolicyMovesNoXR(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Paused = true
	w.publish("db-v1.label")
	w.expect(api.ReasonRolloutPaused)
	w.policy.Spec.Paused = false
	w.problem = Check(w.policy, []api.RolloutPolicy{*w.policy, {Spec: w.policy.Spec}})
	w.expect(api.ReasonConflictingPolicy)
	w.policy.Spec.Steps[0].Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"a b": ""}}
	w.problem = Check(w.policy, nil)
	w.expect(commonv1.ReasonInvalidPolicy)
}

func TestRevisionSelectorsKeepTheirMeaning(t *testing.T) {
	w := oneCanary(t)
	production := map[string]string{"env": "production"}
	w.revisions[0].Labels = production
	w.xrs[0].SetCompositionRevisionSelector(production)
	w.xrs[1].SetCompositionRevisionSelector(production)
	w.publish("db-bad").Labels = production
	w.settle()
	w.expect(api.ReasonTooManyFailures, 0)
	w.publish("db-v2").Labels = dev
	w.run(10 * time.Minute)
	w.create().SetCompositionRevisionSelector(production)
	w.expect(api.ReasonTooManyFailures, 0)
	if got := []string{w.xrs[1].content, w.xrs[2].content, w.xrs[3].content}; !slices.Equal(got, []string{"db-v1", "db-v2", "db-v1"}) {
		t.Errorf("the other XRs have %v", got)
	}

	w.publish("db-v3").Labels = production
	w.publish("db-v4").Labels = dev
	w.run(10 * time.Minute)
	w.settle()
	w.expect(api.ReasonSoaking, 0)
	w.advance(10 * time.Minute)
	if w.expect(api.ReasonRolloutComplete, 2); w.xrs[1].content != "db-v3" || w.policy.Status.StableRevision != "db-v4" {
		t.Errorf("an XR that selects db-v3 has %s: %+v", w.xrs[1].content, w.policy.Status)
	}
}

func TestRemovingAStepBypassesNoApproval(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps = steps{{Count: 1}, {Approval: api.ApprovalManual}}
	w.publish("db-v2")
	w.expect(api.ReasonApprovalRequired, 0)
	w.policy.Spec.Steps = w.policy.Spec.Steps[1:]
	w.expect(api.ReasonApprovalRequired, 0)
}

func TestCanariesThatLeaveAreNotReplacedForever(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 6, api.RolloutPolicySpec{})
	w.slow = true
	w.publish("db-v2")
	for _, x := range w.xrs[:4] {
		w.run(0)
		x.SetAnnotations(paused)
	}
	w.expect(api.ReasonNoCanary, 0, 1, 2)
}

func TestStatusDoesNotGrowWithTheFleet(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 60, api.RolloutPolicySpec{Steps: steps{{Percent: 100, Soak: minutes(10)}}, MaxInFlight: 20})
	w.publish("db-v2")
	w.run(0)
	for _, x := range w.xrs {
		x.outcome = Failing
	}
	w.settle()
	if s := w.policy.Status; s.Failed != 60 || len(s.Failures) != maxListed || len(s.Moves) != 2 {
		t.Errorf("got %d failed XRs, %d failures and %d moves, want 60, %d and 2", s.Failed, len(s.Failures), len(s.Moves), maxListed)
	}
}

func TestFailureAfterCompletionDoesNotHalt(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.run(10 * time.Minute)
	w.xrs[2].outcome = Failing
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestRepairedCanaryThatFailsAgainHoldsTheSoak(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps = steps{{Count: 1}, {Soak: minutes(30)}}
	w.publish("db-bad")
	w.run(0)
	w.publish("db-v2")
	w.settle()
	w.expect(api.ReasonSoaking, 0)
	w.xrs[0].outcome = Failing
	w.run(time.Hour)
	w.expect(api.ReasonTooManyFailures, 0)
}

func TestDeletionThatTheStableRevisionMakesTooHoldsOnlyItsXR(t *testing.T) {
	w := oneCanary(t)
	w.xrs[0].SetAnnotations(paused)
	w.publish("db-v2")
	w.run(10 * time.Minute)
	w.xrs[0].SetAnnotations(nil)
	for _, revision := range []string{"db-v2", "db-v3"} {
		w.previewsOf(revision, Preview{Verdict: Deletes, StableDeletes: true, Deletions: deleting("disk").Deletions}, 0)
		w.publish(revision)
		w.run(10 * time.Minute)
		w.expect(api.ReasonRolloutComplete, 1, 2)
		w.expectMessage(api.TypeRolledOut, `1 object of resource "disk" (destroying data)`)
		if s := w.policy.Status; s.Behind != 1 || s.Failed != 0 || len(s.Skipped) != 1 || w.xrs[0].content != "db-v1" {
			t.Fatalf("the XR has %s, want it to be held and reported: %+v", w.xrs[0].content, s)
		}
	}
	w.approval().Deletions = []string{"disk"}
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

// twoChannels is like oneCanary, but the first two XRs select "db-v1", and "db-v2" is stable.
func twoChannels(t *testing.T) *world {
	w := oneCanary(t)
	w.revisions[0].Labels = dev
	w.xrs[0].SetCompositionRevisionSelector(dev)
	w.xrs[1].SetCompositionRevisionSelector(dev)
	w.publish("db-v2")
	w.run(10 * time.Minute)
	return w
}

func TestDeletionHaltsIfTheXRDoesNotSelectTheStableRevision(t *testing.T) {
	w := twoChannels(t)
	w.previewsOf("db-v3", Preview{Verdict: Deletes, StableDeletes: true, Deletions: deleting("disk").Deletions}, 0, 1)
	w.publish("db-v3").Labels = dev
	w.expect(api.ReasonWouldDelete)
}

func TestPolicyIsNotCompleteBeforeItCatchesUp(t *testing.T) {
	w := twoChannels(t)
	w.xrs = w.xrs[:2]
	w.publish("db-v3").Labels = dev
	w.publish("db-v4")
	if w.decide(); w.policy.Status.Phase != api.RolloutProgressing || w.policy.Status.StableRevision != "db-v4" {
		t.Errorf("got %+v, want the phase Progressing and the stable revision db-v4", w.policy.Status)
	}
	w.expect(api.ReasonSoaking, 0)
}

func TestRevertWithdrawsRevisionsThatXRsStillSelect(t *testing.T) {
	w := twoChannels(t)
	w.publish("db-v3").Labels = dev
	w.expect(api.ReasonSoaking, 0)
	w.publish("db-v4")
	w.expect(api.ReasonSoaking, 2)
	w.publish("db-v2")
	w.expect(api.ReasonRolloutComplete, 2)
	for i := range maxListed {
		w.publish("db-v2." + strconv.Itoa(i))
		w.expect(api.ReasonRolloutComplete, 2)
	}
	w.expectRevisions("v1,v1,v2.9")
	w.expectMessage(api.TypeRolledOut, "behind: 2")
}

func TestAbortEndsACatchUp(t *testing.T) {
	w := twoChannels(t)
	w.publish("db-bad").Labels = dev
	w.publish("db-v3")
	w.run(10 * time.Minute)
	w.settle()
	w.expect(api.ReasonTooManyFailures, 0)
	w.xrs[0].SetAnnotations(paused)
	w.policy.Spec.Abort = &api.RolloutAbort{Revision: "db-bad"}
	w.run(time.Hour)
	w.xrs[0].SetAnnotations(nil)
	w.expect(api.ReasonRolloutComplete, 2)
	w.expectRevisions("v1,v1,v3")
}

func TestApprovalOfDeletionsLastsForOneRollout(t *testing.T) {
	t.Parallel()
	for name, between := range map[string]func(*world){
		"reverted":   func(w *world) { w.publish("db-v1") },
		"superseded": func(w *world) { w.publish("db-v3") },
		"completed": func(w *world) {
			w.run(time.Hour)
			w.publish("db-v3")
			w.run(time.Hour)
		},
		"status lost": func(w *world) {
			w.policy.Status = api.RolloutPolicyStatus{}
			w.run(0)
			w.retry()
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := oneCanary(t)
			w.previewsOf("db-v2", deleting("disk"))
			w.publish("db-v2")
			w.expect(api.ReasonWouldDelete)
			w.approval().Deletions = []string{"disk"}
			w.expect(api.ReasonSoaking, 0)
			between(w)
			w.run(time.Second)
			w.publish("db-v2")
			w.run(0)
			w.expectMessage(api.TypeRolledOut, "would delete")
			w.expectMessage(api.TypeRolledOut, `resource "disk"`)
			w.expectMessage(commonv1.TypeAccepted, "spec.approval has no effect")
		})
	}
}

func TestRevertDuringACatchUpStartsARollout(t *testing.T) {
	w := twoChannels(t)
	w.policy.Spec.Steps = steps{{Approval: api.ApprovalManual}, {Count: 1, Soak: minutes(10)}}
	w.publish("db-v3").Labels = dev
	w.publish("db-v4")
	for range 2 {
		w.run(10 * time.Minute)
		w.expect(api.ReasonApprovalRequired)
		w.approve()
	}
	w.expect(api.ReasonSoaking, 0)
	w.publish("db-v3")
	w.expect(api.ReasonApprovalRequired, 0)
}

// withChannels adds n XRs that each select the first revision by another label, and returns the labels.
func withChannels(w *world, n int) (channels []map[string]string) {
	w.revisions[0].Labels = map[string]string{}
	for i := range n {
		key := "channel" + strconv.Itoa(i)
		w.revisions[0].Labels[key], channels = "true", append(channels, map[string]string{key: "true"})
		w.create().SetCompositionRevisionSelector(channels[i])
	}
	w.run(time.Second)
	return channels
}

func TestWithdrawnRevisionsDoNotDependOnTheHistory(t *testing.T) {
	w := oneCanary(t)
	channels := withChannels(w, maxListed+2)
	w.publish("db-v1.b")
	w.run(0)
	for i, channel := range channels {
		name := "db-v2." + strconv.Itoa(i)
		w.previewsOf(name, deleting("disk"))
		w.publish(name).Labels = channel
		w.expect(api.ReasonWouldDelete)
		w.publish("db-v1.b")
		w.policy.Status.History = nil
		w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	}
	if s := w.policy.Status; s.Behind != len(channels) {
		t.Errorf("got %d XRs behind for %d withdrawn revisions", s.Behind, len(channels))
	}
}

func TestStatusDoesNotGrowWithTheReleases(t *testing.T) {
	w := oneCanary(t)
	for i := range 2 * maxUnproven {
		w.publish("db-v" + strconv.Itoa(i+2))
		w.expect(api.ReasonSoaking, 0)
	}
	if s := w.policy.Status; len(s.History) != maxListed || len(s.Revisions) != maxUnproven {
		t.Errorf("got %d records and %d revisions, want %d and %d", len(s.History), len(s.Revisions), maxListed, maxUnproven)
	}
}
