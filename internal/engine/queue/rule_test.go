// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"testing"
	"time"

	"github.com/crosswatch-io/crosswatch/internal/priority"
)

func TestPriority(t *testing.T) {
	t.Parallel()
	now := time.Now()
	soon := now.Add(time.Minute)
	const many = 17
	byUrgent := &Writer{Priority: priority.Urgent}
	byBulk := &Writer{Priority: priority.Bulk}
	byPeriodic := &Writer{Priority: priority.Periodic}
	forUser := &Writer{Priority: priority.Bulk, FollowUntil: soon}
	var never time.Time
	for _, row := range []struct {
		name     string
		event    Event
		followed time.Time
		priority priority.Level
		follows  time.Time
	}{
		{"another client creates or edits the XR", Event{Change: XREdited}, never, priority.Urgent, now.Add(followLimit)},
		{"another client deletes the XR", Event{Change: XRDeleted}, never, priority.Urgent, now.Add(followLimit)},

		{"until Ready, a resource changes", Event{Change: Composed}, soon, priority.Urgent, soon},
		{"until Ready, a resource makes progress", Event{Change: Progress, Writer: byBulk}, soon, priority.Urgent, soon},
		{"until Ready, a resource that many XRs require fails", Event{Change: Setback, FanOut: many}, soon, priority.Urgent, soon},
		{"until Ready, a claim or a parent writes the XR", Event{Change: XREdited, Writer: forUser}, never, priority.Urgent, soon},
		{"but only for a limited time", Event{Change: Composed}, now, priority.Bulk, now},

		{"an event for more than 16 XRs", Event{Change: Required, FanOut: many}, never, priority.Bulk, never},
		{"also before Ready", Event{Change: Required, FanOut: many}, soon, priority.Bulk, soon},
		{"also if an urgent reconcile wrote it", Event{Change: Required, FanOut: many, Writer: byUrgent}, never, priority.Bulk, never},

		{"bulk work writes a nested XR", Event{Change: XREdited, Writer: byBulk}, never, priority.Bulk, never},
		{"bulk work deletes a nested XR", Event{Change: XRDeleted, Writer: byBulk}, never, priority.Bulk, never},
		{"bulk work writes its own XR", Event{Change: XREdited, Writer: forUser, Echo: true}, never, priority.Bulk, never},
		{"bulk work writes a required object", Event{Change: Required, Writer: byBulk}, never, priority.Bulk, never},
		{"periodic work writes a nested XR", Event{Change: XREdited, Writer: byPeriodic}, never, priority.Bulk, never},
		{"periodic work writes a required object", Event{Change: Required, Writer: byPeriodic}, never, priority.Bulk, never},
		{"an urgent reconcile writes a nested XR", Event{Change: XREdited, Writer: byUrgent}, never, priority.Urgent, never},
		{"an urgent reconcile writes the status", Event{Change: XRStatus, Writer: byUrgent, Echo: true}, never, priority.Urgent, never},
		{"unless that makes the XR Ready", Event{Change: XRReady, Writer: byUrgent, Echo: true}, never, priority.Bulk, never},
		{"an urgent nested XR writes its status", Event{Change: Composed, Writer: byUrgent}, never, priority.Urgent, never},

		{"a required object changes", Event{Change: Required, FanOut: many - 1}, never, priority.Urgent, never},
		{"a peer changes", Event{Change: Peer, FanOut: many - 1}, never, priority.Urgent, never},
		{"a resource fails, drifts or is deleted", Event{Change: Setback}, never, priority.Urgent, never},

		{"another change to a resource", Event{Change: Composed}, never, priority.Bulk, never},
		{"another client writes the status", Event{Change: XRStatus}, never, priority.Bulk, never},
		{"the initial list", Event{Change: Recheck}, never, priority.Bulk, never},
	} {
		want := Decision{Due: now, LatestDue: now, Priority: row.priority, FollowUntil: row.follows}
		if row.priority == priority.Bulk {
			want.FanOut = row.event.FanOut
		}
		if got := Schedule(row.event, now, row.followed); got != want {
			t.Errorf("%s: got %+v, want %+v", row.name, got, want)
		}
	}
}

func TestOwnWriteCountsAsTheLargerFanOut(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ event, writer, want int }{
		"a release writes one XR's resource":   {event: 1, writer: 8000, want: 8000},
		"one XR writes a widely shared object": {event: 8000, writer: 1, want: 8000},
		"a retry writes one XR's resource":     {event: 1, writer: noEvent, want: 1},
	} {
		e := Event{Change: Required, FanOut: tc.event, Writer: &Writer{Priority: priority.Bulk, FanOut: tc.writer}}
		if got := Schedule(e, time.Now(), time.Time{}).FanOut; got != tc.want {
			t.Errorf("%s: got the fan-out %d, want %d", name, got, tc.want)
		}
	}
}

func TestDueTimeIsIndependentOfThePriority(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for name, tc := range map[string]struct {
		event Event
		wait  time.Duration
	}{
		"edit":               {Event{Change: XREdited}, 0},
		"write of a parent":  {Event{Change: XREdited, Writer: &Writer{}}, 0},
		"deletion":           {Event{Change: XRDeleted}, 0},
		"required object":    {Event{Change: Required}, 0},
		"setback":            {Event{Change: Setback}, 0},
		"own write":          {Event{Change: XREdited, Writer: &Writer{}, Echo: true}, burstWindow},
		"status":             {Event{Change: XRStatus}, burstWindow},
		"composed resource":  {Event{Change: Composed}, burstWindow},
		"new resource":       {Event{Change: Progress}, DefaultMaxBurstDelay},
		"minimum interval":   {Event{Change: Required, IntervalLeft: time.Minute}, time.Minute},
		"open circuit":       {Event{Change: Setback, BreakerDelay: time.Second}, time.Second},
		"longest of several": {Event{Change: Progress, IntervalLeft: time.Minute, BreakerDelay: time.Second}, time.Minute},
	} {
		tc.event.MaxBurstDelay = DefaultMaxBurstDelay
		for _, followUntil := range []time.Time{{}, now.Add(time.Hour)} {
			if got := Schedule(tc.event, now, followUntil).Due.Sub(now); got != tc.wait {
				t.Errorf("%s: due after %s, want %s", name, got, tc.wait)
			}
		}
	}
}

func TestOnlyRoutineEventsWaitForATurn(t *testing.T) {
	t.Parallel()
	now := time.Now()
	const many = 17
	byBulk := &Writer{Priority: priority.Bulk}
	for name, tc := range map[string]struct {
		event    Event
		followed bool
		wait     time.Duration
	}{
		"fan-out for a peer":     {event: Event{Change: Peer, FanOut: many}, wait: maxRoutineWait},
		"bulk write of a peer":   {event: Event{Change: Peer, Writer: byBulk}, wait: maxRoutineWait},
		"own status":             {event: Event{Change: XRStatus}, wait: maxRoutineWait},
		"own readiness":          {event: Event{Change: XRReady, Writer: &Writer{}, Echo: true}, wait: maxRoutineWait},
		"own write":              {event: Event{Change: XREdited, Writer: byBulk, Echo: true}, wait: maxRoutineWait},
		"new resource":           {event: Event{Change: Progress}},
		"composed resource":      {event: Event{Change: Composed}},
		"shorter throttling":     {event: Event{Change: XRStatus, BreakerDelay: time.Second}, wait: maxRoutineWait},
		"longer throttling":      {event: Event{Change: XRStatus, BreakerDelay: time.Minute}, wait: time.Minute},
		"urgent event of a peer": {event: Event{Change: Peer}},
		"resource after an edit": {event: Event{Change: Composed}, followed: true},
		"other required object":  {event: Event{Change: Required, FanOut: many}},
		"setback":                {event: Event{Change: Setback, FanOut: many}},
		"edit":                   {event: Event{Change: XREdited}},
		"write of a parent":      {event: Event{Change: XREdited, Writer: byBulk}},
		"deletion":               {event: Event{Change: XRDeleted, Writer: byBulk}},
		"initial list":           {event: Event{Change: Recheck}},
	} {
		var followUntil time.Time
		if tc.followed {
			followUntil = now.Add(time.Minute)
		}
		if d := Schedule(tc.event, now, followUntil); !d.LatestDue.Equal(d.Due) {
			t.Errorf("%s: an XR without a selector waits for %s", name, d.LatestDue.Sub(d.Due))
		}
		tc.event.MayPark = true
		if got := Schedule(tc.event, now, followUntil).LatestDue.Sub(now); got != tc.wait {
			t.Errorf("%s: due after at most %s, want %s", name, got, tc.wait)
		}
	}
}
