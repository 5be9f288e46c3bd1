// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"slices"
)

// Sweep stops the watches that no subscriber needs, and waits for them. A subscriber needs its own
// kind and every kind that it references.
func (m *Manager) Sweep() {
	m.mu.Lock()
	unneeded := m.unneededLocked()
	m.stopLocked(unneeded)
	m.mu.Unlock()

	for _, w := range unneeded {
		<-w.done
	}
}

// unneededLocked returns the watches that no subscriber needs. The caller must hold m.mu until it
// has stopped them.
func (m *Manager) unneededLocked() []*watch {
	var unneeded []*watch
	for _, w := range m.watches {
		if !m.isNeededLocked(w) {
			unneeded = append(unneeded, w)
		}
	}
	return unneeded
}

// isNeededLocked removes the subscribers that no longer need the watch, and reports whether any
// remain. m.mu must be held.
func (m *Manager) isNeededLocked(w *watch) bool {
	needed := w.filterLocked(func(s Subscriber) bool {
		if !m.isSubscribedLocked(s) {
			return false
		}
		return s.Kind() == w.gvk || s.References(w.gvk)
	})
	if w.referenced && !slices.ContainsFunc(*w.subscribers.Load(), func(s Subscriber) bool { return s.References(w.gvk) }) {
		w.referenced = false
		m.notifyReferencedLocked()
	}
	return needed > 0
}

func (m *Manager) stopLocked(unneeded []*watch) {
	for _, w := range unneeded {
		delete(m.watches, w.gvk)
		w.live = false
		w.setLocked(Stopping, "the kind is no longer referenced")
		w.cancel()
	}
}
