// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// records returns the XR's next records. An incomplete pipeline leaves the deletions unchanged, and the
// revision changes only once the XR's reference has.
func (s *scope) records(healthy commonv1.Condition) xr.Records {
	r := s.xr.Records()
	if last := findCondition(s.xr.Conditions(), commonv1.TypeHealthy); last != nil && losesHealth(*last, healthy) {
		r.HealthLostAt = metav1.NewMicroTime(s.config.Clock.Now())
	}
	if s.revision != nil && s.revision.Name == s.xr.CompositionRevisionRef() {
		r.Revision = rollout.Assigned(s.rollout, s.xr, s.revision)
	}
	if s.out.Decision == nil {
		return r
	}
	l := deletion.Listing{Stored: r.Deletions, Decision: *s.out.Decision, GracePeriod: s.deletions.grace}
	for _, o := range s.out.Observed {
		if o.Object.GetDeletionTimestamp() == nil && !slices.Contains(s.out.Deleted, o) {
			l.Remaining = append(l.Remaining, o.Object)
		}
	}
	r.Deletions = l.Deletions()
	return r
}

// losesHealth also counts the end of a pause, so that no deadline includes the time in which health was not assessed.
func losesHealth(last, next commonv1.Condition) bool {
	resumes := last.Reason == commonv1.ReasonReconcilePaused && next.Reason != last.Reason
	return next.Status != corev1.ConditionTrue && (last.Status == corev1.ConditionTrue || resumes)
}

// decideOnRecords extends the grace period of each due resource that the stored status does not list yet, so
// that no crash can hide a deletion from a rollout. A teardown must not depend on a writable status.
func (s *scope) decideOnRecords(facts deletion.Input) deletion.Decision {
	decision := deletion.Decide(facts)
	if facts.Teardown || !slices.ContainsFunc(decision.Verdicts, deletion.Verdict.IsDue) {
		return decision
	}
	listed := sets.New[types.UID]()
	for _, d := range s.xr.Records().Deletions {
		listed.Insert(d.UID)
	}
	for i, v := range decision.Verdicts {
		if c := &facts.Candidates[i]; v.IsDue() && !listed.Has(c.Objects[0].UID) {
			c.InGracePeriod = true
			s.retryIn(minRequeueDelay) // Writing the record does not enqueue the XR.
		}
	}
	return deletion.Decide(facts)
}
