// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"
)

// newQueuedController returns a controller that has a queue but no workers.
func newQueuedController(t *testing.T, clk clock.WithTicker) *Controller {
	t.Helper()
	c := newController(New(Config{Clock: clk}), CompositeID(t.Name()), ControllerOptions{})
	c.metrics = c.engine.metrics.forController(c.id.String())
	c.queue = newQueue("", nil, 32, c.tenantOf, c.burstDelay)
	close(c.queueReady)
	t.Cleanup(c.queue.ShutDown)
	return c
}

func xrNames(prefix string, n int) []types.NamespacedName {
	names := make([]types.NamespacedName, n)
	for i := range names {
		names[i].Name = prefix + strconv.Itoa(i)
	}
	return names
}

func TestQueueDoesNotStarveLowPriority(t *testing.T) {
	for _, fanOut := range []int{1, maxHighPriorityFanOut, 10 * maxHighPriorityFanOut} {
		t.Run(fmt.Sprintf("FanOut%d", fanOut), func(t *testing.T) {
			c := newQueuedController(t, nil)
			hot, cold := xrNames("hot", fanOut), xrNames("cold", 3)
			c.enqueueFor(&Cause{}, hot)
			c.add(PriorityLow, cold...)
			pending := sets.New(cold...)
			// Events arrive faster than the single worker handles them.
			for range len(cold) * (maxHighPriorityStreak + fanOut + 1) {
				request, _, _ := c.queue.GetWithPriority()
				pending.Delete(request.NamespacedName)
				c.enqueueFor(&Cause{}, hot)
				c.queue.Done(request)
			}
			if pending.Len() > 0 {
				t.Errorf("never dequeued: %v", pending.UnsortedList())
			}
		})
	}
}

func TestEventPriority(t *testing.T) {
	first := xrNames("xr", 1)[0]
	for name, tc := range map[string]struct {
		cause  Cause
		fanOut int
		want   int
	}{
		"SmallFanOut": {fanOut: maxHighPriorityFanOut, want: priorityHigh},
		"LargeFanOut": {fanOut: maxHighPriorityFanOut + 1, want: PriorityLow},
		"OwnWrite":    {cause: Cause{owner: first, forOwner: Ordinary}, fanOut: 1, want: PriorityLow},
		"Drift":       {cause: Cause{owner: first, forOwner: Urgent}, fanOut: 1, want: priorityHigh},
		"UserEdit":    {cause: Cause{owner: first, forOwner: Ordinary, editVersion: "2"}, fanOut: 1, want: priorityHigh},
	} {
		t.Run(name, func(t *testing.T) {
			clk := clocktesting.NewFakeClock(time.Now())
			c := newQueuedController(t, clk)
			c.states[first] = &objectState{}
			c.enqueueFor(&tc.cause, xrNames("xr", tc.fanOut))
			if _, got, _ := c.queue.GetWithPriority(); got != tc.want {
				t.Errorf("got priority %d, want %d", got, tc.want)
			}
		})
	}
}

func TestOnlyAnotherClientsEditPromotesBulkWork(t *testing.T) {
	for version, want := range map[string]int{"written": PriorityLow, "edited": priorityHigh} {
		for _, duringReconcile := range []bool{true, false} {
			c := newQueuedController(t, nil)
			xr := xrNames("xr", 1)[0]
			c.states[xr] = &objectState{}
			c.add(PriorityLow, xr)
			request, _ := c.queue.Get()
			event := &Cause{owner: xr, forOwner: Ordinary, editVersion: version}

			c.recordPriority(request)
			if duringReconcile {
				c.trigger(event, xr)
			}
			c.states[xr].pending.written = []string{"written"}
			wantBulk := !duringReconcile || want == PriorityLow
			if got := (&Reconcile{controller: c, key: xr}).IsBulk(); got != wantBulk {
				t.Errorf("%s, during the reconcile %t: IsBulk returned %t", version, duringReconcile, got)
			}
			c.promoteUserEdit(xr)
			c.queue.Done(request)
			if !duringReconcile {
				c.trigger(event, xr)
			}

			if _, got, _ := c.queue.GetWithPriority(); got != want {
				t.Errorf("%s, during the reconcile %t: got priority %d, want %d", version, duringReconcile, got, want)
			}
		}
	}
}

func TestBulkWorkLeavesAWorkerForAnEdit(t *testing.T) {
	for _, namespace := range []string{"", "team"} {
		synctest.Test(t, func(t *testing.T) {
			c := newQueuedController(t, nil)
			for range 32 {
				go c.queue.Get() // a worker that never finishes
			}
			c.add(PriorityLow, inNamespace(namespace, 100)...)
			synctest.Wait()
			before := c.queue.Len()
			c.add(priorityHigh, inNamespace(namespace, 100)[99])
			synctest.Wait()
			if c.queue.Len() == before {
				t.Errorf("the edit in namespace %q waits for a worker", namespace)
			}
		})
	}
}

func TestQueueDropsOnlyRedundantRequests(t *testing.T) {
	c, xrs := newQueuedController(t, nil), xrNames("xr", 2)
	c.add(PriorityLow, xrs...)
	c.add(PriorityLow, xrs...)
	c.add(priorityHigh, xrs[1])
	request, _ := c.queue.Get()
	if request.NamespacedName != xrs[1] {
		t.Errorf("got %s first, want the promoted %s", request, xrs[1])
	}
	c.add(PriorityLow, xrs[1])
	c.queue.Done(request)
	if got := c.queue.Len(); got != 2 {
		t.Errorf("got %d requests, want 2, including the one added during its reconcile", got)
	}
}

func inNamespace(namespace string, n int) []types.NamespacedName {
	names := xrNames("xr", n)
	for i := range names {
		names[i].Namespace = namespace
	}
	return names
}

func TestQueueServesNamespacesInTurn(t *testing.T) {
	c := newQueuedController(t, nil)
	c.add(PriorityLow, inNamespace("a", 100)...)
	c.add(PriorityLow, inNamespace("b", 2)...)
	for i, want := range []string{"a", "b", "a", "b", "a", "a"} {
		request, _ := c.queue.Get()
		c.queue.Done(request)
		if request.Namespace != want {
			t.Errorf("request %d is %s, want namespace %s", i, request, want)
		}
	}
}

func TestQueueKeepsWorkersForOtherNamespaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newQueuedController(t, nil)
		for range 32 {
			go c.queue.Get() // a worker that never finishes
		}
		for i, want := range []int{TenantShare(32), 6, 2} {
			before := c.queue.Len()
			c.add(priorityHigh, inNamespace(strconv.Itoa(i), 100)...)
			<-time.After(time.Minute)
			if got := before + 100 - c.queue.Len(); got != want {
				t.Errorf("namespace %d got %d workers, want %d", i, got, want)
			}
		}
	})
}

func TestQueueMergesDelayedRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, xr, start := newQueuedController(t, nil), xrNames("xr", 1)[0], time.Now()
		c.addAfter(time.Minute, priorityHigh, xr)
		c.addAfter(time.Second, PriorityLow, xr)
		c.addAfter(2*time.Second, PriorityLow, xr)
		request, priority, _ := c.queue.GetWithPriority()
		if priority != priorityHigh || time.Since(start) != time.Second {
			t.Errorf("got priority %d after %s, want the highest priority and the shortest delay", priority, time.Since(start))
		}
		c.queue.Done(request)
		<-time.After(2 * time.Minute)
		if c.queue.Len() != 0 {
			t.Error("a superseded delay enqueued the request again")
		}
	})
}
