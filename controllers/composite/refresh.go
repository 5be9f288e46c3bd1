// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import "time"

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
}

// startRefresh decides which cached results this reconcile must not use.
func (s *scope) startRefresh() {
	now := s.config.Clock.Now()
	s.refresh = s.state.refresh

	token := s.xr.ReconcileRequestedAt()
	s.refresh.requested = s.refresh.requested || token != "" && token != s.xr.LastHandledReconcileAt()
	interval, polls := s.xr.PollInterval()
	s.bypassCache = s.refresh.requested || polls && now.Sub(s.refresh.lastPoll) >= interval

	resync := s.config.SyncInterval > 0 && !now.Before(s.refresh.nextResync)
	if resync {
		s.refresh.nextResync = now.Add(untilResync(now, s.xr.GetUID(), s.config.SyncInterval))
	}
	if resync || s.refresh.requested {
		s.config.Applier.Expire(s.xr.GetUID())
	}
}

// finishRefresh records what this reconcile refreshed.
func (s *scope) finishRefresh(o outcome) {
	if s.bypassCache && s.out.Complete {
		s.refresh.requested, s.refresh.lastPoll = false, s.config.Clock.Now()
	}
	s.refresh.reconciled, s.refresh.failed, s.refresh.expires = true, o.needsRetry(), s.out.Expires
	s.state.refresh = s.refresh
}

// untilPoll returns the time until the XR's next poll, or zero if it has no poll interval.
// Reconciles that were served from the cache do not postpone the poll.
func (s *scope) untilPoll(now time.Time) time.Duration {
	interval, polls := s.xr.PollInterval()
	switch {
	case !polls:
		return 0
	case s.bypassCache:
		return max(minRequeueDelay, interval)
	}
	return until(s.refresh.lastPoll.Add(interval), now)
}
