// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

const (
	// maxLeaves limits the leaves that a message names.
	maxLeaves = 3
	// maxDepth limits the elements of a path. The last ones are kept.
	maxDepth = 10
	// maxDetail limits the detail of a leaf, in bytes.
	maxDetail = 512

	separator = " > "
)

// A leaf is an object that is not healthy for a reason of its own.
type leaf struct {
	// path leads to the object, as "Kind/name" elements. It is empty for the summarized object.
	path   []string
	reason string
	// detail may be empty. It can hold text that tenants are not allowed to read.
	detail string
}

// A Summary is the health of an object and of everything below it. It holds the failing leaves or,
// if there are none, the pending ones. The zero value is healthy. A Summary is immutable.
type Summary struct {
	failed bool
	leaves []leaf
	more   int // the number of leaves that are only counted
}

// Failed returns the Summary of an object that has failed.
func Failed(reason, detail string) Summary {
	return Summary{failed: true, leaves: []leaf{{reason: reasonOr(reason, "Failed"), detail: detail}}}
}

// Pending returns the Summary of an object that has not failed, but is not known to be healthy.
func Pending(reason, detail string) Summary {
	return Summary{leaves: []leaf{{reason: reasonOr(reason, reasonNotReady), detail: detail}}}
}

var validReason = regexp.MustCompile(`^[A-Za-z]\w{0,63}$`)

// reasonOr replaces free text, which some controllers put in a reason, because tenants see reasons.
func reasonOr(reason, fallback string) string {
	if validReason.MatchString(reason) {
		return reason
	}
	return fallback
}

// IsHealthy reports whether no leaf is failing or pending.
func (s Summary) IsHealthy() bool { return len(s.leaves) == 0 }

// And combines two summaries. Failing leaves hide pending ones, and those of s come first.
func (s Summary) And(other Summary) Summary {
	switch {
	case other.IsHealthy(), s.failed && !other.failed:
		return s
	case other.failed && !s.failed:
		return other
	}
	all := slices.Concat(s.leaves, other.leaves)
	named := min(len(all), maxLeaves)
	return Summary{failed: s.failed, leaves: all[:named], more: s.more + other.more + len(all) - named}
}

// At returns the Summary as the parent of the summarized object sees it.
func (s Summary) At(kind, name string) Summary {
	return s.mapLeaves(func(l *leaf) {
		if len(l.path) < maxDepth {
			l.path = append([]string{url.PathEscape(kind) + "/" + url.PathEscape(name)}, l.path...)
		}
	})
}

// WithDetails returns the Summary with each detail replaced by the result of replace.
func (s Summary) WithDetails(replace func(string) string) Summary {
	return s.mapLeaves(func(l *leaf) {
		if l.detail != "" {
			l.detail = replace(l.detail)
		}
	})
}

// WithoutDetails returns the Summary with paths and reasons only.
func (s Summary) WithoutDetails() Summary { return s.WithDetails(func(string) string { return "" }) }

func (s Summary) mapLeaves(change func(*leaf)) Summary {
	s.leaves = slices.Clone(s.leaves)
	for i := range s.leaves {
		change(&s.leaves[i])
	}
	return s
}

// Condition returns the Healthy condition. Its message has a line for each named leaf, such as
// "quota exceeded (ReconcileError at XNetwork/a > Subnet/b)", and a last line that counts the others.
func (s Summary) Condition() commonv1.Condition {
	if s.IsHealthy() {
		return commonv1.True(commonv1.TypeHealthy, commonv1.ReasonResourcesHealthy)
	}
	lines := make([]string, 0, len(s.leaves)+1)
	for _, l := range s.leaves {
		lines = append(lines, l.String())
	}
	if s.more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", s.more))
	}
	if s.failed {
		return commonv1.False(commonv1.TypeHealthy, commonv1.ReasonResourcesFailing, strings.Join(lines, "\n"))
	}
	return commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonResourcesPending, strings.Join(lines, "\n"))
}

func (l leaf) String() string {
	text := l.reason
	if len(l.path) > 0 {
		text += " at " + strings.Join(l.path, separator)
	}
	detail := strings.Join(strings.Fields(l.detail), " ")
	detail = textlimit.Truncate(detail, maxDetail)
	if detail == "" {
		return text
	}
	return detail + " (" + text + ")"
}

// A detail has no line break, and a reason or path has no parenthesis, so a detail cannot imitate
// the parts that tenants see.
var (
	leafLine  = regexp.MustCompile(`^(?:(.*) \()?(\w+)(?: at ([^()]+))?\)?$`)
	countLine = regexp.MustCompile(`^and (\d{1,9}) more$`)
)

// parse is the inverse of Summary.Condition. It returns false for any other condition.
func parse(c commonv1.Condition) (s Summary, ok bool) {
	if c.Reason != commonv1.ReasonResourcesFailing && c.Reason != commonv1.ReasonResourcesPending {
		return s, c.Reason == commonv1.ReasonResourcesHealthy && c.Status == corev1.ConditionTrue
	}
	s.failed = c.Status == corev1.ConditionFalse
	for line := range strings.SplitSeq(c.Message, "\n") {
		if count := countLine.FindStringSubmatch(line); count != nil {
			s.more, _ = strconv.Atoi(count[1]) // The pattern guarantees a number.
			continue
		}
		parts := leafLine.FindStringSubmatch(line)
		if parts == nil || len(s.leaves) == maxLeaves {
			return Summary{}, false
		}
		l := leaf{detail: parts[1], reason: parts[2]}
		if parts[3] != "" {
			l.path = strings.Split(parts[3], separator)
		}
		s.leaves = append(s.leaves, l)
	}
	return s, !s.IsHealthy()
}

// Progress returns the condition from which kstatus learns that the generation of healthy has not
// succeeded, or a zero condition if it has. The object is Stalled if stalledReason is not empty.
func Progress(healthy commonv1.Condition, stalledReason string) commonv1.Condition {
	if healthy.Status == corev1.ConditionTrue {
		return commonv1.Condition{}
	}
	first, _, _ := strings.Cut(healthy.Message, "\n")
	progress := commonv1.Reconciling(cmp.Or(stalledReason, healthy.Reason), first)
	if stalledReason != "" {
		progress.Type = commonv1.TypeStalled
	}
	return progress.WithObservedGeneration(healthy.ObservedGeneration)
}

// Paused returns Healthy and the progress condition for a paused XR or claim, whose resources the
// operator does not follow. Both keep the generation that was last reconciled, and the result of
// kstatus stays the same until the object is edited.
func Paused(previous []commonv1.Condition, generation int64) (healthy, progress commonv1.Condition) {
	status := commonv1.ConditionedStatus{Conditions: previous}
	// An object that was paused under Crossplane has no Healthy condition.
	ready := status.GetCondition(commonv1.TypeReady)
	last := cmp.Or(status.GetCondition(commonv1.TypeHealthy).ObservedGeneration, ready.ObservedGeneration)
	if last == 0 && ready.Status == corev1.ConditionTrue {
		last = generation
	}
	healthy = commonv1.Unknown(commonv1.TypeHealthy, commonv1.ReasonReconcilePaused, "Health is not assessed while reconciliation is paused.").
		WithObservedGeneration(last)
	if last != generation {
		return healthy, Progress(healthy, "")
	}
	if i := slices.IndexFunc(previous, commonv1.Condition.IsProgress); i >= 0 {
		progress = previous[i].WithMessage(healthy.Message)
	}
	return healthy, progress
}
