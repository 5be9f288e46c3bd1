// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package burst decides how long an XR waits for further changes, so that changes in quick
// succession share a reconcile.
//
// Each change adds to a backlog that drains with time, as in a leaky bucket. The XR is due once no
// change has arrived for a fraction of the backlog that the latest change found. An isolated change
// finds none and is due at once. A larger burst needs a longer pause, because a busy provider leaves
// longer gaps between its writes.
//
// The events of the XR's own writes add no backlog. Otherwise each change that has an effect would
// look like a burst, and delay the next one.
package burst

import "time"

// DefaultMaxDelay is the default limit for the wait of one change.
const DefaultMaxDelay = 2 * time.Second

const (
	// Interval is the backlog of one change. Changes that are this far apart never form a burst.
	Interval = 200 * time.Millisecond
	// maxBacklog is how long the largest burst affects later changes.
	maxBacklog = 4 * time.Second
	// backlogPerPause is the ratio of the backlog to the pause that ends a burst.
	backlogPerPause = 4
	// waitPerWrite gives the caches and other controllers time to react to each of the XR's writes.
	// The total does not exceed Interval.
	waitPerWrite = 25 * time.Millisecond
)

// A Burst holds the changes that have reached one XR since its last reconcile started. The zero value
// is ready for use. It is not safe for concurrent use, and the times passed to it must not decrease.
type Burst struct {
	changes     int
	first, last time.Time // of the changes
	flushed     bool

	// writes is the number of writes of the last reconcile, which ended at finished.
	writes   int
	finished time.Time

	// drained is when the backlog of the changes that were already reconciled ends.
	drained time.Time
}

// Add records a change.
func (b *Burst) Add(now time.Time) {
	if b.changes == 0 {
		b.first = now
	}
	b.changes++
	b.last = now
}

// Flush makes the next reconcile due at once, whatever else changes.
func (b *Burst) Flush() { b.flushed = true }

// Wait returns the time until the XR is due, or zero. No change waits for longer than maxDelay.
func (b *Burst) Wait(now time.Time, maxDelay time.Duration) time.Duration {
	if b.changes == 0 || b.flushed {
		return 0
	}
	paused := b.last.Add((b.backlog() - Interval) / backlogPerPause)
	reacted := b.finished.Add(min(time.Duration(b.writes)*waitPerWrite, Interval))
	return max(0, min(max(paused.Sub(now), reacted.Sub(now)), maxDelay-now.Sub(b.first)))
}

// backlog returns the backlog right after the last change.
func (b *Burst) backlog() time.Duration {
	before, external := max(0, b.drained.Sub(b.first)), max(0, b.changes-b.writes)
	return min(before+time.Duration(external)*Interval-b.last.Sub(b.first), maxBacklog)
}

// Start records the start of a reconcile, which reads all changes so far.
func (b *Burst) Start() {
	if b.changes > 0 {
		b.drained = b.last.Add(b.backlog())
	}
	*b = Burst{drained: b.drained}
}

// Finish records the end of a reconcile and the number of its writes. If one of them reverted an
// external change, the burst is over: the circuit breaker must see each round of such a conflict.
func (b *Burst) Finish(now time.Time, writes int, reverted bool) {
	b.writes, b.finished = writes, now
	if reverted {
		b.drained, b.flushed = time.Time{}, true
	}
}
