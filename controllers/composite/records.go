// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/deletion"
	"github.com/crosswatch-io/crosswatch/internal/rollout"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// records returns the XR's next records. An incomplete pipeline leaves the deletions unchanged, and the
// revision changes only once the XR's reference has.
func (s *scope) records(ctx context.Context, healthy commonv1.Condition) xr.Records {
	r := s.xr.Records()
	r.ProtectedData = s.protectedData(ctx, r.ProtectedData)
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

// protectedData returns what deleting the XR would destroy. It never needs the pipeline, so that a paused or
// failing XR is protected too. If some resources are unknown, the result is no less than the stored one.
func (s *scope) protectedData(ctx context.Context, stored xr.ProtectedData) xr.ProtectedData {
	rules, err := s.ProtectionRules(ctx)
	if err != nil || s.before.IsDeleting() {
		return stored
	}
	if s.config.Group != v1.DefaultGroup {
		rules = rules.BesideCrossplane(func(kind schema.GroupKind) bool { return s.isXROrClaim(ctx, kind) })
	}
	resources, complete := s.resources(ctx, rules)
	if data := rules.DataOf(s.xr.Unstructured, resources); complete || data.Count >= stored.Count {
		return data
	}
	return stored
}

// resources returns the XR's resources that may be protected, newer versions first, and whether those are all.
func (s *scope) resources(ctx context.Context, rules *protect.Rules) (found []*unstructured.Unstructured, complete bool) {
	if !s.out.Complete {
		holds := s.xr.OwnHold() != nil
		found, complete = s.config.Composer.ReadResources(ctx, s.inputWithoutPipeline(), func(kind schema.GroupKind) bool { return holds || rules.MayProtect(kind) })
		s.keepsDependencies = true
		// kubectl replace removes the references, and only a run of the pipeline restores them.
		return found, complete && s.xr.ResourceRefsAppliedBy(v1.CompositeFieldManager)
	}
	for _, r := range s.out.Resources {
		if r.Object != nil {
			found = append(found, r.Object)
		}
	}
	for _, o := range s.out.Observed {
		if !slices.Contains(s.out.Deleted, o) {
			found = append(found, o.Object)
		}
	}
	return found, true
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
