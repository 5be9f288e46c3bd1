// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// Health is the Healthy condition of an XR's current generation.
type Health uint8

// The values of Health.
const (
	Pending Health = iota
	Healthy
	Failing
)

// A Member is an XR that a policy governs.
type Member struct {
	v1alpha1.RolloutXR

	UID        types.UID
	Generation int64
	Created    time.Time
	Labels     labels.Set
	// Tenant is the namespace of the XR or its claim, or "".
	Tenant string
	// Selector is the XR's revision selector, or nil.
	Selector         labels.Set
	Paused, Deleting bool

	// Record has the revision that the XR uses, even if the XR has no condition yet.
	Record
	// Reference is the revision in the spec, which changes before Revision does.
	Reference string

	Health      Health
	HealthSince time.Time
	// Cause is the message of the Healthy condition.
	Cause string
	// Stale is true if the XR's status may date from before the operator started. The caller sets it.
	Stale bool
	// The caller sets Evidence for the members that have a move or an unfinished Record.
	Evidence
}

// MemberOf returns false for an XR that the policy does not govern: it uses another Composition, has
// the Manual update policy, or has no revision yet.
func MemberOf(p *v1alpha1.RolloutPolicy, x xr.XR, d *v1.CompositeResourceDefinition) (Member, bool) {
	assigned, healthy, composition := recordOf(p, x), conditionOf(x, commonv1.TypeHealthy), p.Spec.CompositionRef.Name
	m := Member{
		RolloutXR: v1alpha1.RolloutXR{Namespace: x.GetNamespace(), Name: x.GetName()},
		UID:       x.GetUID(), Generation: x.GetGeneration(), Created: x.GetCreationTimestamp().Time,
		Labels: x.GetLabels(), Tenant: v1.TenantOf(x), Selector: x.CompositionRevisionSelector(),
		Paused: x.Paused() || healthy.Reason == commonv1.ReasonReconcilePaused,
		Record: assigned, Deleting: x.IsDeleting(),
		Reference: x.CompositionRevisionRef(), Cause: healthy.Message,
	}
	m.Revision = cmp.Or(assigned.Revision, m.Reference)
	// The switch changes the generation, so a condition from before it never counts.
	if healthy.ObservedGeneration == m.Generation {
		m.Health = map[corev1.ConditionStatus]Health{corev1.ConditionTrue: Healthy, corev1.ConditionFalse: Failing}[healthy.Status]
		m.HealthSince = healthy.LastTransitionTime.Time
	}
	// An XR has no Composition from kubectl replace until its next reconcile.
	named := revision.NamedComposition(x, d)
	uses := named == composition || named == "" && revision.IsNameOf(assigned.Revision, composition)
	hasRevision := assigned.Revision != "" || m.Reference != "" && x.EverComposed()
	return m, uses && hasRevision && !revision.IsManual(x, d)
}

func (m *Member) selector() labels.Selector { return labels.ValidatedSetSelector(m.Selector) }

// A Verdict classifies the preview of an XR on another revision.
type Verdict uint8

// The values of Verdict.
const (
	// Unknown means that no preview has had a result yet.
	Unknown Verdict = iota
	Unchanged
	Changes
	// Deletes means that the revision deletes a resource that the XR's current one keeps.
	Deletes
	// Fails means that the preview fails, but passes on the stable revision.
	Fails
	// Broken means that the preview fails regardless of the revision.
	Broken
)

// A Subject is an XR on a revision.
type Subject struct {
	UID      types.UID
	Revision string
}

// A Preview is the predicted first reconcile of a Subject.
type Preview struct {
	Verdict Verdict
	// Message is the error.
	Message string
	// Deletions is set for the verdict Deletes.
	Deletions []Deletion
	// StableDeletes is true if the stable revision would delete all of those resources too.
	StableDeletes bool
	// Settles is as in v1alpha1.RolloutMove.
	Settles bool
	// At is when the preview started.
	At time.Time
	// Fresh is true if the preview has just run. An XR moves only on a fresh preview.
	Fresh bool
}
