// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/test/framework/fakefunction"
)

const (
	testLimit    = 8
	testDeadline = 20 * time.Second
)

func timeoutError() *callError {
	return &callError{code: codes.DeadlineExceeded, cause: "no response within 20s", timedOut: true}
}

// gateDriver simulates calls through a gate in a synctest bubble.
type gateDriver struct {
	*gate

	calls     sync.WaitGroup
	admitted  atomic.Int64
	rejected  atomic.Int64
	throttled atomic.Int64 // subset of rejected
	causes    sync.Map     // messages of rejected calls
}

// call starts a call with the given latency and result.
func (d *gateDriver) call(t *testing.T, took time.Duration, result *callError) {
	d.callFrom(t, Origin{}, took, result)
}

func (d *gateDriver) callFrom(t *testing.T, origin Origin, took time.Duration, result *callError) {
	d.calls.Go(func() {
		permit, callErr := d.acquire(WithOrigin(t.Context(), origin))
		if callErr != nil {
			d.rejected.Add(1)
			if callErr.throttled {
				d.throttled.Add(1)
			}
			d.causes.Store(callErr.cause, true)
			return
		}
		d.admitted.Add(1)
		<-time.After(took)
		d.release(permit, result)
	})
}

func (d *gateDriver) callN(t *testing.T, n int, took time.Duration, result *callError) {
	for range n {
		d.call(t, took, result)
	}
}

func (d *gateDriver) expect(t *testing.T, when string, admitted, rejected int64) {
	t.Helper()
	synctest.Wait()
	if d.admitted.Load() != admitted || d.rejected.Load() != rejected {
		t.Errorf("%s: %d calls admitted and %d rejected, want %d and %d", when, d.admitted.Load(), d.rejected.Load(), admitted, rejected)
	}
}

func TestGateBurstGrowsWithResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, 32, 10*time.Millisecond, nil)
		p.expect(t, "before the first response", testLimit, 0)
		p.calls.Wait()
		p.expect(t, "after all calls", 32, 0)
		p.callN(t, 32, 10*time.Millisecond, nil)
		p.expect(t, "after many responses", 32+3*testLimit, 0)
		p.calls.Wait()
		p.expect(t, "after all calls", 64, 0)
	})
}

func TestGateLimitsHungFunction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const deadline = 20 * time.Second
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, 40, deadline, timeoutError())
		p.expect(t, "at first", testLimit, 0)
		<-time.After(minOverdueAfter)
		p.expect(t, "overdue, with one probe", testLimit+1, 40-testLimit-1)
		p.callN(t, 10, deadline, timeoutError())
		p.expect(t, "during the probe", testLimit+1, 10-testLimit/2+40-testLimit-1)
		if p.throttled.Load() != p.rejected.Load() {
			t.Error("rejections before the first timeout must be throttled")
		}
		<-time.After(minOverdueAfter)
		p.expect(t, "when they waited long enough", testLimit+1, 10+40-testLimit-1)

		p.calls.Wait()
		p.causes.Clear()
		p.callN(t, 40, deadline, timeoutError())
		p.calls.Wait()
		p.causes.Range(func(cause, _ any) bool {
			if cause != timeoutError().cause {
				t.Errorf("got rejection %q, want the timeout message", cause)
			}
			return true
		})

		p.admitted.Store(0)
		p.rejected.Store(0)
		p.callN(t, 40, time.Millisecond, nil)
		p.calls.Wait()
		p.expect(t, "after recovery", 40, 0)
	})
}

func TestGateAdmitsSlowFunction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 10 * time.Second
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, 1, took, nil)
		p.calls.Wait()
		for iteration := range int64(3) {
			p.callN(t, 32, took, nil)
			p.expect(t, "at once", 1+32*(iteration+1), 0)
			p.calls.Wait()
		}
	})
}

// XRs whose calls hang must not block other XRs that use the function.
func TestGateAdmitsOneProbeAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, testLimit, 20*time.Second, timeoutError())
		<-time.After(minOverdueAfter)
		for i := range int64(5) {
			p.call(t, time.Millisecond, nil)
			<-time.After(time.Millisecond)
			p.expect(t, "one at a time", testLimit+i+1, 0)
		}
		p.calls.Wait()
	})
}

func TestGateBoundsWaitTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &gateDriver{gate: newGate(1, testDeadline)}
		p.call(t, time.Minute, nil)
		synctest.Wait()
		startTime := time.Now()
		if permit, callErr := p.acquire(t.Context()); permit == nil || callErr != nil || time.Since(startTime) != minOverdueAfter {
			t.Errorf("call waited %s with error %v, want a probe after %s", time.Since(startTime), callErr, minOverdueAfter)
		}
		p.calls.Wait()
	})
}

// Before the first response, a slow function looks hung. Rejections must be marked as throttled.
func TestGateThrottlesBeforeFirstResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 4 * time.Second
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		for range 3 {
			p.callN(t, 32, took, nil)
			p.calls.Wait()
			if p.throttled.Load() != p.rejected.Load() {
				t.Errorf("%d rejections were not marked as throttled", p.rejected.Load()-p.throttled.Load())
			}
		}
		p.rejected.Store(0)
		p.callN(t, 32, took, nil)
		p.calls.Wait()
		if n := p.rejected.Load(); n != 0 {
			t.Errorf("%d calls rejected after the latency was measured", n)
		}
	})
}

func TestGateLatencyEstimateDecays(t *testing.T) {
	cases := map[string]struct {
		first *callError
		after time.Duration
	}{
		"AColdStart":          {after: 5 * halfLife},
		"LateConnectionError": {first: &callError{code: codes.Unavailable}},
		"CanceledCall":        {first: &callError{code: codes.Canceled}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := &gateDriver{gate: newGate(testLimit, testDeadline)}
				p.callN(t, 1, 11*time.Second, tc.first)
				p.calls.Wait()
				<-time.After(tc.after)
				p.callN(t, 1, time.Millisecond, nil)
				p.calls.Wait()
				p.admitted.Store(0)
				p.callN(t, 40, testDeadline, timeoutError())
				<-time.After(minOverdueAfter)
				synctest.Wait()
				if n := p.admitted.Load(); n > 3*testLimit+1 {
					t.Errorf("%d calls hang", n)
				}
				p.calls.Wait()
			})
		})
	}
}

// One timeout does not mark a slow function as hung.
func TestGateToleratesSingleTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 5 * time.Second
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, 1, took, nil)
		p.calls.Wait()
		p.callN(t, 1, testDeadline, timeoutError())
		p.calls.Wait()
		for range 3 {
			p.callN(t, 32, took, nil)
			p.calls.Wait()
		}
		p.expect(t, "after all calls", 2+3*32, 0)
	})
}

func TestGateResponseClearsLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &gateDriver{gate: newGate(1, testDeadline)}
		p.callN(t, 1, testDeadline, timeoutError())
		p.calls.Wait()
		p.callN(t, 1, time.Millisecond, &callError{code: codes.Unknown, cause: "no", responded: true})
		p.calls.Wait()
		if callErr := p.rejection(Origin{}); !callErr.throttled {
			t.Errorf("got stale error %q", callErr.cause)
		}
	})
}

func TestForgetXRDropsOnlyItsFailure(t *testing.T) {
	c := connect(t, fakefunction.NewInstalled(), nil)
	c.mu.Lock()
	g := c.gateLocked("f", target{})
	c.mu.Unlock()
	for _, xr := range []types.UID{"deleted", "kept"} {
		permit, _ := g.acquire(WithOrigin(t.Context(), Origin{XR: xr}))
		g.release(permit, timeoutError())
	}
	c.ForgetXR("deleted")
	if len(g.failures) != 1 || g.failures["kept"] == nil {
		t.Errorf("got failures %v, want only that of the remaining XR", g.failures)
	}
}

func TestGateIsPerVersion(t *testing.T) {
	i := fakefunction.NewInstalled()
	c := connect(t, i, nil)
	at := target{endpoint: "dns:///f.ns:9443", version: "one"}
	gate := func(at target) *gate {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.gateLocked("f", at)
	}
	first := gate(at)
	c.Forget("f")
	if gate(at) != first {
		t.Error("Forget reset the gate")
	}
	at.version = "two"
	second := gate(at)
	if second == first {
		t.Error("a new version reused the gate")
	}
	at.endpoint = "dns:///elsewhere:9443"
	if gate(at) == second {
		t.Error("a new endpoint reused the gate")
	}
	c.Remove("f")
	if len(c.gates) != 0 {
		t.Error("Remove did not delete the gate")
	}
}

func TestGateLimitsSlowFunctionThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, 1, 3*time.Second, nil)
		p.calls.Wait()
		p.callN(t, 40, testDeadline, timeoutError())
		p.calls.Wait()
		for range 3 {
			p.admitted.Store(0)
			p.callN(t, 40, testDeadline, timeoutError())
			p.calls.Wait()
			if n := p.admitted.Load(); n > testLimit+1 {
				t.Errorf("%d calls admitted to a hung function", n)
			}
		}
	})
}

func TestGateAllowsLatencyNearDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = testDeadline * 2 / 3
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, 1, took, nil)
		p.calls.Wait()
		for range 3 {
			p.callN(t, 32, took, nil)
			p.calls.Wait()
		}
		p.expect(t, "after all calls", 1+3*32, 0)
	})
}

func TestGateRejectionReportsLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken := &callError{code: codes.Unavailable, cause: "the connection was lost during the call; the function may have crashed"}
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, 20, 8*time.Second, broken)
		p.calls.Wait()
		p.rejected.Store(0)
		p.throttled.Store(0)
		p.callN(t, 40, 8*time.Second, broken)
		p.calls.Wait()
		if p.rejected.Load() == 0 || p.throttled.Load() != 0 {
			t.Errorf("got %d rejected and %d throttled calls, want some and none", p.rejected.Load(), p.throttled.Load())
		}
	})
}

// One call in ten is slow, which must not cause rejections.
func TestGateToleratesTailLatency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		p.callN(t, 1, 6*time.Second, nil)
		p.calls.Wait()
		for i := range 1000 {
			took := time.Millisecond
			if i%10 == 0 {
				took = 6 * time.Second
			}
			p.call(t, took, nil)
			<-time.After(20 * time.Millisecond)
		}
		p.calls.Wait()
		p.expect(t, "after all calls", 1001, 0)
	})
}

// hang starts n calls that time out, for different XRs of a tenant.
func (d *gateDriver) hang(t *testing.T, tenant string, n int) {
	for i := range n {
		d.callFrom(t, Origin{Tenant: tenant, XR: types.UID(strconv.Itoa(i))}, testDeadline, timeoutError())
	}
}

func TestGateReservesCallsForOtherTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := &gateDriver{gate: newGate(testLimit, testDeadline)}
		for _, tenant := range []string{"slow", "also-slow"} {
			slow.hang(t, tenant, 12)
			<-time.After(3 * minOverdueAfter)
		}
		other := &gateDriver{gate: slow.gate}
		for range 20 {
			other.callFrom(t, Origin{Tenant: "other"}, 10*time.Millisecond, nil)
		}
		other.calls.Wait()
		other.expect(t, "while two tenants hang", 20, 0)
		slow.calls.Wait()
	})
}

func TestGateLimitsFunctionThatHangsForAllTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &gateDriver{gate: newGate(testLimit, testDeadline)}
		for i := range 100 {
			p.hang(t, strconv.Itoa(i), 1)
		}
		p.calls.Wait()
		p.expect(t, "with the reserve and one probe", 2*testLimit+1, 100-2*testLimit-1)
		if got := p.rejection(Origin{Tenant: "other"}); got.code != codes.Unavailable || !strings.Contains(got.cause, "not sent") {
			t.Errorf("an XR that made no call got %s: %s", got.code, got.cause)
		}
	})
}

// Every call of a slow function succeeds in the end, and some workers always stay free.
func TestGateLeavesWorkersFreeOfSlowFunction(t *testing.T) {
	for _, took := range []time.Duration{30 * time.Second, DefaultCallTimeout - 10*time.Second} {
		synctest.Test(t, func(t *testing.T) {
			const slowLimit, xrs = 3 * testLimit, 100
			g := newGate(testLimit, DefaultCallTimeout)
			g.slowLimit = slowLimit
			var reconciles sync.WaitGroup
			for range xrs {
				reconciles.Go(func() {
					for {
						start := time.Now()
						permit, rejected := g.acquire(t.Context())
						if waited := time.Since(start); waited > maxWait || rejected != nil && !rejected.throttled {
							t.Errorf("a call occupied a worker for %s, and got the error %v", waited, rejected)
						}
						if permit != nil {
							<-time.After(took)
							g.release(permit, nil)
							return
						}
						<-time.After(2 * time.Second)
					}
				})
			}
			<-time.After(took + 10*time.Second)
			synctest.Wait()
			g.mu.Lock()
			if len(g.inFlight) != slowLimit || g.waiting != 0 {
				t.Errorf("%s: %d calls are in flight and %d wait, want %d and none", took, len(g.inFlight), g.waiting, slowLimit)
			}
			g.mu.Unlock()
			reconciles.Wait()
		})
	}
}
