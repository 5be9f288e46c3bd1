// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"context"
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

// limiterDriver simulates calls through a limiter in a synctest bubble.
type limiterDriver struct {
	*limiter

	calls     sync.WaitGroup
	admitted  atomic.Int64
	rejected  atomic.Int64
	throttled atomic.Int64 // subset of rejected
	causes    sync.Map     // messages of rejected calls
}

// call starts a call with the given latency and result.
func (d *limiterDriver) call(t *testing.T, took time.Duration, result *callError) {
	d.callFrom(t, Origin{}, took, result)
}

func (d *limiterDriver) callFrom(t *testing.T, origin Origin, took time.Duration, result *callError) {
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

func (d *limiterDriver) callN(t *testing.T, n int, took time.Duration, result *callError) {
	for range n {
		d.call(t, took, result)
	}
}

func (d *limiterDriver) expect(t *testing.T, when string, admitted, rejected int64) {
	t.Helper()
	synctest.Wait()
	if d.admitted.Load() != admitted || d.rejected.Load() != rejected {
		t.Errorf("%s: %d calls admitted and %d rejected, want %d and %d", when, d.admitted.Load(), d.rejected.Load(), admitted, rejected)
	}
}

func TestLimiterHoldsABurstUntilAResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
		p.callN(t, 32, 10*time.Millisecond, nil)
		p.expect(t, "before the first response", testLimit, 0)
		p.calls.Wait()
		p.expect(t, "after all calls", 32, 0)
	})
}

func TestLimiterLimitsHungFunction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const deadline = 20 * time.Second
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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

func TestLimiterAdmitsSlowFunction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 10 * time.Second
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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
func TestLimiterAdmitsOneProbeAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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

func TestLimiterBoundsWaitTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(1, testDeadline)}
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
func TestLimiterThrottlesBeforeFirstResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 4 * time.Second
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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

func TestLimiterLatencyEstimateDecays(t *testing.T) {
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
				p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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
func TestLimiterToleratesSingleTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 5 * time.Second
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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

func TestLimiterResponseClearsLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(1, testDeadline)}
		p.callN(t, 1, testDeadline, timeoutError())
		p.calls.Wait()
		p.callN(t, 1, time.Millisecond, &callError{code: codes.Unknown, cause: "no", responded: true})
		p.calls.Wait()
		if callErr := p.rejection(&permit{}); !callErr.throttled {
			t.Errorf("got stale error %q", callErr.cause)
		}
	})
}

func TestForgetXRDropsOnlyItsFailure(t *testing.T) {
	c := connect(t, fakefunction.NewInstalled(), nil)
	c.mu.Lock()
	l := c.limiterLocked("f", target{})
	c.mu.Unlock()
	for _, xr := range []types.UID{"deleted", "kept"} {
		permit, _ := l.acquire(WithOrigin(t.Context(), Origin{XR: xr}))
		l.release(permit, timeoutError())
	}
	c.ForgetXR("deleted")
	if len(l.failures) != 1 || l.failures["kept"] == nil {
		t.Errorf("got failures %v, want only that of the remaining XR", l.failures)
	}
}

func TestLimiterIsPerVersion(t *testing.T) {
	i := fakefunction.NewInstalled()
	c := connect(t, i, nil)
	at := target{endpoint: "dns:///f.ns:9443", version: "one"}
	limiter := func(at target) *limiter {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.limiterLocked("f", at)
	}
	first := limiter(at)
	c.Forget("f")
	if limiter(at) != first {
		t.Error("Forget reset the limiter")
	}
	at.version = "two"
	second := limiter(at)
	if second == first {
		t.Error("a new version reused the limiter")
	}
	at.endpoint = "dns:///elsewhere:9443"
	if limiter(at) == second {
		t.Error("a new endpoint reused the limiter")
	}
	c.Remove("f")
	if len(c.limiters) != 0 {
		t.Error("Remove did not delete the limiter")
	}
}

func TestLimiterLimitsSlowFunctionThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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

func TestLimiterAllowsLatencyNearDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = testDeadline * 2 / 3
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
		p.callN(t, 1, took, nil)
		p.calls.Wait()
		for range 3 {
			p.callN(t, 32, took, nil)
			p.calls.Wait()
		}
		p.expect(t, "after all calls", 1+3*32, 0)
	})
}

func TestLimiterRejectionReportsLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken := &callError{code: codes.Unavailable, cause: "the connection was lost during the call; the function may have crashed"}
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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
func TestLimiterToleratesTailLatency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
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
func (d *limiterDriver) hang(t *testing.T, tenant string, n int) {
	for i := range n {
		d.callFrom(t, Origin{Tenant: tenant, XR: types.UID(strconv.Itoa(i))}, testDeadline, timeoutError())
	}
}

func TestLimiterReservesCallsForOtherTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
		for _, tenant := range []string{"slow", "also-slow"} {
			slow.hang(t, tenant, 12)
			<-time.After(3 * minOverdueAfter)
		}
		other := &limiterDriver{limiter: slow.limiter}
		for range 20 {
			other.callFrom(t, Origin{Tenant: "other"}, 10*time.Millisecond, nil)
		}
		other.calls.Wait()
		other.expect(t, "while two tenants hang", 20, 0)
		slow.calls.Wait()
	})
}

func TestLimiterLimitsFunctionThatHangsForAllTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
		for i := range 100 {
			p.hang(t, strconv.Itoa(i), 1)
		}
		p.calls.Wait()
		p.expect(t, "with the reserve and one probe", 2*testLimit+1, 100-2*testLimit-1)
		if got := p.rejection(&permit{origin: Origin{Tenant: "other"}}); got.code != codes.Unavailable || !strings.Contains(got.cause, "not sent") {
			t.Errorf("an XR that made no call got %s: %s", got.code, got.cause)
		}
	})
}

// Every call of a slow function succeeds in the end, and some workers always stay free.
func TestLimiterLeavesWorkersFreeOfSlowFunction(t *testing.T) {
	for _, took := range []time.Duration{30 * time.Second, DefaultCallTimeout - 10*time.Second} {
		synctest.Test(t, func(t *testing.T) {
			const slowLimit, xrs = 3 * testLimit, 100
			l := newLimiter(testLimit, DefaultCallTimeout)
			l.slowLimit = slowLimit
			var reconciles sync.WaitGroup
			for range xrs {
				reconciles.Go(func() {
					for {
						start := time.Now()
						permit, rejected := l.acquire(t.Context())
						if waited := time.Since(start); waited > maxWait || rejected != nil && !rejected.throttled {
							t.Errorf("a call occupied a worker for %s, and got the error %v", waited, rejected)
						}
						if permit != nil {
							<-time.After(took)
							l.release(permit, nil)
							return
						}
						<-time.After(2 * time.Second)
					}
				})
			}
			<-time.After(took + 10*time.Second)
			synctest.Wait()
			l.mu.Lock()
			if len(l.inFlight) != slowLimit || len(l.waiting) != 0 {
				t.Errorf("%s: %d calls are in flight and %d wait, want %d and none", took, len(l.inFlight), len(l.waiting), slowLimit)
			}
			l.mu.Unlock()
			reconciles.Wait()
		})
	}
}

func TestLimiterRejectsNoCallAfterAColdStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(testLimit, testDeadline)}
		p.slowLimit = 3 * testLimit
		p.call(t, 11*time.Second, nil)
		p.calls.Wait()
		p.callN(t, 40, time.Millisecond, nil)
		p.calls.Wait()
		p.expect(t, "after all calls", 1+40, 0)
	})
}

func TestLimiterFreesWorkersLongBeforeSlowCallsAreOverdue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(testLimit, DefaultCallTimeout)}
		p.call(t, 30*time.Second, nil)
		p.call(t, 31*time.Second, timeoutError())
		p.calls.Wait()
		p.callN(t, 40, DefaultCallTimeout, timeoutError())
		<-time.After(maxWait)
		p.expect(t, "when they waited long enough", 2+testLimit, 40-testLimit)
		p.calls.Wait()
	})
}

func TestLimiterDropsACanceledCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &limiterDriver{limiter: newLimiter(1, testDeadline)}
		p.call(t, time.Second/2, nil)
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if _, rejected := p.acquire(ctx); rejected == nil {
			t.Error("the canceled call was admitted")
		}
		p.calls.Wait()
		p.call(t, time.Millisecond, nil)
		p.expect(t, "with no call in flight", 2, 0)
		p.calls.Wait()
	})
}
