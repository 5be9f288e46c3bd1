// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"testing"
	"time"
)

func TestPriority(t *testing.T) {
	t.Parallel()
	now := time.Now()
	soon := now.Add(time.Minute)
	const many = 17
	byUrgent := &Writer{Priority: Urgent}
	byBulk := &Writer{Priority: Bulk}
	forUser := &Writer{Priority: Bulk, FollowUntil: soon}
	var never time.Time
	for _, row := range []struct {
		name     string
		event    Event
		followed time.Time
		priority int
		follows  time.Time
	}{
		{"another client creates or edits the XR", Event{Change: XREdited}, never, Urgent, now.Add(followLimit)},
		{"another client deletes the XR", Event{Change: XRDeleted}, never, Urgent, now.Add(followLimit)},

		{"until Ready, a resource changes", Event{Change: Composed}, soon, Urgent, soon},
		{"until Ready, a resource makes progress", Event{Change: Progress, Writer: byBulk}, soon, Urgent, soon},
		{"until Ready, a resource that many XRs require fails", Event{Change: Setback, FanOut: many}, soon, Urgent, soon},
		{"until Ready, a claim or a parent writes the XR", Event{Change: XREdited, Writer: forUser}, never, Urgent, soon},
		{"but only for a limited time", Event{Change: Composed}, now, Bulk, now},

		{"an event for more than 16 XRs", Event{Change: Required, FanOut: many}, never, Bulk, never},
		{"also before Ready", Event{Change: Required, FanOut: many}, soon, Bulk, soon},
		{"also if an urgent reconcile wrote it", Event{Change: Required, FanOut: many, Writer: byUrgent}, never, Bulk, never},

		{"bulk work writes a nested XR", Event{Change: XREdited, Writer: byBulk}, never, Bulk, never},
		{"bulk work deletes a nested XR", Event{Change: XRDeleted, Writer: byBulk}, never, Bulk, never},
		{"bulk work writes its own XR", Event{Change: XREdited, Writer: forUser, Echo: true}, never, Bulk, never},
		{"bulk work writes a required object", Event{Change: Required, Writer: byBulk}, never, Bulk, never},
		{"an urgent reconcile writes a nested XR", Event{Change: XREdited, Writer: byUrgent}, never, Urgent, never},
		{"an urgent nested XR writes its status", Event{Change: Composed, Writer: byUrgent}, never, Urgent, never},

		{"a required object changes", Event{Change: Required, FanOut: many - 1}, never, Urgent, never},
		{"a resource fails, drifts or is deleted", Event{Change: Setback}, never, Urgent, never},

		{"another change to a resource", Event{Change: Composed}, never, Bulk, never},
		{"another client writes the status", Event{Change: XRStatus}, never, Bulk, never},
		{"the initial list", Event{Change: Recheck}, never, Bulk, never},
	} {
		want := Decision{Due: now, Priority: row.priority, FollowUntil: row.follows}
		if got := Schedule(row.event, now, row.followed); got != want {
			t.Errorf("%s: got %+v, want %+v", row.name, got, want)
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
