// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"hash/fnv"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// stateStore holds per-XR state between reconciles. The state only affects events and timing, so it
// is not persisted.
type stateStore struct {
	mu   sync.Mutex
	byXR map[types.NamespacedName]xrState
}

type xrState struct {
	uid     types.UID
	refresh refreshState
	// results holds the hashes of the last function results. It is nil before the first reconcile.
	results map[uint64]struct{}
	// failureReported is true from a Synced=False event until the recovery event.
	failureReported bool
	// revision is the name of the last selected revision.
	revision string
	// triggers holds the hashes of the triggers most recently reported in events.
	triggers []uint32
	// rechecks counts consecutive requeues for writes that the cache had not yet observed.
	rechecks uint8
	// deferredSince is when status updates were first deferred, or zero if they are not deferred.
	deferredSince time.Time
}

// resetIfRecreated associates the state of key with uid. If the state belonged to a previous XR
// with the same name, it resets the state and returns that XR's UID.
func (s *stateStore) resetIfRecreated(key types.NamespacedName, uid types.UID) (earlier types.UID, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	state, ok := s.byXR[key]
	if ok && state.uid == uid {
		return "", false
	}
	s.byXR[key] = xrState{uid: uid}
	return state.uid, ok
}

func (s *stateStore) forget(key types.NamespacedName) (types.UID, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	state, ok := s.byXR[key]
	delete(s.byXR, key)
	return state.uid, ok
}

// swapResults stores the hashes of results and returns the previous hashes, or nil on the first
// call.
func (s *stateStore) swapResults(key types.NamespacedName, results []pipeline.Result) map[uint64]struct{} {
	now := make(map[uint64]struct{}, len(results))
	for _, result := range results {
		now[hashOf(result)] = struct{}{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()

	state := s.byXR[key]
	before := state.results
	state.results = now
	s.byXR[key] = state
	return before
}

// hasReconciled reports whether a reconcile of the XR has reached recordEvents since the operator
// started.
func (s *stateStore) hasReconciled(key types.NamespacedName) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byXR[key].results != nil
}

// setDeferred records whether the status update is deferred, and returns when the deferral began.
func (s *stateStore) setDeferred(key types.NamespacedName, deferred bool, now time.Time) (since time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()

	state := s.byXR[key]
	switch {
	case !deferred:
		state.deferredSince = time.Time{}
	case state.deferredSince.IsZero():
		state.deferredSince = now
	}
	s.byXR[key] = state
	return state.deferredSince
}

// maxRechecks caps the exponent of the recheck backoff, which by then is several hours.
const maxRechecks = 10

// countRecheck returns the number of consecutive rechecks so far, or zero if reset is true. It then
// increments the count if recheck is true, and clears it otherwise.
func (s *stateStore) countRecheck(key types.NamespacedName, reset, recheck bool) (before int) {
	s.mu.Lock()
	defer s.mu.Unlock()

	state := s.byXR[key]
	if reset {
		state.rechecks = 0
	}
	before = int(state.rechecks)
	if state.rechecks = min(state.rechecks+1, maxRechecks); !recheck {
		state.rechecks = 0
	}
	s.byXR[key] = state
	return before
}

// setRevision records the selected revision and reports whether it changed.
func (s *stateStore) setRevision(key types.NamespacedName, revision string) (changed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	state := s.byXR[key]
	changed, state.revision = state.revision != revision, revision
	s.byXR[key] = state
	return changed
}

// maxTriggers limits the number of triggers stored per XR.
const maxTriggers = 8

// addTrigger records a trigger and reports whether it is new.
func (s *stateStore) addTrigger(key types.NamespacedName, trigger string) bool {
	h := fnv.New32a()
	_, _ = h.Write([]byte(trigger))
	s.mu.Lock()
	defer s.mu.Unlock()

	state := s.byXR[key]
	if slices.Contains(state.triggers, h.Sum32()) {
		return false
	}
	if len(state.triggers) == maxTriggers {
		state.triggers = slices.Delete(state.triggers, 0, 1)
	}
	state.triggers = append(state.triggers, h.Sum32())
	s.byXR[key] = state
	return true
}

// swapFailureReported sets failureReported and returns its previous value.
func (s *stateStore) swapFailureReported(key types.NamespacedName, failureReported bool) (before bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	state := s.byXR[key]
	before, state.failureReported = state.failureReported, failureReported
	s.byXR[key] = state
	return before
}

func hashOf(r pipeline.Result) uint64 {
	h := fnv.New64a()
	for _, part := range []string{string('0' + rune(r.Severity)), r.Reason, r.Step, r.Message} {
		_, _ = h.Write([]byte(part))
		_, _ = h.Write([]byte{0})
	}
	return h.Sum64()
}
