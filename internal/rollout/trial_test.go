// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"strings"
	"testing"
	"time"

	api "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// onTrial returns the world of oneCanary, one minute into the trial of a canary that has a consumer.
func onTrial(t *testing.T) (*world, *simulatedConsumer) {
	w := oneCanary(t)
	w.slow = true
	c := w.addConsumer(0)
	w.publish("db-v2")
	w.run(time.Minute)
	w.expect(api.ReasonMoving, 0)
	return w, c
}

func (w *world) expectWait(what string, left time.Duration) {
	w.t.Helper()
	w.run(0)
	if got := w.policy.Status.Awaited; got == nil || !strings.Contains(got.For, what) || got.Until.Sub(w.clock.Now()) != left {
		w.t.Fatalf("the rollout waits for %+v at %s, want %q with %s left", got, w.clock.Now(), what, left)
	}
	w.expectMessage(api.TypeRolledOut, what)
}

func TestTrialReportsWhatItWaitsForAndUntilWhen(t *testing.T) {
	w, c := onTrial(t)
	w.expectWait("XR x000 to stay healthy for the settling time", time.Minute)
	w.setHealth(c, Pending)
	w.expectWait("XR x000 to stay healthy for the settling time", time.Minute)
	w.advance(time.Minute)
	w.expectWait("App apps/x000-0, a consumer of XR x000, to become healthy: no endpoint", 30*time.Minute)
	w.setHealth(c, Healthy)
	if w.expect(api.ReasonSoaking, 0); w.policy.Status.Awaited != nil {
		t.Errorf("a soak waits for %+v", w.policy.Status.Awaited)
	}
}

func TestSettlingStartsAgainWithTheOperator(t *testing.T) {
	w, _ := onTrial(t)
	w.restart()
	w.advance(time.Hour)
	w.decide()
	w.expectWait("settling time", 2*time.Minute)
}

func TestLapseBetweenTwoDecisionsRestartsTheSettlingTime(t *testing.T) {
	w, _ := onTrial(t)
	w.xrs[0].health = Pending
	w.reconcile(w.xrs[0])
	w.xrs[0].health = Healthy
	w.reconcile(w.xrs[0])
	w.expectWait("settling time", 2*time.Minute)
}

func TestTrialWaitsForQueuedReconcilesButNotForever(t *testing.T) {
	w, c := onTrial(t)
	c.Busy = true
	w.run(time.Minute + maxBusyDelay - time.Second)
	w.expect(api.ReasonMoving, 0)
	w.advance(time.Second)
	w.expect(api.ReasonSoaking, 0)
}

func TestRestartDoesNotEndTheWaitForAConsumer(t *testing.T) {
	w, c := onTrial(t)
	w.setHealth(c, Pending)
	w.settle()
	w.advance(10 * time.Minute)
	w.restart()
	w.settle()
	w.expectWait("a consumer of XR x000", 30*time.Minute)
	w.advance(30 * time.Minute)
	w.expect(api.ReasonTooManyFailures, 0)
}

func TestTrialIgnoresConsumersThatLoseTheirHealthBeforeTheMoveOrAfterTheSettling(t *testing.T) {
	w := oneCanary(t)
	w.slow = true
	before, during, after, paused := w.addConsumer(0), w.addConsumer(0), w.addConsumer(0), w.addConsumer(0)
	w.setHealth(before, Failing)
	w.advance(time.Second)
	w.publish("db-v2")
	w.run(time.Minute)
	w.setHealth(during, Pending)
	w.setHealth(paused, Pending)
	paused.Paused = true
	w.run(time.Minute)
	w.advance(time.Second)
	w.setHealth(after, Failing)
	w.expect(api.ReasonMoving, 0)
	w.setHealth(during, Healthy)
	w.expect(api.ReasonSoaking, 0)
}

func TestFixHasToRepairAllConsumers(t *testing.T) {
	w, first := onTrial(t)
	second := w.addConsumer(0)
	w.setHealth(first, Failing)
	w.setHealth(second, Failing)
	w.settle()
	w.expect(api.ReasonTooManyFailures, 0)
	w.publish("db-v3")
	w.run(time.Second)
	w.setHealth(first, Healthy)
	w.settle()
	w.expect(api.ReasonTooManyFailures, 0)
	w.publish("db-v4")
	w.run(time.Second)
	w.setHealth(second, Healthy)
	w.settle()
	w.expect(api.ReasonSoaking, 0)
}

func TestFixHasToDesireAgainWhatTheTrialHasLost(t *testing.T) {
	for _, state := range []xr.DeletionState{xr.DeletionAwaitsPrune, xr.DeletionDone} {
		t.Run(string(state), func(t *testing.T) {
			w, c := onTrial(t)
			c.Deletions = w.omission(state)
			w.run(time.Minute)
			w.expect(api.ReasonWouldDelete, 0)
			w.publish("db-v3")
			w.settle()
			w.expect(api.ReasonWouldDelete, 0)
			w.publish("db-v4")
			w.run(time.Minute)
			w.expect(api.ReasonWaitingForHealth, 0)
			if c.Deletions[0].Recreated = true; state != xr.DeletionDone {
				c.Deletions = nil
			}
			w.run(time.Minute)
			w.expect(api.ReasonSoaking, 0)
		})
	}
}

func TestConsumerThatWasUnhealthyBeforehandDoesNotEndTheFirstTrials(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3, api.RolloutPolicySpec{})
	w.slow = true
	w.setHealth(w.addConsumer(0), Failing)
	next := w.addConsumer(1)
	w.advance(time.Second)
	w.publish("db-v2")
	w.settle()
	w.setHealth(next, Failing)
	w.settle()
	w.expect(api.ReasonTooManyFailures, 0, 1)
}

func TestToleratedFailureNeitherHaltsForADeletionNorDelaysANewLabel(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3, api.RolloutPolicySpec{MaxFailed: 1})
	w.xrs[0].outcomes = map[string]Health{"db-v2": Failing}
	w.publish("db-v2")
	w.settle()
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	w.xrs[0].setDeletions(w.omission(xr.DeletionDone))
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	w.publish("db-v2.label")
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
}

func TestOnlyTheFirstTrialOfAStepIncludesConsumers(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 5, api.RolloutPolicySpec{Steps: steps{{Count: 3}}})
	w.slow = true
	consumers := []*simulatedConsumer{nil, w.addConsumer(1), w.addConsumer(2), w.addConsumer(3)}
	w.publish("db-v2")
	w.settle()
	w.run(time.Second)
	t.Log("The first XR had no consumers, so the second trial includes them.")
	w.setHealth(consumers[1], Pending)
	w.settle()
	w.expect(api.ReasonMoving, 0, 1)
	w.setHealth(consumers[1], Healthy)
	w.run(time.Second)
	w.setHealth(consumers[2], Failing)
	consumers[2].Deletions = w.omission(xr.DeletionDone)
	w.settle()
	w.expect(api.ReasonMoving, 0, 1, 2, 3)
	w.setHealth(consumers[3], Failing)
	w.settle()
	w.expect(api.ReasonTooManyFailures, 0, 1, 2, 3)
}

func TestFirstTrialKeepsItsConsumersOnlyWhileItWaitsForOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3, api.RolloutPolicySpec{MaxInFlight: 3})
	w.slow = true
	w.addConsumer(0)
	early, late := w.addConsumer(1), w.addConsumer(2)
	w.xrs[2].outcomes = map[string]Health{"db-v2": Pending}
	w.publish("db-v2")
	w.run(time.Minute)
	w.setHealth(early, Pending)
	w.run(time.Minute)
	w.setHealth(late, Failing)
	w.xrs[2].outcomes = nil
	w.settle()
	if w.expectWait("a consumer of XR x001", 28*time.Minute); len(w.policy.Status.Moves) != 1 {
		t.Errorf("got the moves %+v, want only that of x001", w.policy.Status.Moves)
	}
}

func TestRollbackActsOnlyOnTheFailureOfAnXROnTrial(t *testing.T) {
	for name, tc := range map[string]struct {
		harm    func(*world, *simulatedConsumer)
		reason  string
		updated []int
	}{
		"XR on trial": {func(w *world, _ *simulatedConsumer) { w.xrs[0].outcomes = map[string]Health{"db-v2": Failing} }, api.ReasonRolledBack, nil},
		"consumer":    {func(w *world, c *simulatedConsumer) { w.setHealth(c, Failing) }, api.ReasonTooManyFailures, []int{0}},
		"consumer that is paused afterwards": {func(w *world, c *simulatedConsumer) {
			w.setHealth(c, Failing)
			w.run(time.Second)
			c.Health, c.Paused = Pending, true
		}, api.ReasonTooManyFailures, []int{0}},
		"deletion that does not happen": {func(w *world, c *simulatedConsumer) {
			c.Deletions = w.omission(xr.DeletionPending)
			w.run(time.Minute)
		}, api.ReasonTooManyFailures, []int{0}},
		"XR that has passed": {func(w *world, _ *simulatedConsumer) {
			w.settle()
			w.xrs[0].outcome = Failing
		}, api.ReasonTooManyFailures, []int{0}},
		"XR that has passed, and stays Unknown": {func(w *world, _ *simulatedConsumer) {
			w.settle()
			w.xrs[0].outcome = Pending
		}, api.ReasonTooManyFailures, []int{0}},
	} {
		t.Run(name, func(t *testing.T) {
			w, c := onTrial(t)
			w.policy.Spec.OnFailure = api.OnFailureRollback
			tc.harm(w, c)
			w.run(time.Hour)
			w.expect(tc.reason, tc.updated...)
		})
	}
}

func TestUnapprovedDeletionInATrialHaltsOnceItIsHeldOrDone(t *testing.T) {
	for _, state := range []xr.DeletionState{xr.DeletionHeld, xr.DeletionAwaitsPrune, xr.DeletionDone} {
		for _, in := range []string{"x000", "apps/x000-0"} {
			t.Run(string(state)+" in "+in, func(t *testing.T) {
				w, c := onTrial(t)
				deletions := w.omission(xr.DeletionPending)
				set := func(state xr.DeletionState) {
					if deletions[0].State = state; in == "x000" {
						w.xrs[0].setDeletions(deletions)
					} else {
						c.Deletions = deletions
					}
				}
				set(xr.DeletionPending)
				w.expectWait(`the deletion of resource "disk" in XR `+in, 10*time.Second)
				w.run(20 * time.Minute)
				w.expect(api.ReasonWaitingForHealth, 0)
				set(state)
				w.restart()
				w.run(time.Hour)
				w.expect(api.ReasonWouldDelete, 0)
				w.expectMessage(api.TypeRolledOut, "XRs such as "+in+` stopped desiring 1 object of resource "disk" (destroying data)`)

				w.approval().Deletions = []string{"disk"}
				if w.settle(); state == xr.DeletionHeld {
					w.expect(api.ReasonWaitingForHealth, 0)
					set(xr.DeletionDone)
				}
				w.expect(api.ReasonSoaking, 0)
			})
		}
	}
}

func TestPendingDeletionStopsAllFurtherMoves(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 4, api.RolloutPolicySpec{MaxInFlight: 2})
	w.slow = true
	w.publish("db-v2")
	w.run(time.Minute)
	w.xrs[0].setDeletions(w.omission(xr.DeletionPending))
	w.run(20 * time.Minute)
	w.expect(api.ReasonWaitingForHealth, 0, 1)
	w.xrs[0].setDeletions(nil)
	w.expect(api.ReasonMoving, 0, 1, 2, 3)
}

func TestBriefOmissionOfAProtectedResourceDoesNotHalt(t *testing.T) {
	w, parent := onTrial(t)
	parent.Deletions = w.omission(xr.DeletionAwaitsPrune)
	w.xrs[0].setDeletions(parent.Deletions)
	w.run(9 * time.Second)
	w.expect(api.ReasonWaitingForHealth, 0)
	w.xrs[0].setDeletions(nil)
	t.Log("The parent's copy of the list lags.")
	parent.Busy = true
	w.run(5 * time.Second)
	parent.Deletions, parent.Busy = nil, false
	w.settle()
	w.expect(api.ReasonSoaking, 0)
}

func TestDeletionsOutsideATrialDoNotHalt(t *testing.T) {
	w := oneCanary(t)
	c := w.addConsumer(0)
	w.xrs[0].setDeletions(w.omission(xr.DeletionHeld))
	w.advance(time.Second)
	w.publish("db-v2")
	w.expect(api.ReasonSoaking, 0)
	w.xrs[0].setDeletions(w.omission(xr.DeletionAwaitsPrune))
	c.Deletions = w.omission(xr.DeletionDone)
	w.run(10 * time.Minute)
	w.expect(api.ReasonRolloutComplete, 0, 1, 2)
	w.expectMessage(api.TypeRolledOut, `await 'kubectl crosswatch prune': 1 object of resource "disk"`)
}

func TestHaltForADeletionStaysUntilItIsResumedOrExcluded(t *testing.T) {
	for name, release := range map[string]func(*world){
		"resumed":  (*world).retry,
		"excluded": func(w *world) { w.policy.Spec.ExcludedNamespaces = []string{"apps"} },
	} {
		t.Run(name, func(t *testing.T) {
			w, c := onTrial(t)
			c.Deletions = w.omission(xr.DeletionDone)
			w.expect(api.ReasonWouldDelete, 0)
			c.Deleting = true
			w.run(time.Second)
			w.expect(api.ReasonWouldDelete, 0)
			c.Deleting = false
			release(w)
			w.settle()
			w.expect(api.ReasonSoaking, 0)
		})
	}
}

func TestOnDeletionProceedWaitsForADeletionButDoesNotHalt(t *testing.T) {
	w, _ := onTrial(t)
	w.policy.Spec.OnDeletion = api.OnDeletionProceed
	deletions := w.omission(xr.DeletionPending)
	w.xrs[0].setDeletions(deletions)
	w.run(20 * time.Minute)
	w.expect(api.ReasonWaitingForHealth, 0)
	deletions[0].State = xr.DeletionDone
	w.xrs[0].setDeletions(deletions)
	w.expect(api.ReasonSoaking, 0)
}
