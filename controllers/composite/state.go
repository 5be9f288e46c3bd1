// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/report"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// xrState is the state of one XR between reconciles. It is attached to the engine's entry for the XR,
// and only the XR's reconcile uses it, so it has no lock. It is not persisted: losing it affects
// events and timing, and can delay a deletion but never allow one.
type xrState struct {
	// The state can outlive its controller, so it must not refer to it or to its caches.
	stores  sharedStores
	counter *Counter
	uid     types.UID

	memory  composer.Memory
	refresh refreshState
	// held is the XR's share of counter.
	held int
	// revision is the name of the last selected revision.
	revision string
	// rechecks counts consecutive requeues for writes that the cache had not yet observed.
	rechecks uint8
	// locksStatus is true once an allocation has had an unknown outcome. The cached status may then
	// have an allocation that the XR has given up, which no write must restore.
	locksStatus bool
}

// sharedStores has the function that removes an XR from each store. They are safe for concurrent use.
type sharedStores []func(xr types.UID)

// A Counter sums the held deletions of the XRs of one kind. It is safe for concurrent use, and the
// zero value is ready for use.
type Counter struct{ held atomic.Int64 }

// Held returns the number of undesired resources that wait for more than their grace period.
func (c *Counter) Held() int { return int(c.held.Load()) }

// attachState returns the state of the XR, and creates it in the first reconcile.
func (r *Reconciler) attachState(handle reconcileHandle, x xr.XR) *xrState {
	return handle.Attach(func() engine.Attachment {
		s := &xrState{stores: r.stores, counter: r.config.Deletions, uid: x.GetUID(), memory: composer.Memory{Plan: model.NewMemory(x)}}
		s.setHeld(s.memory.Plan.Deletions.Held())
		return s
	}).(*xrState)
}

// Release implements engine.Attachment. It is the only place that removes an XR from shared stores.
// A store is shared only if it has a common size limit or is used by other goroutines, such as those
// of concurrent applies, previews and the query API.
func (s *xrState) Release() {
	s.setHeld(0)
	for _, forget := range s.stores {
		forget(s.uid)
	}
}

func (s *xrState) setHeld(n int) {
	s.counter.held.Add(int64(n - s.held))
	s.held = n
}

// finish records what a reconcile has held and refreshed.
func (s *xrState) finish(request *composer.Request, o report.Outcome, now time.Time) {
	s.setHeld(s.memory.Plan.Deletions.Held())
	if request.Refresh.BypassCache && request.Values.Results.Complete {
		s.refresh.requested = false
		s.refresh.lastPoll = now
	}
	s.refresh.reconciled = true
	s.refresh.failed = o.NeedsRetry()
	s.refresh.expires = request.Values.Desired.Pipeline.Expires
}

// setRevision records the selected revision, which may be nil, and reports whether it changed. Restoring a removed
// reference to the same revision is not a change.
func (s *xrState) setRevision(selected *v1.CompositionRevision) (changed bool) {
	if selected != nil {
		changed = s.revision != selected.Name
		s.revision = selected.Name
	}
	return changed
}

// refreshState records when an XR's cached results were last refreshed. The work queue merges
// requests and does not report why it released one, so a reconcile derives from this state whether
// it is a resync, a poll or a requested reconcile.
type refreshState struct {
	// nextResync is zero before the first reconcile, and if resyncs are disabled.
	nextResync time.Time
	// lastPoll is when the pipeline last completed without the response cache.
	lastPoll time.Time
	// requested is true from a request by annotation until the pipeline has completed, so that the
	// retries after a failure still honor the request.
	requested bool

	// reconciled is false before the first reconcile, and failed is true if the last needs a retry.
	reconciled, failed bool
	// expires is when the first of the last reconcile's function responses expires, or zero.
	expires time.Time
	// nextReapply is when the objects that the API server rewrote are applied again, or zero.
	nextReapply time.Time
}

// minReapplyInterval limits the requests for an object that the API server always rewrites.
const minReapplyInterval = time.Minute

// scheduleReapply has rewritten objects applied again when a response expires, because no event
// reports the end of the admission policy that rewrote them. Later responses do not postpone that.
func (s *refreshState) scheduleReapply(now time.Time) {
	if s.expires.IsZero() {
		return
	}
	due := now.Add(max(minReapplyInterval, s.expires.Sub(now)))
	if s.nextReapply.IsZero() || due.Before(s.nextReapply) {
		s.nextReapply = due
	}
}

// startRefresh decides which cached results a reconcile must not use.
func (r *Reconciler) startRefresh(s *refreshState, x xr.XR) model.Refresh {
	now := r.now()
	token := x.ReconcileRequestedAt()
	if token != "" && token != x.LastHandledReconcileAt() {
		s.requested = true
	}
	resync := r.config.SyncInterval > 0 && !now.Before(s.nextResync)
	if resync {
		s.nextResync = now.Add(untilResync(now, x.GetUID(), r.config.SyncInterval))
	}
	if resync || s.requested {
		r.config.Applier.Expire(x.GetUID())
	}
	if !s.nextReapply.IsZero() && !now.Before(s.nextReapply) {
		s.nextReapply = time.Time{}
		r.config.Applier.ExpireRewritten(x.GetUID())
	}
	interval, polls := x.PollInterval()
	pollDue := polls && now.Sub(s.lastPoll) >= interval
	return model.Refresh{BypassCache: s.requested || pollDue, AlwaysApply: s.requested}
}

// untilPeriodic returns the time until the XR's next periodic reconcile.
func (s *refreshState) untilPeriodic(request *composer.Request, now time.Time) time.Duration {
	return soonest(until(s.expires, now), until(s.nextResync, now), until(s.nextReapply, now), s.untilPoll(request, now))
}

// untilPoll returns the time until the XR's next poll, or zero if it has no poll interval.
// Reconciles that were served from the cache do not postpone the poll.
func (s *refreshState) untilPoll(request *composer.Request, now time.Time) time.Duration {
	interval, polls := request.Client.XR.Latest.PollInterval()
	switch {
	case !polls:
		return 0
	case request.Refresh.BypassCache:
		return max(minRequeueDelay, interval)
	}
	return until(s.lastPoll.Add(interval), now)
}
