// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package burst decides how long an XR waits for further changes, so that changes in quick
// succession share a reconcile.
//
// Each change adds to a backlog that drains with time, as in a leaky bucket. The XR is due once no
// change has arrived for a fraction of the backlog that the latest change found. An isolated change
// finds none and is due at once. The events of the XR's own writes add no backlog, or each change
// that has an effect would delay the next one.
//
// A client that waits for the XR's result before it writes again also builds a backlog, but no wait can
// combine its changes. Once a wait has gathered nothing, prompt replies are therefore due at once.
//
// Timing alone cannot find the end of a creation, because a busy provider leaves seconds between its
// writes. While an XR has managed resources that are not ready, more changes are certain to follow.
// Changes that only show progress then wait for the last resource, up to the maximum delay.
package burst

import "time"

// DefaultMaxDelay is the default limit for the wait of one change.
const DefaultMaxDelay = 5 * time.Second

const (
	// Interval is the backlog of one change. Ordinary changes that are this far apart never wait.
	Interval = 200 * time.Millisecond
	// maxBacklog is how long the largest burst affects later Ordinary changes.
	maxBacklog = time.Second
	// backlogPerPause is the ratio of the backlog to the pause that ends a burst.
	backlogPerPause = 3
	// waitPerWrite gives the caches and other controllers time to react to each of the XR's writes.
	// The total does not exceed Interval.
	waitPerWrite = 25 * time.Millisecond
	// repliesPerWait is how often a reply waits anyway. An independent stream of changes looks like replies
	// if its period matches the duration of a reconcile, and only a wait tells them apart.
	repliesPerWait = 16
)

// A Change classifies an event by how long it can wait.
type Change uint8

const (
	// Ordinary waits only if it closely follows other changes.
	Ordinary Change = iota
	// Urgent makes the XR due at once.
	Urgent
	// Progress is an intermediate write of a creation.
	Progress
	// Ready means that a managed resource has become ready. It counts as Progress if it follows another
	// change within the maximum delay, and as Urgent if the resource was the last one.
	Ready
)

// A Result describes a finished reconcile.
type Result struct {
	// Writes is the number of writes, each of which causes an event.
	Writes int
	// Reverted is true if one of them reverted an external change.
	Reverted bool
	// Unready is the number of the XR's managed resources that are not ready.
	Unready int
}

// A Burst holds the changes that have reached one XR since its last reconcile started. The zero value
// is ready for use. It is not safe for concurrent use, and the times passed to it must not decrease.
type Burst struct {
	// changes counts all changes, and the others those of one class.
	changes, ordinary, ready int
	urgent                   bool
	first, last              time.Time
	// gap is the time from the last Ordinary or Ready change to the change before it.
	gap time.Duration

	result   Result // of the last reconcile
	finished time.Time
	// drained is when the backlog of the changes that were already reconciled ends.
	drained time.Time
	// lone counts the consecutive reconciles that read only one external change, which had waited for
	// others or was a reply.
	lone int
}

// Add records a change.
func (b *Burst) Add(now time.Time, change Change) {
	switch change {
	case Ordinary:
		b.ordinary, b.gap = b.ordinary+1, now.Sub(b.last)
	case Urgent:
		b.urgent = true
	case Ready:
		b.ready, b.gap = b.ready+1, now.Sub(b.last)
	case Progress:
	}
	if b.changes == 0 {
		b.first = now
	}
	b.changes++
	b.last = now
}

// Flush makes the next reconcile due at once, whatever else changes.
func (b *Burst) Flush() { b.urgent = true }

// Wait returns the time until the XR is due, or zero. No change waits for longer than maxDelay.
func (b *Burst) Wait(now time.Time, maxDelay time.Duration) time.Duration {
	limit, isCreating := max(0, maxDelay-now.Sub(b.first)), b.result.Unready > 0
	switch {
	case b.changes == 0, b.urgent, isCreating && b.ready >= b.result.Unready:
		return 0
	case isCreating && b.ordinary == 0 && b.gap < maxDelay:
		return limit
	case b.isReply():
		return 0
	}
	wait := min(time.Duration(b.result.Writes)*waitPerWrite, Interval) - now.Sub(b.finished)
	if b.gap < maxBacklog {
		wait = max(wait, (b.backlog()-Interval)/backlogPerPause-now.Sub(b.last))
	}
	return min(max(0, wait), limit)
}

// external returns the number of changes that are not the XR's own writes.
func (b *Burst) external() int { return max(0, b.changes-b.result.Writes) }

// isReply reports whether the only change appears to be a reaction to the XR's last writes.
func (b *Burst) isReply() bool {
	return b.lone%repliesPerWait != 0 && b.result.Writes > 0 && b.external() == 1 && b.last.Sub(b.finished) < waitPerWrite
}

// backlog returns the backlog right after the last change. It assumes that the changes since the last
// reconcile were evenly spaced, because it is known only afterwards how many were the XR's own writes.
func (b *Burst) backlog() time.Duration {
	before := max(0, b.drained.Sub(b.first))
	return min(before+time.Duration(b.external())*Interval-b.last.Sub(b.first), maxBacklog)
}

// Start records the start of a reconcile, which reads all changes so far.
func (b *Burst) Start() {
	lone := 0
	if !b.urgent && b.external() == 1 && b.backlog() > Interval {
		lone = b.lone + 1
	}
	if b.changes > 0 {
		b.drained = b.last.Add(b.backlog())
	}
	*b = Burst{drained: b.drained, last: b.last, lone: lone}
}

// Finish records the end of a reconcile. A revert ends the burst, because the circuit breaker must see
// each round of a conflict.
func (b *Burst) Finish(now time.Time, result Result) {
	b.result, b.finished = result, now
	if result.Reverted {
		b.drained, b.urgent = time.Time{}, true
	}
}
