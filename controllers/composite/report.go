// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
)

// maxWritingReconciles is the number of consecutive reconciles with writes after which one counts toward
// the gate of a rollout anyway. Some pipelines never come to rest.
const maxWritingReconciles = 5

// rolloutState is what an XR keeps for rollouts. Any XR can be the consumer of one that moves.
type rolloutState struct {
	report      rollout.Report
	writing     int
	outlooks    map[string]outlook // see foresee
	attribution attribution
}

func (r *rolloutState) recordEdit(now time.Time) {
	if r.report.Edited = true; r.report.FailingSince.IsZero() {
		r.report.EditedAt = now
	}
}

// publishReport ends a reconcile that began at the given time.
func (s *scope) publishReport(o outcome, began time.Time) {
	state, report := &s.state.rollout, &s.state.rollout.report
	if report.XR.Name == "" {
		report.XR, report.EditedAt = rollout.ObjectOf(s.xr), s.xr.GetCreationTimestamp().Time
		if c := findCondition(s.before.Conditions(), commonv1.TypeHealthy); c != nil && c.Status == corev1.ConditionFalse {
			report.FailingSince = c.LastTransitionTime.Time
		}
	}
	if s.wroteLagging() {
		report.ChangedAt = s.config.Clock.Now()
	}
	if !o.isAborted() {
		if s.out.Decision == nil {
			report.Undesired = nil // A paused XR must not stall a rollout. Its holds stay in its status.
		}
		if state.writing++; !s.written.object && len(s.out.Wrote) == 0 || state.writing > maxWritingReconciles {
			report.ReconciledAt, state.writing = began, 0
		}
		s.reportHealth(report)
	}
	report.Tenant = v1.TenantOf(s.xr)
	s.config.Rollouts.Publish(s.state.uid, new(*report))
}

func (s *scope) reportHealth(report *rollout.Report) {
	healthy := findCondition(s.conditions, commonv1.TypeHealthy)
	if healthy == nil {
		return
	}
	report.Pending = healthy.Status == corev1.ConditionUnknown
	if !report.Pending || report.Edited || s.xr.Paused() || s.xr.IsDeleting() {
		report.LapsedAt = time.Time{}
	} else if last := findCondition(s.before.Conditions(), commonv1.TypeHealthy); last != nil && last.Status == corev1.ConditionTrue {
		report.LapsedAt, report.Cause = s.config.Clock.Now(), healthy.Message
	}
	switch report.Failing = healthy.Status == corev1.ConditionFalse; {
	case report.Failing:
		report.FailingSince, report.Cause = cmp.Or(report.FailingSince, s.config.Clock.Now()), healthy.Message
	case healthy.Status == corev1.ConditionTrue:
		report.FailingSince, report.Cause, report.Edited = time.Time{}, "", false
	}
}

func (s *scope) wroteLagging() bool {
	wrote := make(map[render.Identity]bool, len(s.out.Wrote))
	for _, w := range s.out.Wrote {
		wrote[render.IdentityOf(w.Reference)] = true
	}
	return len(wrote) > 0 && slices.ContainsFunc(s.out.Resources, func(r composer.ComposedStatus) bool {
		return r.Object != nil && wrote[render.IdentityOf(r.Ref)] && health.CanLag(nil, r.Object)
	})
}
