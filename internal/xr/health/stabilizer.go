// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"regexp"
	"time"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
)

const (
	// maxRewordings is the number of changes to the details of one failure that are reported at once.
	maxRewordings = 2
	// rewordingInterval is the minimum time between further ones.
	rewordingInterval = time.Hour
)

// identifier matches a word that contains a digit, such as a request ID or a time.
var identifier = regexp.MustCompile(`\S*\d\S*`)

// A Stabilizer keeps provider messages that change on every retry from causing a status write each
// time. It belongs to one XR, and is not safe for concurrent use. The zero value is ready for use.
type Stabilizer struct{ rewordings uint8 }

// Next returns the Healthy condition to write, which is next or the stored condition. A change of
// the generation, the status, a path or a reason is always reported.
func (s *Stabilizer) Next(stored, next commonv1.Condition, now time.Time) commonv1.Condition {
	if stored.Equal(next) {
		return next
	}
	before, _ := parse(stored)
	after, _ := parse(next)
	sameWith := func(replace func(string) string) bool {
		return before.WithDetails(replace).Condition().Same(after.WithDetails(replace).Condition())
	}
	switch {
	// The placeholder makes hiding or revealing the details a change.
	case stored.ObservedGeneration != next.ObservedGeneration, stored.Reason != next.Reason, !sameWith(func(string) string { return "-" }):
		s.rewordings = 0
	case now.Sub(stored.LastTransitionTime.Time) >= rewordingInterval:
		// The stored message is old enough to be replaced.
	case s.rewordings == maxRewordings, sameWith(func(detail string) string { return identifier.ReplaceAllString(detail, "-") }):
		return stored
	default:
		s.rewordings++
	}
	return next
}
