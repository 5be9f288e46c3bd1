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
	r, now := s.xr.Records(), s.config.Clock.Now()
	if last := findCondition(s.xr.Conditions(), commonv1.TypeHealthy); last != nil && last.Status == corev1.ConditionTrue && healthy.Status != corev1.ConditionTrue {
		r.HealthLostAt = metav1.NewMicroTime(now)
	}
	if s.revision != nil && s.revision.Name == s.xr.CompositionRevisionRef() {
		r.Revision = rollout.Assigned(s.rollout, s.xr, s.revision)
	}
	if s.out.Decision == nil {
		return r
	}
	l := deletion.Listing{Stored: r.Deletions, Decision: *s.out.Decision, Now: now, GracePeriod: s.deletions.grace}
	for _, o := range s.out.Observed {
		if o.Object.GetDeletionTimestamp() == nil && !slices.Contains(s.out.Deleted, o) {
			l.Remaining = append(l.Remaining, o.Object)
		}
	}
	r.Deletions = l.Deletions()
	return r
}

// awaitRecords extends the grace period of each candidate that the stored status does not list yet, so that
// no crash can hide a deletion from a rollout. A teardown must not depend on a writable status.
func (s *scope) awaitRecords(facts deletion.Input) {
	if len(facts.Candidates) == 0 || facts.Teardown {
		return
	}
	listed := sets.New[types.UID]()
	for _, d := range s.xr.Records().Deletions {
		listed.Insert(d.UID)
	}
	for i, c := range facts.Candidates {
		if !c.InGracePeriod && !listed.Has(c.Objects[0].UID) {
			facts.Candidates[i].InGracePeriod = true
			s.retryIn(minRequeueDelay) // Writing the record does not enqueue the XR.
		}
	}
}
