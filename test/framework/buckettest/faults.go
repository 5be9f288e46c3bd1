// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package buckettest

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/crosswatch-io/crosswatch/examples/packages/bucket"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

type setting struct{ key, value string }

// faults holds the behavior that a test has chosen for an Account.
type faults struct {
	async           *bucket.Async // nil while the account is synchronous
	operationTime   time.Duration
	rejected        map[setting]time.Duration
	failedCreations int
	attempts        map[string]int // of creations, by external name
}

// Reject fails each creation or update with the value in spec.forProvider[key], until accept is
// called. An existing bucket stays Ready, with Synced=False.
func (a *Account) Reject(key, value string) (accept func()) {
	return a.reject(setting{key, value}, 0)
}

// RejectAfter is like Reject, but makes the account asynchronous, and each attempt fails only after
// the delay. See bucket.Async for the conditions.
func (a *Account) RejectAfter(key, value string, delay time.Duration) (accept func()) {
	a.locked(a.enableAsync)
	return a.reject(setting{key, value}, delay)
}

// SetAsync makes the account asynchronous, and sets the duration of successful operations.
func (a *Account) SetAsync(operationTime time.Duration) {
	a.locked(func() {
		a.enableAsync()
		a.operationTime = operationTime
	})
}

// FailCreations fails the provider's first n attempts to create each bucket, as a cloud does while
// a dependency propagates.
func (a *Account) FailCreations(n int) { a.locked(func() { a.failedCreations = n }) }

func (a *Account) reject(s setting, delay time.Duration) (accept func()) {
	a.locked(func() { a.rejected[s] = delay })
	return func() { a.locked(func() { delete(a.rejected, s) }) }
}

func (a *Account) locked(change func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change()
}

// enableAsync requires a.mu.
func (a *Account) enableAsync() {
	if a.async == nil {
		a.async = &bucket.Async{Duration: func(settings map[string]string) time.Duration {
			duration, _ := a.outcome(settings)
			return duration
		}}
	}
}

// connect returns the store with the account's faults.
func (a *Account) connect() bucket.Store {
	store := a.store
	a.locked(func() { store.Async, store.Admit = a.async, a.admit })
	return store
}

func (a *Account) outcome(settings map[string]string) (time.Duration, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		if delay, found := a.rejected[setting{key, settings[key]}]; found {
			return delay, fmt.Errorf("%s %q is not supported", key, settings[key])
		}
	}
	return a.operationTime, nil
}

func (a *Account) admit(name string, settings map[string]string, creates bool) error {
	if _, err := a.outcome(settings); err != nil || !creates {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.attempts[name]++; a.attempts[name] <= a.failedCreations {
		return errors.New("a dependency of the bucket is not available yet")
	}
	return nil
}

// Slow is a framework.Disturbance that delays each reconcile of the provider.
func (p *Provider) Slow(_ *framework.Env, random *rand.Rand) (what string, end func()) {
	delay := time.Duration(random.IntN(500)) * time.Millisecond
	p.SetDelay(delay)
	return fmt.Sprint("the provider needs ", delay, " for each reconcile"), func() { p.SetDelay(0) }
}
