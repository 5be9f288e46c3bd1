// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPacerLimitsTenantOnlyUnderContention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p pacer
		// expect starts n reconciles that never finish.
		expect := func(when, tenant string, n int, want time.Duration) {
			start := time.Now()
			for range n {
				p.acquire(t.Context(), tenant, 32)
			}
			if got := time.Since(start); got != want {
				t.Errorf("%s: %d reconciles took %s to start, want %s", when, n, got, want)
			}
		}
		expect("alone", "a", 24, 0)
		expect("a second tenant", "b", 1, 0)
		expect("under contention", "a", 3*minSlots, 2*slotTimeout)
		expect("beside a paced tenant", "b", minSlots, 0)
		<-time.After(2 * contentionWindow)
		expect("alone again", "a", 24, 0)
		if len(p.byTenant) != 0 {
			t.Errorf("the slots of %d idle tenants were not freed", len(p.byTenant))
		}
	})
}
