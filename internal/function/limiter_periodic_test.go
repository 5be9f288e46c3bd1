// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crosswatch-io/crosswatch/internal/priority"
)

const renewalCost = 500 * time.Millisecond

func periodicOrigin(tenant string) Origin {
	return Origin{Tenant: tenant, Since: time.Now(), Priority: func() priority.Level { return priority.Periodic }}
}

// withBacklog runs the test while 400 periodic calls of 50 tenants wait for a function with two slots.
func withBacklog(t *testing.T, test func(*testing.T, *loadedFunction)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newLoadedFunction(t, 2)
		var renewals sync.WaitGroup
		for i := range 400 {
			renewals.Go(func() { f.call(periodicOrigin(strconv.Itoa(i%50)), renewalCost+time.Duration(i)) })
		}
		<-time.After(10 * renewalCost)
		test(t, f)
		renewals.Wait()
	})
}

func TestCallsThatOvertakeAnOldBacklogOfRenewals(t *testing.T) {
	withBacklog(t, func(t *testing.T, f *loadedFunction) {
		<-time.After(DefaultCallTimeout / 2)
		nextStep := periodicOrigin("other")
		nextStep.Since = time.Now().Add(-time.Hour)
		for _, tc := range []struct {
			name   string
			origin Origin
		}{
			{"a raised call", raisedAfter(time.Millisecond, periodicOrigin("0"), priority.Bulk)},
			{"a bulk call", bulkOrigin("0")},
			{"the next step of an earlier renewal", nextStep},
		} {
			if waited := f.call(tc.origin, renewalCost); waited > 8 {
				t.Errorf("%s waited for %d calls", tc.name, waited)
			}
		}
	})
}

func TestRenewalsGetATenthOfTheCallsDuringAFanOut(t *testing.T) {
	withBacklog(t, func(t *testing.T, f *loadedFunction) {
		before := f.served.Load()
		f.fanOut(bulkOrigin("0"), fixedCost(renewalCost))
		if renewals := f.served.Load() - before - fanOutCalls; renewals < fanOutCalls/10 || renewals > fanOutCalls/7 {
			t.Errorf("%d periodic calls ended during %d bulk calls", renewals, fanOutCalls)
		}
	})
}

func TestPauseOfAFunctionDoesNotReleaseTheBacklog(t *testing.T) {
	withBacklog(t, func(t *testing.T, f *loadedFunction) {
		var pause sync.WaitGroup
		for range cap(f.slots) {
			pause.Go(func() { f.call(Origin{}, 8*renewalCost) })
		}
		pause.Wait()
		if waited := f.call(Origin{}, renewalCost); waited > 2*testLimit {
			t.Errorf("a user's call waited for %d calls", waited)
		}
	})
}

func TestPeriodicCallIsPostponedBeforeItsReconcileTimesOut(t *testing.T) {
	withBacklog(t, func(t *testing.T, f *loadedFunction) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*DefaultCallTimeout+time.Minute)
		defer cancel()
		_, rejected := f.limiter.acquire(WithOrigin(ctx, periodicOrigin("0")))
		if rejected == nil || !rejected.postponed || ctx.Err() != nil {
			t.Errorf("got the rejection %+v, and the reconcile's error %v", rejected, ctx.Err())
		}
	})
}

func TestRenewalsDoNotFillASlowFunctionForChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 30 * time.Second
		d := &limiterDriver{limiter: newLimiter(testLimit, DefaultCallTimeout)}
		d.slowLimit = 24
		d.call(t, took, nil)
		d.calls.Wait()
		for range 30 {
			d.callFrom(t, periodicOrigin(""), took, nil)
		}
		<-time.After(minOverdueAfter)
		d.expect(t, "beyond its share of the workers", 1+24, 6)
		d.callFrom(t, bulkOrigin(""), took, nil)
		d.expect(t, "with a change", 1+24+1, 6)
		d.calls.Wait()
	})
}

func TestPeriodicCallsUseAsMuchIdleCapacityAsBulkCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, slots := range []int{2, 8, 1000} {
			bulk := newLoadedFunction(t, slots).fanOut(bulkOrigin(""), fixedCost(renewalCost))
			periodic := newLoadedFunction(t, slots).fanOut(periodicOrigin(""), fixedCost(renewalCost))
			if periodic > bulk+bulk/10 {
				t.Errorf("with %d slots, periodic calls took %s, and bulk calls %s", slots, periodic, bulk)
			}
		}
	})
}

func TestHangingCallsOfOtherXRsFailNoRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
		d.call(t, testDeadline, timeoutError())
		d.calls.Wait()
		d.callN(t, 2*testLimit, testDeadline, timeoutError())
		<-time.After(2 * minOverdueAfter)
		healthy := periodicOrigin("")
		healthy.XR = "healthy"
		if _, rejected := d.acquire(WithOrigin(t.Context(), healthy)); rejected == nil || !rejected.postponed {
			t.Errorf("got the rejection %+v", rejected)
		}
		d.calls.Wait()
	})
}
