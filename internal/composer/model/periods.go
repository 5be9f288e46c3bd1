// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// GracePeriods holds the grace periods of one XR's objects. The zero value has none. Call Update on a copy before
// any other change, so that the original keeps its content.
type GracePeriods struct {
	// began precedes the reads of the current reconcile.
	began time.Time
	since map[types.UID]time.Time
	// stalled is true from Stall until Resume.
	stalled bool
}

// Begin starts a reconcile.
func (p *GracePeriods) Begin(now time.Time) { p.began = now }

// Update replaces the objects. One that the last call included keeps its grace period.
func (p *GracePeriods) Update(objects []types.UID, now time.Time) {
	previous := p.since
	p.since = nil
	p.stalled = p.stalled && len(objects) > 0
	if len(objects) > 0 {
		p.since = make(map[types.UID]time.Time, len(objects))
	}
	for _, uid := range objects {
		since, known := previous[uid]
		if !known {
			since = now
		}
		p.since[uid] = since
	}
}

// Interrupt records that a reconcile did not learn what the pipeline desires. The next Update
// restarts all grace periods, because the objects may have been desired in between.
func (p *GracePeriods) Interrupt() { p.since = nil }

// Deadline returns when the next grace period ends, or the zero time if none is running.
func (p *GracePeriods) Deadline(grace time.Duration) (first time.Time) {
	for uid, since := range p.since {
		end := since.Add(grace)
		isEarliest := first.IsZero() || end.Before(first)
		if isEarliest && p.InGracePeriod(uid, grace) {
			first = end
		}
	}
	return first
}

// InGracePeriod reports whether the object's grace period had not ended when the reconcile began. It has
// yet to start for an object that the last Update did not include.
func (p *GracePeriods) InGracePeriod(uid types.UID, grace time.Duration) bool {
	since, known := p.since[uid]
	if !known {
		return true
	}
	return grace > 0 && p.began.Sub(since) < grace
}

// DueSince returns when the last grace period of the objects ended.
func (p *GracePeriods) DueSince(due []types.UID, grace time.Duration) (last time.Time) {
	for _, uid := range due {
		if end := p.since[uid].Add(grace); end.After(last) {
			last = end
		}
	}
	return last
}

// Stall records that the pipeline's inputs are not current.
func (p *GracePeriods) Stall() { p.stalled = true }

// Resume records that the inputs are current. After Stall, it restarts all grace periods and returns
// true: the objects may have been desired unnoticed, and parent XRs need time to catch up too.
func (p *GracePeriods) Resume(now time.Time) (restarted bool) {
	restarted = p.stalled
	p.stalled = false
	if restarted {
		for uid := range p.since {
			p.since[uid] = now
		}
	}
	return restarted
}
