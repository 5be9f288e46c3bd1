// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build brokenordering

package watch

// This file deliberately violates the locking rules, to prove that the soak test detects it.

// SweepInTwoSteps is a racy Sweep: it releases the lock and calls wait between selecting the
// unneeded watches and stopping them.
func (m *Manager) SweepInTwoSteps(wait func()) {
	m.mu.Lock()
	unneeded := m.unneededLocked()
	m.mu.Unlock()

	wait()

	m.mu.Lock()
	m.stopLocked(unneeded)
	m.mu.Unlock()
	for _, w := range unneeded {
		<-w.done
	}
}
