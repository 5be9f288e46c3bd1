// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Timeout limits every wait. It only detects hangs, so it is long enough for an overloaded machine.
// Set CROSSWATCH_TEST_TIMEOUT to a shorter duration while you debug a failing test.
var Timeout = func() time.Duration {
	if d, err := time.ParseDuration(os.Getenv("CROSSWATCH_TEST_TIMEOUT")); err == nil {
		return d
	}
	return 2 * time.Minute
}()

const (
	minPollInterval = 5 * time.Millisecond
	pollInterval    = 100 * time.Millisecond
	maxPollInterval = 500 * time.Millisecond
)

// Check reports whether a condition holds, and describes the observed state for failure messages.
type Check = func() (ok bool, observed string)

// Eventually polls until the check passes, and stops the test after Timeout. It also works in
// cleanup functions.
func Eventually(t *testing.T, what string, check Check) {
	t.Helper()
	sim, timeout := simulationOf(t), Timeout
	if sim != nil {
		timeout = sim.timeout()
	}
	ctx, cancel := context.WithTimeout(CleanupContext(t), timeout)
	defer cancel()
	var ok bool
	var observed string
	// Polling competes with the operator for CPU. Pause for a fraction of the time waited so far, and
	// longer after an expensive check, such as one that runs kubectl or parses the audit log.
	var cost time.Duration
	began := time.Now()
	delay := wait.DelayFunc(func() time.Duration {
		if sim != nil {
			return sim.pause(time.Since(began))
		}
		return min(max(minPollInterval, time.Since(began)/5, 2*cost), maxPollInterval)
	})
	err := delay.Until(ctx, true, true, func(context.Context) (bool, error) {
		start := time.Now()
		ok, observed = check()
		cost = time.Since(start)
		return ok, nil
	})
	if err != nil {
		t.Fatalf("timed out waiting for %s; last observed: %s", what, observed)
	}
}

// Eventually polls until the check passes, and stops the test after Timeout.
func (env *Env) Eventually(what string, check Check) {
	env.T.Helper()
	Eventually(env.T, what, check)
}

// Consistently polls for the duration, at least once, and fails the test if the check fails.
func (env *Env) Consistently(what string, duration time.Duration, check Check) {
	env.T.Helper()
	var ok bool
	var observed string
	// The only possible error is the timeout, which means success.
	_ = wait.PollUntilContextTimeout(env.T.Context(), pollInterval, duration, true, func(context.Context) (bool, error) {
		ok, observed = check()
		return !ok, nil
	})
	if !ok {
		env.T.Errorf("expected that %s; observed: %s", what, observed)
	}
}

// Succeeds returns a check that passes when try returns nil.
func Succeeds(try func() error) Check {
	return func() (bool, string) {
		err := try()
		return err == nil, fmt.Sprint(err)
	}
}
