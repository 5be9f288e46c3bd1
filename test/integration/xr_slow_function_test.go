// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package integration

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

// Only the first call is slow, so that the test waits once.
func TestSlowFunctionCallDoesNotTimeOut(t *testing.T) {
	var called atomic.Bool
	env, _ := newAppEnv(t, "slow", func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		if !called.Swap(true) {
			<-time.After(30 * time.Second)
		}
		return framework.FromSpecFunction(req)
	})
	xr := env.CreateXR(framework.AppKind, "patient", framework.UnnamedConfigMaps("a"))
	env.WaitReady(xr)
	env.Settle()
	if events := strings.Join(env.EventsFor(xr), "\n"); strings.Contains(events, "deadline exceeded") {
		t.Errorf("the call timed out:\n%s", events)
	}
}
