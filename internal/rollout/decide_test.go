// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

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
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v1", Step: 3}
	w.advance(time.Hour)
	w.expect(api.ReasonApprovalRequired, 0, 1, 4)
	if message := w.policy.Status.GetCondition(commonv1.TypeReady).Message; !strings.Contains(message, "spec.approval has no effect") {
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
	w.xrs[0].SetConditions(Assigned(w.policy, w.xrs[0].XR, "db-v2"))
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
	w.expect(api.ReasonTooManyFailures, 0)
}

func TestSettlingTimeStartsAgainAfterEachLapse(t *testing.T) {
	w := oneCanary(t)
	w.previewsOf("db-v2", Preview{Settles: true})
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
	w.expect(api.ReasonSoaking, 0)
}

func TestHaltOutlivesTheFailedXR(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-bad")
	w.expect(api.ReasonTooManyFailures, 0)
	w.xrs = w.xrs[1:]
	w.restart()
	w.expect(api.ReasonTooManyFailures)
	w.retry()
	w.expect(api.ReasonTooManyFailures, 0)
}

func TestToleratedFailureIsReplacedByAnotherCanary(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.MaxFailed, w.policy.Spec.MaxInFlight = 1, 1
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.xrs[0].outcome = Failing
	w.expect(api.ReasonSoaking, 0, 1)
	w.advance(10 * time.Minute)
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestUnchangedXRsMoveAtOnceAndProveNothing(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v1.label")
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	w.policy.Spec.Steps[0].Selector = selectDev
	w.xrs[0].SetLabels(dev)
	w.previewsOf("db-v2", Preview{Verdict: Unchanged}, 0, 2)
	w.publish("db-v2")
	w.expect(api.ReasonNoCanary, 0, 2)
}

func TestDeletionForAnyXRHaltsBeforeTheFirstMove(t *testing.T) {
	w := oneCanary(t)
	w.previewsOf("db-v2", Preview{Verdict: Deletes}, 2)
	w.publish("db-v2")
	w.expect(api.ReasonWouldDelete)
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v2", AllowDeletions: true}
	w.expect(api.ReasonSoaking, 0)
}

func TestXRIsPreviewedAgainBeforeItMoves(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.previewsOf("db-v2", Preview{Verdict: Deletes})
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
	w.run(10 * time.Minute)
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
	w.expect(api.ReasonRolloutComplete, 1, 2)
	w.xrs[0].SetAnnotations(nil)
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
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
	forged := conditionOf(w.xrs[2].XR, commonv1.TypeRevisionAssigned)
	forged.Reason = api.ReasonCanary
	w.xrs[2].SetConditions(forged)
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
	w.policy.Spec.Steps[0].Count = 2
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0, 1)
	w.policy.Status = api.RolloutPolicyStatus{}
	if w.reconcile(w.xrs[2]); w.compose(w.create()) {
		t.Error("a new XR got a revision")
	}
	w.expect(api.ReasonSoaking, 0, 1)
}

func TestRollback(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.OnFailure, w.policy.Spec.OnDeletion = api.OnFailureRollback, api.OnDeletionProceed
	w.publish("db-bad")
	w.run(time.Hour)
	w.xrs[0].setReference("db-bad")
	w.restart()
	w.expect(api.ReasonRolledBack)

	w.previewsOf("db-v1", Preview{Verdict: Deletes})
	w.policy.Spec.Abort = &api.RolloutAbort{Revision: "db-bad"}
	w.publish("db-bad2")
	w.expect(api.ReasonRollbackWouldDelete, 0)
	w.policy.Spec.Abort.Revision, w.policy.Spec.Paused = "db-bad2", true
	w.expect(api.ReasonAborted)
}

func TestFailedXRGetsANewerRevisionFirst(t *testing.T) {
	w := oneCanary(t)
	w.xrs[0].SetAnnotations(paused)
	w.publish("db-bad")
	w.expect(api.ReasonTooManyFailures, 1)
	w.xrs[0].SetAnnotations(nil)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 1)
	w.publish("db-v2.label")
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
	w.publish("db-bad")
	w.expect(api.ReasonTooManyFailures, 0, 1)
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
	w.expect(api.ReasonSoaking, 0)
	w.advance(10 * time.Minute)
	if w.expect(api.ReasonRolloutComplete, 2); w.xrs[1].content != "db-v3" || w.policy.Status.StableRevision != "db-v4" {
		t.Errorf("an XR that selects db-v3 has %s: %+v", w.xrs[1].content, w.policy.Status)
	}
}

func TestRestoredPolicyKeepsTheHalt(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-bad")
	w.expect(api.ReasonTooManyFailures, 0)
	all := w.xrs
	for _, x := range all {
		x.SetCreationTimestamp(metav1.NewTime(w.clock.Now()))
	}
	w.policy.Status, w.policy.UID = api.RolloutPolicyStatus{}, "restored"
	for n := range len(all) + 1 {
		w.xrs = all[:n]
		w.run(time.Second)
	}
	if w.expect(api.ReasonTooManyFailures, 0); w.policy.Status.StableRevision != "db-v1" {
		t.Errorf("the stable revision is %s", w.policy.Status.StableRevision)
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
	w.previewsOf("db-v2", Preview{Settles: true})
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
	w.run(0)
	if s := w.policy.Status; s.Failed != 60 || len(s.Failures) != maxListed || len(s.Moves) != 1 {
		t.Errorf("got %d failed XRs, %d failures and %d moves, want 60, %d and 1", s.Failed, len(s.Failures), len(s.Moves), maxListed)
	}
}

func TestFailureAfterCompletionDoesNotHalt(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.run(10 * time.Minute)
	w.xrs[2].outcome = Failing
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestRevertIgnoresTheApprovalAndTheXRsOfTheFirstRollout(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v2", AllowDeletions: true}
	w.publish("db-v2")
	w.run(10 * time.Minute)
	w.xrs[2].outcome = Failing
	w.publish("db-bad")
	w.run(time.Minute)
	w.previewsOf("db-v2", Preview{Verdict: Deletes, StableDeletes: true})
	w.publish("db-v2")
	w.expect(api.ReasonWouldDelete, 1, 2)
	w.expectMessage(commonv1.TypeAccepted, "allowDeletions has no effect")
	w.policy.Spec.OnDeletion = api.OnDeletionProceed
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestRepairedCanaryThatFailsAgainHoldsTheSoak(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Steps = steps{{Count: 1}, {Soak: minutes(30)}}
	w.publish("db-bad")
	w.run(0)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.xrs[0].outcome = Failing
	w.run(time.Hour)
	w.expect(api.ReasonNoCanary, 0)
}

func TestFailingXRsThatTurnPendingShareOneDeadline(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 4, api.RolloutPolicySpec{})
	for _, x := range w.xrs[1:] {
		x.outcome, x.outcomes = Failing, map[string]Health{"db-v2": Pending}
	}
	w.run(0)
	w.publish("db-v2")
	w.run(29 * time.Minute)
	w.expect(api.ReasonMoving, 0, 1)
	w.advance(time.Minute)
	w.expect(api.ReasonRolloutComplete, 0, 1, 2, 3)
}

func TestDeletionThatTheStableRevisionMakesTooHoldsOnlyItsXR(t *testing.T) {
	w := oneCanary(t)
	w.xrs[0].SetAnnotations(paused)
	w.publish("db-v2")
	w.run(10 * time.Minute)
	w.xrs[0].SetAnnotations(nil)
	for _, revision := range []string{"db-v2", "db-v3"} {
		w.previewsOf(revision, Preview{Verdict: Deletes, StableDeletes: true, Message: "Disk/a"}, 0)
		w.publish(revision)
		w.run(10 * time.Minute)
		w.expect(api.ReasonRolloutComplete, 1, 2)
		w.expectMessage(commonv1.TypeReady, "XR x000: Disk/a")
		if s := w.policy.Status; s.Skipped != 1 || s.Failed != 0 || len(s.Failures) != 1 || w.xrs[0].content != "db-v1" {
			t.Fatalf("the XR has %s, want it to be held and reported: %+v", w.xrs[0].content, s)
		}
	}
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v3", AllowDeletions: true}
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
	w.previewsOf("db-v3", Preview{Verdict: Deletes, StableDeletes: true}, 0, 1)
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
	if s := w.policy.Status; w.xrs[1].content != "db-v1" || s.Skipped != 1 || len(s.History) != maxListed+1 {
		t.Errorf("the XR that waited for db-v3 has %s: %+v", w.xrs[1].content, s)
	}
}

func TestAbortEndsACatchUp(t *testing.T) {
	for onFailure, reason := range map[string]string{"Halt": api.ReasonTooManyFailures, api.OnFailureRollback: api.ReasonRolledBack} {
		t.Run(onFailure, func(t *testing.T) {
			w := twoChannels(t)
			w.policy.Spec.OnFailure = onFailure
			w.publish("db-bad").Labels = dev
			w.publish("db-v3")
			if w.run(10 * time.Minute); w.policy.Status.GetCondition(commonv1.TypeReady).Reason != reason {
				t.Fatalf("got %+v, want %s", w.policy.Status, reason)
			}
			w.policy.Spec.Abort = &api.RolloutAbort{Revision: "db-bad"}
			if w.expect(api.ReasonRolloutComplete, 2); w.xrs[0].content != "db-v1" || IsRevert(w.policy) {
				t.Errorf("the canary has %s, want db-v1 without a revert: %+v", w.xrs[0].content, w.policy.Status)
			}
		})
	}
}

func TestAbortedCatchUpWaitsForAPausedCanary(t *testing.T) {
	w := twoChannels(t)
	w.publish("db-bad").Labels = dev
	w.publish("db-v3")
	w.run(10 * time.Minute)
	w.xrs[0].SetAnnotations(paused)
	w.policy.Spec.Abort = &api.RolloutAbort{Revision: "db-bad"}
	w.run(0)
	w.expectMessage(commonv1.TypeReady, "XR x000 still uses it")
	w.xrs[0].SetAnnotations(nil)
	if w.expect(api.ReasonRolloutComplete, 2); w.xrs[0].content != "db-v1" {
		t.Errorf("the canary has %s, want db-v1", w.xrs[0].content)
	}
}

func TestOldApprovalOfDeletionsOutlastsTheHistoryLimit(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v2.0", AllowDeletions: true}
	for i := range maxListed + 1 {
		w.publish("db-v2." + strconv.Itoa(i))
		w.run(10 * time.Minute)
	}
	w.previewsOf("db-v2.0", Preview{Verdict: Deletes})
	w.publish("db-v2.0")
	w.expect(api.ReasonWouldDelete)
}

// Reverting a Git repository restores both the Composition and the approval of its first rollout.
func TestRestoredApprovalOfDeletionsHasNoEffect(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		beforeApproval, afterApproval time.Duration
		laterRollouts                 int
	}{
		"Completed":               {afterApproval: time.Hour, laterRollouts: 2 * maxListed},
		"ApprovedAfterCompletion": {beforeApproval: time.Hour, laterRollouts: 2 * maxListed},
		"Superseded":              {laterRollouts: 1},
	} {
		t.Run(name, func(t *testing.T) {
			w, approval := oneCanary(t), &api.RolloutApproval{Revision: "db-v2", AllowDeletions: true}
			w.publish("db-v2")
			w.run(tc.beforeApproval)
			w.policy.Spec.Approval = approval
			w.run(tc.afterApproval)
			w.policy.Spec.Approval = nil
			for i := range tc.laterRollouts {
				w.publish("db-v3." + strconv.Itoa(i))
				w.run(10 * time.Minute)
			}

			w.policy.Spec.Approval = approval
			w.previewsOf("db-v2", Preview{Verdict: Deletes})
			w.publish("db-v2")
			w.expect(api.ReasonWouldDelete)
			w.expectMessage(commonv1.TypeAccepted, "allowDeletions has no effect")
			w.policy.Spec.OnDeletion = api.OnDeletionProceed
			w.run(time.Hour)
			w.expect(api.ReasonRolloutComplete, 0, 1, 2)
		})
	}
}

func TestApprovalOfAnEarlierRevisionDoesNotApplyToARevert(t *testing.T) {
	t.Parallel()
	for name, loseStatus := range map[string]bool{"SkippedRevision": false, "LostStatus": true} {
		t.Run(name, func(t *testing.T) {
			w := oneCanary(t)
			w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v2", AllowDeletions: true}
			w.publish("db-v2")
			w.publish("db-v3")
			if w.run(time.Hour); loseStatus {
				w.policy.Status = api.RolloutPolicyStatus{}
				w.run(time.Hour)
			}
			w.previewsOf("db-v2", Preview{Verdict: Deletes})
			w.publish("db-v2")
			w.expect(api.ReasonWouldDelete)
		})
	}
}

func TestApprovalDoesNotApplyToARevertToADerivedStableRevision(t *testing.T) {
	w := oneCanary(t)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.policy.Status = api.RolloutPolicyStatus{}
	w.run(0)

	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v1", AllowDeletions: true}
	w.previewsOf("db-v1", Preview{Verdict: Deletes, StableDeletes: true})
	w.publish("db-v1")
	w.expect(api.ReasonWouldDelete, 1, 2)
}

func TestOldApprovalDoesNotApplyWhileTheNewestRevisionIsMissing(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v2", AllowDeletions: true}
	for _, name := range []string{"db-v2", "db-v3"} {
		w.publish(name)
		w.expect(api.ReasonSoaking, 0)
	}
	w.previewsOf("db-v2", Preview{Verdict: Deletes})
	w.revisions = w.revisions[:len(w.revisions)-1]
	w.decide()
	if s := w.policy.Status; s.TargetRevision != "db-v2" || !IsRevert(w.policy) {
		t.Errorf("got target %s and approvals %+v, want a revert to db-v2", s.TargetRevision, s.DeletionApprovals)
	}
	w.expect(api.ReasonWouldDelete)
}

func TestApprovalOfAnUncheckedRevisionApplies(t *testing.T) {
	w := oneCanary(t)
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v2", AllowDeletions: true}
	w.previewsOf("db-v2", Preview{Verdict: Deletes})
	r := w.publish("db-v2")
	checked := r.Status.Conditions
	r.Status.Conditions = nil
	w.decide()
	r.Status.Conditions = checked
	w.expect(api.ReasonSoaking, 0)
}

// catchingUp returns a world that has completed db-v3 and soaks db-v2 on XR 3, with approved deletions.
func catchingUp(t *testing.T) *world {
	t.Helper()
	w := oneCanary(t)
	channel := withChannels(w, 1)[0]
	w.create().SetCompositionRevisionSelector(channel)
	w.run(time.Second)
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v2", AllowDeletions: true}
	w.previewsOf("db-v2", Preview{Verdict: Deletes})
	w.publish("db-v2").Labels = channel
	w.publish("db-v3")
	w.run(10 * time.Minute)
	w.expect(api.ReasonSoaking, 3)
	return w
}

func TestRevertDuringACatchUpStartsARollout(t *testing.T) {
	w := catchingUp(t)
	w.publish("db-v2")
	if w.expect(api.ReasonWouldDelete, 3); w.policy.Status.CatchingUp {
		t.Error("the revert continues the catch-up, at its step")
	}
}

func TestFirstApprovalOfDeletionsAppliesToARetriedRevision(t *testing.T) {
	w := oneCanary(t)
	w.previewsOf("db-v2", Preview{Verdict: Deletes})
	w.publish("db-v2")
	w.expect(api.ReasonWouldDelete)
	w.publish("db-v1")
	w.run(time.Minute)

	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v2", AllowDeletions: true}
	w.run(time.Minute)
	w.publish("db-v2")
	w.run(time.Hour)
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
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

func TestHistoryKeepsEveryRecordThatIsStillNeeded(t *testing.T) {
	w := oneCanary(t)
	channels := withChannels(w, maxListed+2)
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v1.a", AllowDeletions: true}
	for _, name := range []string{"db-v1.a", "db-v1.b"} {
		w.publish(name)
		w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	}
	for i, channel := range slices.Concat(channels, channels, channels, channels) {
		name := "db-v2." + strconv.Itoa(i%len(channels))
		w.previewsOf(name, Preview{Verdict: Deletes})
		w.publish(name).Labels = channel
		w.expect(api.ReasonWouldDelete)
		w.publish("db-v1.b")
		w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	}
	if s := w.policy.Status; s.Skipped != len(channels) || len(s.History) > maxListed+len(channels)+1 {
		t.Errorf("got %d skipped XRs and %d records for %d withdrawn revisions", s.Skipped, len(s.History), len(channels))
	}
	w.previewsOf("db-v1.a", Preview{Verdict: Deletes})
	w.publish("db-v1.a")
	w.expect(api.ReasonWouldDelete)
}

func TestRecordsOfChannelsDoNotDisplaceRecentOnes(t *testing.T) {
	w := oneCanary(t)
	for i, channel := range withChannels(w, maxListed) {
		w.publish("db-v1." + strconv.Itoa(i)).Labels = channel
		w.run(0)
	}
	for _, name := range []string{"db-v1.a", "db-v1.b"} {
		w.publish(name)
		w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	}
	w.policy.Spec.Approval = &api.RolloutApproval{Revision: "db-v1.a", AllowDeletions: true}
	w.previewsOf("db-v1.a", Preview{Verdict: Deletes})
	w.publish("db-v1.a")
	w.expect(api.ReasonWouldDelete)
}

func TestHistoryKeepsTheLastCompleteRollout(t *testing.T) {
	w := oneCanary(t)
	for i := range 2 * maxListed {
		w.publish("db-v" + strconv.Itoa(i+2))
		w.expect(api.ReasonSoaking, 0)
	}
	if history := w.policy.Status.History; len(history) != maxListed+1 || history[0].Phase != api.RolloutComplete {
		t.Errorf("got %+v, want the rollout of db-v1 and the last %d", history, maxListed)
	}
}
