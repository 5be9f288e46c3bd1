// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package execute

import (
	"fmt"
	"runtime/debug"
	"sync"

	"golang.org/x/sync/semaphore"
)

// DefaultConcurrentApplies is the default limit of a Limiter for one XR.
const DefaultConcurrentApplies = 16

// fullSpeedXRs is how many XRs can reach their own limit at the same time.
const fullSpeedXRs = 4

// A Limiter bounds concurrent applies, for each XR and in total. Without the total bound, a
// fan-out would multiply the requests of every worker and overflow the API server's queues.
//
// A reconcile can always send one apply from its own goroutine, so XRs never wait for each other.
// A nil Limiter allows only that one. It is safe for concurrent use.
type Limiter struct {
	perXR      int
	goroutines *semaphore.Weighted // shared by all XRs
}

// NewLimiter returns a limiter that allows each XR up to perXR concurrent applies.
func NewLimiter(perXR int) *Limiter {
	return &Limiter{perXR: perXR, goroutines: semaphore.NewWeighted(fullSpeedXRs * int64(perXR))}
}

// run calls prepare for 0 to n-1 on the calling goroutine, and runs the returned functions
// concurrently. None outlives run. If one panics, so does run, where the controller can recover.
func (l *Limiter) run(n int, prepare func(i int) func()) {
	if l == nil || l.perXR <= 1 || n <= 1 {
		for i := range n {
			prepare(i)()
		}
		return
	}
	var running sync.WaitGroup
	defer running.Wait() // in case this goroutine panics
	slots := make(chan struct{}, l.perXR)
	panics := make([]string, n)
	for i := range n {
		slots <- struct{}{} // Wait first, so that prepare reads the latest state.
		send := prepare(i)
		if !l.goroutines.TryAcquire(1) {
			send()
			<-slots
			continue
		}
		running.Go(func() {
			defer func() {
				if cause := recover(); cause != nil {
					panics[i] = fmt.Sprintf("%v\n%s", cause, debug.Stack())
				}
				l.goroutines.Release(1)
				<-slots
			}()
			send()
		})
	}
	running.Wait()
	for _, cause := range panics {
		if cause != "" {
			panic(cause)
		}
	}
}
