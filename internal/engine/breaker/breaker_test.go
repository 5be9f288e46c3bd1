// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package breaker

import (
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

var (
	start     = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	contested = object("fought")
	another   = object("another")
)

func object(name string) Object {
	return Object{Kind: schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}, Name: types.NamespacedName{Namespace: "team", Name: name}}
}

// xr is a breaker with a fake clock.
type xr struct {
	*Breaker

	now          time.Time
	dependencies int
}

func newXR(dependencies int) *xr {
	return &xr{Breaker: New(DefaultSettings()), now: start, dependencies: dependencies}
}

func (x *xr) after(d time.Duration) *xr {
	x.now = x.now.Add(d)
	return x
}

// reconcile simulates an instantaneous charged reconcile.
func (x *xr) reconcile(cause Object, rewrote bool) (opened bool) {
	x.Start(x.now)
	return x.Charge(x.now, Charge{Cause: cause, Rewrote: rewrote, Dependencies: x.dependencies})
}

// reconcileUntilOpen returns the number of reconciles after which the breaker opened, or zero.
func (x *xr) reconcileUntilOpen(times int, every time.Duration, cause Object, rewrote bool) int {
	for i := range times {
		if x.reconcile(cause, rewrote) {
			return i + 1
		}
		x.after(every)
	}
	return 0
}

func (x *xr) isOpen() bool {
	_, open := x.Open()
	return open
}

func TestNormalUseIsNotThrottled(t *testing.T) {
	cases := map[string]struct {
		dependencies int
		reconciles   int
		every        time.Duration
	}{
		"an XR is composed and each of its 100 objects gets ready at once": {dependencies: 100, reconciles: 101},
		"100 objects report 10 steps of progress each, all at once":        {dependencies: 100, reconciles: 1000},
		"status updates during a rollout of 80 pods are not throttled":     {dependencies: 1, reconciles: 80},
		"a scheduler writes every second for three hours":                  {dependencies: 1, reconciles: 3 * 3600, every: time.Second},
		"a scheduler decides twice a second for a minute and a half":       {dependencies: 1, reconciles: 180, every: time.Second / 2},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if after := newXR(tc.dependencies).reconcileUntilOpen(tc.reconciles, tc.every, contested, false); after != 0 {
				t.Errorf("the breaker opened after %d of %d reconciles", after, tc.reconciles)
			}
		})
	}
}

func TestZeroSettingsNeverOpen(t *testing.T) {
	x := newXR(1)
	x.Breaker = New(Settings{})
	if after := x.reconcileUntilOpen(10_000, 0, contested, true); after != 0 {
		t.Errorf("the breaker opened after %d reconciles", after)
	}
}

func TestLoopOpensBreaker(t *testing.T) {
	for name, tc := range map[string]struct {
		dependencies int
		want         int // reconciles
	}{
		"with one dependency":    {dependencies: 1, want: 111},
		"with many dependencies": {dependencies: 50, want: 601},
	} {
		t.Run(name, func(t *testing.T) {
			x := newXR(tc.dependencies)
			if after := x.reconcileUntilOpen(10_000, 0, contested, true); after != tc.want {
				t.Errorf("the breaker opened after %d reconciles, want %d", after, tc.want)
			}
			if got := x.Wait(x.now); got != time.Second {
				t.Errorf("the first delay is %s, want 1s", got)
			}
		})
	}
}

func TestRepeatedRevertsOpenBreaker(t *testing.T) {
	for name, tc := range map[string]struct {
		dependencies, objects, reverts int
		every                          time.Duration
		opens                          bool
	}{
		"60 in four seconds":                  {dependencies: 1, objects: 1, reverts: 60, every: 66 * time.Millisecond, opens: true},
		"in a large XR":                       {dependencies: 500, objects: 1, reverts: 60, every: 66 * time.Millisecond, opens: true},
		"of ten objects in turn":              {dependencies: 10, objects: 10, reverts: 60, every: 66 * time.Millisecond, opens: true},
		"every two seconds":                   {dependencies: 1, objects: 1, reverts: 60, every: 2 * time.Second, opens: true},
		"ten edits by hand":                   {dependencies: 1, objects: 1, reverts: 10},
		"each of 200 objects is changed once": {dependencies: 200, objects: 200, reverts: 200},
		"every ten seconds for a day":         {dependencies: 1, objects: 1, reverts: 8640, every: 10 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			x := newXR(tc.dependencies)
			for i := range tc.reverts {
				cause := object(strconv.Itoa(i % tc.objects))
				x.after(tc.every).Start(x.now)
				x.Charge(x.now, Charge{Cause: cause, Rewrote: true, Reverted: true, Dependencies: tc.dependencies})
			}
			if loop, open := x.Open(); open != tc.opens || loop.Rewritten != tc.opens {
				t.Errorf("got open=%t with loop %v, want open=%t", open, loop, tc.opens)
			}
		})
	}
}

// looping is an XR whose breaker has just opened.
func looping(rewrote bool) *xr {
	x := newXR(1)
	x.reconcileUntilOpen(10_000, 0, contested, rewrote)
	return x
}

func TestDelays(t *testing.T) {
	s := func(seconds ...int) (out []time.Duration) {
		for _, n := range seconds {
			out = append(out, time.Duration(n)*time.Second)
		}
		return out
	}
	for name, tc := range map[string]struct {
		rewrote bool
		want    []time.Duration
	}{
		"GrowWhenTriggerIsRewritten": {rewrote: true, want: s(1, 2, 4, 8, 16, 30, 30, 30)},
		"ConstantOtherwise":          {rewrote: false, want: s(1, 1, 1, 1, 1, 1, 1, 1)},
	} {
		t.Run(name, func(t *testing.T) {
			x := looping(tc.rewrote)
			var got []time.Duration
			for range tc.want {
				got = append(got, x.Wait(x.now))
				x.after(x.Wait(x.now)).reconcile(contested, tc.rewrote)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("delays (-want +got):\n%s", diff)
			}
		})
	}
}

func TestLoopKeepsBreakerOpen(t *testing.T) {
	x := looping(true)
	for range 24 * 120 {
		x.after(x.Wait(x.now)*19/10).reconcile(contested, true) // the other writer is slow
		if !x.isOpen() {
			t.Fatalf("the breaker closed after %s", x.now.Sub(start))
		}
	}
}

func TestBreakerClosesAfterRecovery(t *testing.T) {
	x := looping(true)
	closes := x.ClosesAt()
	if got := closes.Sub(x.now); got != time.Minute {
		t.Errorf("the breaker closes after %s, want 1m", got)
	}
	if x.Start(closes.Add(-time.Nanosecond)) {
		t.Error("the breaker closed too early")
	}
	if !x.Start(closes) {
		t.Error("the breaker did not close")
	}
	if x.Start(closes) {
		t.Error("the breaker closed twice")
	}
	if wait := x.Wait(closes); wait != 0 {
		t.Errorf("Wait() = %s after closing, want 0", wait)
	}
}

func TestBreakerClosesAtLowWriteRate(t *testing.T) {
	x := looping(false)
	for range 100 {
		x.after(3*time.Second).reconcile(contested, false)
		if !x.isOpen() {
			return
		}
	}
	t.Error("a write every three seconds kept it open for five minutes")
}

func TestBreakerClosesAfterLoopEnds(t *testing.T) {
	x := looping(true)
	for range 10 {
		x.after(x.Wait(x.now)).reconcile(contested, true)
	}
	for range 10 {
		x.after(30*time.Second).reconcile(another, false)
	}
	if x.isOpen() {
		t.Error("the breaker is open after five minutes in which the XR wrote once in 30 s")
	}
}

// Reconciles that write nothing are throttled too, but do not keep the breaker open.
func TestNoOpReconcilesAreNotCharged(t *testing.T) {
	x := looping(true)
	for range 100 {
		if x.after(x.Wait(x.now)).Start(x.now) {
			if took := x.now.Sub(start); took > 70*time.Second {
				t.Errorf("the breaker closed after %s", took)
			}
			return
		}
		if got := x.Wait(x.now); got != time.Second {
			t.Fatalf("delay %s, want 1s", got)
		}
	}
	t.Error("the breaker did not close")
}

func TestShortWait(t *testing.T) {
	x := looping(true)
	for range 10 {
		x.after(x.Wait(x.now)).reconcile(contested, true)
	}
	for i := range DefaultSettings().Bypasses + 1 {
		if got := x.ShortWait(x.now); got != 0 {
			t.Fatalf("after %d bypasses it waits for %s, want none", i, got)
		}
		x.Start(x.now)
	}
	if got := x.ShortWait(x.now); got != time.Second {
		t.Errorf("after the last bypass it waits for %s, want 1s", got)
	}
	if got := x.ShortWait(x.now.Add(time.Second)); got != 0 {
		t.Errorf("a second after a reconcile it waits for %s, want none", got)
	}
}

func TestLoopReportsMajorityTrigger(t *testing.T) {
	x := newXR(1)
	x.reconcileUntilOpen(100, time.Second, another, false) // within the refill rate
	for i := range 10_000 {
		cause, rewrote := contested, true
		if i%3 == 0 {
			cause, rewrote = another, false
		}
		if x.reconcile(cause, rewrote) {
			break
		}
	}
	want := Loop{Object: contested, Rewritten: true}
	if got, _ := x.Open(); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	x.reconcileUntilOpen(100, time.Second, another, false)
	if got, _ := x.Open(); got != want {
		t.Errorf("while open, got %v, want %v still", got, want)
	}
}
