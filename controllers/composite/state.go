// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"hash/fnv"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

// xrState is the state of one XR between reconciles. It is attached to the engine's entry for the XR,
// and only the XR's reconcile uses it, so it has no lock. It is not persisted: losing it affects
// events and timing, and can delay a deletion but never allow one.
type xrState struct {
	// The state can outlive its controller, so it must not refer to it or to its caches.
	stores sharedStores
	uid    types.UID

	inheritance composer.Inheritance
	deletions   *deletion.Queue
	updates     *deletion.Queue // the pending destructive updates, or nil
	refresh     refreshState
	health      health.Stabilizer
	// results holds the hashes of the last function results. It is nil until a reconcile has reached
	// recordEvents.
	results map[uint64]struct{}
	// failureReported is true from a Synced=False event until the recovery event.
	failureReported bool
	// finalizedVersion is the resource version from which the operator removed its finalizer.
	finalizedVersion string
	// revision is the name of the last selected revision.
	revision string
	// initialRevision is the one that the XR referenced before its first reconcile in this process.
	initialRevision string
	// rechecks counts consecutive requeues for writes that the cache had not yet observed.
	rechecks uint8
	// deferredSince is when status updates were first deferred, or zero if they are not deferred.
	deferredSince time.Time
}

// sharedStores has the function that removes an XR from each store. They are safe for concurrent use.
type sharedStores []func(xr types.UID)

// attachState returns the state of the XR with the UID, and creates it in the first reconcile.
func (s *scope) attachState(uid types.UID) *xrState {
	return s.handle.Attach(func() engine.Attachment {
		return &xrState{
			stores: s.stores, uid: uid, initialRevision: s.before.CompositionRevisionRef(),
			deletions: deletion.NewQueue(s.before, s.config.Deletions, s.config.Clock),
		}
	}).(*xrState)
}

// Release implements engine.Attachment. It is the only place that removes an XR from shared stores.
// A store is shared only if it has a common size limit or is used by other goroutines, such as those
// of concurrent applies, previews and the query API.
func (s *xrState) Release() {
	s.deletions.Release()
	for _, forget := range s.stores {
		forget(s.uid)
	}
}

// swapResults stores the hashes of results and returns the previous hashes, or nil on the first
// call.
func (s *xrState) swapResults(results []pipeline.Result) map[uint64]struct{} {
	before := s.results
	s.results = make(map[uint64]struct{}, len(results))
	for _, result := range results {
		s.results[hashOf(result)] = struct{}{}
	}
	return before
}

// setDeferred records whether the status update is deferred, and returns when the deferral began.
func (s *xrState) setDeferred(isDeferred bool, now time.Time) (since time.Time) {
	switch {
	case !isDeferred:
		s.deferredSince = time.Time{}
	case s.deferredSince.IsZero():
		s.deferredSince = now
	}
	return s.deferredSince
}

// maxRechecks caps the exponent of the recheck backoff, which by then is several hours.
const maxRechecks = 10

// countRecheck returns the number of consecutive rechecks so far, or zero if reset is true. It then
// increments the count if recheck is true, and clears it otherwise.
func (s *xrState) countRecheck(reset, recheck bool) (before int) {
	if reset {
		s.rechecks = 0
	}
	before = int(s.rechecks)
	if s.rechecks = min(s.rechecks+1, maxRechecks); !recheck {
		s.rechecks = 0
	}
	return before
}

// setRevision records the selected revision and reports whether it changed.
func (s *xrState) setRevision(revision string) (changed bool) {
	changed, s.revision = s.revision != revision, revision
	return changed
}

func hashOf(r pipeline.Result) uint64 {
	h := fnv.New64a()
	for _, part := range []string{string('0' + rune(r.Severity)), r.Reason, r.Step, r.Message} {
		_, _ = h.Write([]byte(part))
		_, _ = h.Write([]byte{0})
	}
	return h.Sum64()
}
