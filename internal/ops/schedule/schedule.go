// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package schedule parses cron schedules and computes their slots, the times at which a run is due.
package schedule

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // The operator's image has no time zone files.

	"github.com/robfig/cron/v3"
)

// A Schedule is a parsed cron schedule. It is immutable.
type Schedule struct{ cron cron.Schedule }

// Parse accepts the standard format of github.com/robfig/cron/v3. The default time zone is UTC. It
// rejects a schedule that has no slot in the five years after now.
func Parse(text string, now time.Time) (Schedule, error) {
	parsed, err := parse(strings.TrimSpace(text))
	if err == nil && parsed.Next(now.UTC()).IsZero() {
		err = errors.New("no date matches it")
	}
	if err != nil {
		return Schedule{}, fmt.Errorf(`invalid schedule %.100q: %.200s; use five fields, such as "0 5 * * *", or a descriptor, such as "@every 1h"`,
			text, err.Error())
	}
	return Schedule{parsed}, nil
}

func parse(text string) (cron.Schedule, error) {
	if strings.Contains(text, "TZ=") && !strings.Contains(text, " ") { // The library would panic.
		return nil, errors.New("a space and a schedule must follow the time zone")
	}
	parsed, err := cron.ParseStandard(text)
	if err != nil {
		return nil, err
	}
	if s, ok := parsed.(*cron.SpecSchedule); ok && slices.Contains([]uint64{s.Minute, s.Hour, s.Dom, s.Month, s.Dow}, 0) {
		return nil, errors.New("a field is an empty list")
	}
	if _, every, ok := strings.Cut(text, "@every "); ok {
		if interval, _ := time.ParseDuration(every); interval <= 0 { // The library would use one second.
			return nil, errors.New("the interval must be positive")
		}
	}
	return parsed, nil
}

// Slots considers the slots after last. It returns the latest that is not after now, or the zero
// time if there is none, and the first that is after now.
func (s Schedule) Slots(last, now time.Time) (due, next time.Time) {
	last = last.UTC().Truncate(time.Second)
	now = now.UTC()
	if first := s.cron.Next(last); first.After(now) {
		return time.Time{}, first
	}
	if every, ok := s.cron.(cron.ConstantDelaySchedule); ok {
		due = now.Add(-(now.Sub(last) % every.Delay))
		return due, due.Add(every.Delay)
	}
	// Search backwards in growing windows, so that the cost does not depend on the length of an outage.
	const maxWindow = 20 * 365 * 24 * time.Hour
	for window := time.Minute; due.IsZero() && window < maxWindow; window *= 2 {
		for next = s.cron.Next(now.Add(-window)); !next.IsZero() && !next.After(now); next = s.cron.Next(next) {
			due = next
		}
	}
	if !due.After(last) {
		return time.Time{}, next
	}
	return due, next
}
