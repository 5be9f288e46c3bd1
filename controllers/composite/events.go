// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

const actionCompose = "Compose"

// recordEvents records events for new function results and changed conditions. Each event costs a
// write, so the first reconcile after a restart records none unless it changed the XR's status.
func (s *scope) recordEvents(o outcome) {
	if o.ending == endOutdated || o.ending == endNotFound {
		return // a retry records them
	}
	last := s.state.swapResults(s.out.Results)
	known := findCondition(s.before.Conditions(), commonv1.TypeSynced)
	if last == nil && known != nil && !s.written.status {
		return
	}
	for _, result := range newResults(last, s.out.Results) {
		s.event(result.EventType(), result.Reason, result.Note())
		s.recordClaimEvent(result)
	}
	if o.isReported() {
		s.recordConditionEvents()
	}
}

// recordConditionEvents records an event for each condition that this reconcile changed.
func (s *scope) recordConditionEvents() {
	for _, c := range s.conditions {
		old := findCondition(s.before.Conditions(), c.Type)
		isNew := conditionChanged(old, c) || old == nil && isSafeguardCondition(c)
		if c.Type == commonv1.TypeSynced && !isWaiting(c) {
			// Report recovery even if the XR was waiting between the failure and now.
			isNew = isNew || s.state.failureReported && c.Status == corev1.ConditionTrue
			s.state.failureReported = c.Status == corev1.ConditionFalse && c.Reason != commonv1.ReasonReconcilePaused
		}
		if c.Type == commonv1.TypeHealthy {
			isNew = s.healthChanged(old, c)
		}
		if isNew {
			s.event(eventTypeOf(c), cmp.Or(c.Reason, c.Type), noteOfCondition(c))
		}
	}
}

func isWaiting(c commonv1.Condition) bool {
	return c.Type == commonv1.TypeSynced && c.Status == corev1.ConditionUnknown
}

// healthChanged reports whether a resource has started to fail. The XR's own failure has the event of
// Synced, and the other transitions occur in every update.
func (s *scope) healthChanged(old *commonv1.Condition, c commonv1.Condition) bool {
	return c.Status == corev1.ConditionFalse && (old == nil || old.Status != c.Status) && isSynced(s.xr)
}

// conditionChanged reports whether the transition from old to c warrants an event. Normally the
// status or reason must differ, and initial conditions are ignored. A false Synced or Responsive
// condition is reported even initially, and a false Synced also when its message changes.
// Waiting is never reported, nor is FatalError, which the Synced event covers.
func conditionChanged(old *commonv1.Condition, c commonv1.Condition) bool {
	switch {
	case isWaiting(c), c.IsProgress(), c.Reason == commonv1.ReasonFatalError:
		return false
	case c.Type == commonv1.TypeSynced && c.Status != corev1.ConditionTrue:
		return old == nil || !old.Same(c)
	case c.Type == commonv1.TypeResponsive && old == nil:
		return c.Status != corev1.ConditionTrue
	case old == nil || isWaiting(*old):
		return false
	}
	return old.Status != c.Status || old.Reason != c.Reason
}

func eventTypeOf(c commonv1.Condition) string {
	if c.Status == corev1.ConditionTrue && !isSafeguardCondition(c) || c.Reason == commonv1.ReasonReconcilePaused {
		return corev1.EventTypeNormal
	}
	return corev1.EventTypeWarning
}

func noteOfCondition(c commonv1.Condition) string {
	note := fmt.Sprintf("%s is %s", c.Type, c.Status)
	if c.Message != "" {
		note += ": " + c.Message
	}
	return note
}

func (s *scope) event(eventType, reason, note string) {
	event.Record(s.config.Events, s.before.Unstructured, eventType, reason, actionCompose, note)
}

// newResults returns the distinct results whose hash is not in last.
func newResults(last map[uint64]struct{}, results []pipeline.Result) []pipeline.Result {
	reported := map[uint64]struct{}{}
	var out []pipeline.Result
	for _, result := range results {
		hash := hashOf(result)
		_, old := last[hash]
		_, again := reported[hash]
		if !old && !again {
			reported[hash] = struct{}{}
			out = append(out, result)
		}
	}
	return out
}
