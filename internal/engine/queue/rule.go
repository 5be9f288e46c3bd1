// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"time"

	"github.com/crosswatch-io/crosswatch/internal/priority"
)

const (
	// DefaultMaxBurstDelay is the operator's default for Event.MaxBurstDelay.
	DefaultMaxBurstDelay = 5 * time.Second
	// burstWindow is how long an ordinary change waits for further changes.
	burstWindow = 100 * time.Millisecond
	// maxUrgentFanOut is the most XRs that one event makes urgent.
	maxUrgentFanOut = 16
	// followLimit is how long the queue follows a user's change that does not become ready. It
	// covers the creation of a typical cloud database.
	followLimit = 15 * time.Minute
	// maxRoutineWait limits how long a routine event waits for the allocations of other XRs.
	maxRoutineWait = 30 * time.Second
	// noEvent is the fan-out of the work that no event causes: retries and deadlines.
	// Urgent and periodic work has no other fan-out.
	noEvent = 0
)

// A Change is what an event means to one XR.
type Change uint8

const (
	// Recheck has no changed object, as after the initial list.
	Recheck Change = iota
	// XREdited is the creation of the XR, or a change to its spec or metadata.
	XREdited
	// XRDeleted is the start or the end of the XR's deletion.
	XRDeleted
	// XRReady is the change to the XR's status that makes it Ready, and so completes a user's change.
	XRReady
	// XRStatus is any other change to the XR.
	XRStatus
	// Peer is the creation or update of another XR of the kind, or of a resource that such an XR controls.
	Peer
	// Required is any other change to an input that the XR does not control, including its Composition.
	Required
	// Setback means that a composed resource has failed, has drifted or is deleted.
	Setback
	// Progress is a write to a new composed resource that is not ready yet.
	Progress
	// Composed is any other change to a composed resource.
	Composed
)

// An Event is a reason to reconcile one XR.
type Event struct {
	Change Change
	// FanOut is the number of XRs that receive the event.
	FanOut int
	// Writer is the reconcile that caused the event, or nil if the operator did not.
	Writer *Writer
	// Echo is true if Writer is a reconcile of this XR.
	Echo bool
	// MayPark is false if the XR has no selector and so takes no turn, or must see every event in time.
	MayPark bool
	// Unready is true if the XR is not Ready.
	Unready bool

	// MaxBurstDelay limits how long the event waits to share a reconcile with later ones.
	MaxBurstDelay time.Duration
	// IntervalLeft is the remainder of a WatchPolicy's minInterval, and BreakerDelay is the delay
	// that the XR's circuit breaker imposes.
	IntervalLeft, BreakerDelay time.Duration
}

// A Decision says when to reconcile an XR for one event.
type Decision struct {
	// Due is the earliest time at which the XR runs. While a turn that it could take is held or
	// awaited, it waits until LatestDue, which is later only for a routine event.
	Due, LatestDue time.Time
	Priority       priority.Level
	// FanOut is the size of the fan-out in which a bulk event waits. It is zero for any other.
	FanOut int
	// First puts the XR ahead of the other XRs of its priority, fan-out and tenant.
	First bool
	// FollowUntil is when the events of the XR's resources stop being urgent, unless the XR is ready
	// earlier. It is zero or in the past if the queue follows no user's change to the XR.
	FollowUntil time.Time
}

// Schedule decides on an event that arrives now. followUntil is that of the XR's last Decision, or
// zero if the XR has been ready since. The due time and the priority are independent.
//
// Timers and retries are no events. A reconcile requests them; see Queue.AddWithOpts.
func Schedule(e Event, now, followUntil time.Time) Decision {
	d := Decision{Due: now.Add(max(e.burstDelay(), e.throttleDelay())), FollowUntil: followUntil}
	changesXR := e.Change == XREdited || e.Change == XRDeleted
	changesResource := e.Change == Setback || e.Change == Progress || e.Change == Composed
	switch {
	case changesXR && e.Writer == nil:
		d.Priority = priority.Urgent
		d.FollowUntil = now.Add(followLimit)
	case changesXR && !e.Echo && now.Before(e.Writer.FollowUntil):
		// A claim or a parent XR passes a user's change on.
		d.Priority = priority.Urgent
		d.FollowUntil = e.Writer.FollowUntil
	case changesResource && now.Before(followUntil):
		d.Priority = priority.Urgent
	case e.FanOut > maxUrgentFanOut, e.Change == XRReady:
		d.Priority = priority.Bulk
	case e.Writer != nil:
		// What a periodic reconcile writes is a change.
		d.Priority = max(e.Writer.Priority, priority.Bulk)
	case e.Change == Required, e.Change == Peer, e.Change == Setback:
		d.Priority = priority.Urgent
	default:
		d.Priority = priority.Bulk
	}
	if d.Priority == priority.Bulk {
		d.FanOut = e.fanOut()
	}
	d.First = e.Unready && e.FanOut > 1
	d.LatestDue = d.Due
	if limit := now.Add(maxRoutineWait); d.Priority == priority.Bulk && e.isRoutine() && limit.After(d.Due) {
		d.LatestDue = limit
	}
	return d
}

// fanOut counts the operator's own write as part of the change that caused it. Otherwise the writes of a
// release would fill the queue of single events, such as the status updates of providers.
func (e Event) fanOut() int {
	if e.Writer == nil {
		return e.FanOut
	}
	return max(e.FanOut, e.Writer.FanOut)
}

// smallestFanOut returns the fan-out in which an XR waits if two concern it.
func smallestFanOut(a, b int) int {
	if a == noEvent || b == noEvent {
		return max(a, b)
	}
	return min(a, b)
}

// fanOuts returns the fan-outs in which a request that is due waits. The first to reach the XR starts it.
//
// An expired deadline, which can end a user's access, must not wait out a release, and a small change
// must not wait for the retries of a whole fleet. An XR that has both reasons therefore waits twice.
func (r *request) fanOuts() []int {
	switch {
	case r.priority != priority.Bulk, r.fanOut == noEvent:
		return []int{noEvent}
	case r.isPastDeadline():
		return []int{r.fanOut, noEvent}
	default:
		return []int{r.fanOut}
	}
}

// isRoutine reports whether a bulk event may wait while other XRs allocate.
//
// In a scheduler, each XR selects the replicas of all others, so each allocation enqueues every XR.
// Reconciling them at once is wasted work, because the next allocation enqueues them again. The queue
// therefore delays a change to another XR's replica (a Peer), and the changes of isOwnChange. It does
// not delay a change to the XR's resources, which may be short-lived, like a Job that succeeds and is
// removed.
func (e Event) isRoutine() bool {
	return e.MayPark && (e.Change == Peer || e.isOwnChange())
}

// isOwnChange reports whether the event is a change to the XR's status, or its reconcile's write to it.
func (e Event) isOwnChange() bool {
	return e.Change == XRReady || e.Change == XRStatus || e.Change == XREdited && e.Echo
}

func (e Event) burstDelay() time.Duration {
	switch {
	case e.Change == Progress:
		return e.MaxBurstDelay
	case e.Change == Composed, e.isOwnChange():
		return min(burstWindow, e.MaxBurstDelay)
	}
	return 0
}

func (e Event) throttleDelay() time.Duration { return max(e.IntervalLeft, e.BreakerDelay) }
