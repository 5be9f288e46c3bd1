// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package outage

import (
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// A backward jump must not delay reconciles, and a forward jump must not be mistaken for an outage.
func TestClockJumpsForwardAndBackward(t *testing.T) {
	const ttl = time.Second
	m := sharedMirrorEnv(t)
	xr := m.Object(m.kind, "short-lived-answers")
	xr.Object["spec"] = map[string]any{"settings": "a", "color": "red", "ttlSeconds": int64(ttl.Seconds())}
	m.createShared(xr)
	t.Cleanup(func() { m.deleteAndWait(xr) })
	m.waitConverged()

	for _, jump := range []time.Duration{time.Hour, -time.Hour} {
		cluster.clock.jump(jump)
		m.mutate()
		m.waitConverged()
		m.waitCalls(types.NamespacedName{Namespace: m.Namespace, Name: xr.GetName()}, 2)
	}
}

// waitCalls waits for the given number of additional function calls for the XR.
func (m *mirrorEnv) waitCalls(xr types.NamespacedName, times int) {
	m.T.Helper()
	before := m.server.Calls(xr)
	m.Eventually("function calls", func() (bool, string) {
		got := m.server.Calls(xr) - before
		return got >= times, strconv.Itoa(got)
	})
}
