// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package execute

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestLimiterBoundsWithoutBlockingOtherXRs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const perXR, resources = 3, 10
		limiter, release := NewLimiter(perXR), make(chan struct{})
		var started atomic.Int64
		inFlight := []int64{3, 6, 9, 12, 13, 14}
		for i, want := range inFlight {
			go limiter.run(resources, func(int) func() {
				return func() {
					started.Add(1)
					<-release
				}
			})
			synctest.Wait()
			if got := started.Load(); got != want {
				t.Errorf("%d XRs have %d applies in flight, want %d", i+1, got, want)
			}
		}
		close(release)
		synctest.Wait()
		if got := int(started.Load()); got != resources*len(inFlight) {
			t.Errorf("%d applies ran, want %d", got, resources*len(inFlight))
		}
	})
}

func TestLimiterPanicsAfterOtherAppliesEnd(t *testing.T) {
	for name, prepare := range map[string]func() func(){
		"Prepare": func() func() { panic("bug") },
		"Send":    func() func() { return func() { panic("bug") } },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				limiter := NewLimiter(2)
				var ended atomic.Bool
				defer func() {
					if cause := fmt.Sprint(recover()); !strings.HasPrefix(cause, "bug") || !ended.Load() {
						t.Errorf("recovered %q; the other apply has ended: %t", cause, ended.Load())
					}
					if !limiter.goroutines.TryAcquire(2 * fullSpeedXRs) {
						t.Error("the shared budget leaked")
					}
				}()
				limiter.run(2, func(i int) func() {
					if i == 1 {
						return prepare()
					}
					return func() {
						<-time.After(time.Second)
						ended.Store(true)
					}
				})
			})
		})
	}
}
