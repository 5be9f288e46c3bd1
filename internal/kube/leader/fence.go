// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"
)

// errLeaseLost has the text of the manager's own error for a missed renew deadline.
var errLeaseLost = errors.New("leader election lost")

// Fence rejects the writes of a leader whose Lease may have expired. Leader election alone
// does not: a process that was paused keeps reconciling, and can even renew the Lease after another
// shard has taken over its XRDs. It is safe for concurrent use.
type Fence struct {
	validity time.Duration
	expired  chan struct{}

	mu       sync.Mutex // guards the fields below
	deadline time.Time  // zero until the Lease is acquired
	closed   bool       // never reset
}

// NewFence returns a fence that closes halfway between the last renewal attempt and the Lease's
// expiry, which leaves time for requests in flight.
func NewFence(t Timing) *Fence {
	lastAttempt := min(t.RetryPeriod+t.RenewDeadline, t.LeaseDuration)
	return &Fence{validity: (lastAttempt + t.LeaseDuration) / 2, expired: make(chan struct{})}
}

// renewed records a successful Lease request that was sent at the given time.
func (f *Fence) renewed(sent time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.expireLocked()
	f.deadline = sent.Add(f.validity)
}

// release must precede the request that releases the Lease. After a missed renew deadline,
// client-go sends it while the controllers are still running.
func (f *Fence) release() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
}

// expire closes the fence before its deadline and stops the manager.
func (f *Fence) expire() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.closed = true
		close(f.expired)
	}
}

func (f *Fence) expireLocked() {
	if !f.closed && !f.deadline.IsZero() && time.Now().After(f.deadline) {
		f.closed = true
		close(f.expired)
	}
}

// Check returns an error once the fence has closed. Pass it to transport.GuardWrites.
func (f *Fence) Check(*http.Request) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.expireLocked()
	if f.closed {
		return errLeaseLost
	}
	return nil
}

// Start implements manager.Runnable. It stops the manager once the fence has expired.
func (f *Fence) Start(ctx context.Context) error {
	select {
	case <-f.expired:
		return errLeaseLost
	case <-ctx.Done():
		return nil
	}
}
