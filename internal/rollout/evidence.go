// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"time"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Report describes the reconciles of one XR in this process.
type Report struct {
	XR     v1alpha1.RolloutObject
	Tenant string
	// ReconciledAt is the start of the last reconcile after which the pipeline had nothing left to react to.
	ReconciledAt time.Time
	// ChangedAt is when the XR last wrote a resource whose status can hide a failed update for a while.
	ChangedAt time.Time
	// FailingSince is set from the time that Healthy turns False until it is True, with its message in Cause.
	// Failing is true while it is False, and Pending while it is Unknown.
	FailingSince     time.Time
	Failing, Pending bool
	Cause            string
	// LapsedAt is set while Healthy is Unknown, if it was True before and no user caused the change.
	LapsedAt time.Time
	// EditedAt is when a user created or last edited the XR before FailingSince. Edited is true if the XR has
	// not been healthy since.
	EditedAt time.Time
	Edited   bool
	// Undesired lists the undesired resources that concern a RolloutPolicy.
	Undesired []Undesired
}

// ObjectOf identifies an XR.
func ObjectOf(x xr.XR) v1alpha1.RolloutObject {
	return v1alpha1.RolloutObject{RolloutXR: v1alpha1.RolloutXR{Namespace: x.GetNamespace(), Name: x.GetName()}, APIVersion: x.GetAPIVersion(), Kind: x.GetKind()}
}

// Evidence summarizes the Reports of a member and its consumers.
type Evidence struct {
	// ReconciledAt is the earliest of theirs, and ChangedAt the latest. Edited is the member's.
	ReconciledAt, ChangedAt time.Time
	Edited                  bool
	// Broken is a consumer that has failed or lapsed since the move without an edit of its own, or nil.
	Broken *Report
	// Unsettled is true if a consumer is Pending.
	Unsettled bool
}

// Observe sets the member's Evidence. The consumers must be in a stable order.
func (m *Member) Observe(p *v1alpha1.RolloutPolicy, own *Report, consumers []*Report) {
	m.Evidence = Evidence{ReconciledAt: own.ReconciledAt, ChangedAt: own.ChangedAt, Edited: own.Edited}
	for _, c := range consumers {
		if p.Excludes(c.Tenant) {
			continue
		}
		if c.ReconciledAt.Before(m.ReconciledAt) {
			m.ReconciledAt = c.ReconciledAt
		}
		if c.ChangedAt.After(m.ChangedAt) {
			m.ChangedAt = c.ChangedAt
		}
		if m.Unsettled = m.Unsettled || c.Pending; m.broke(c) && (m.Broken == nil || c.Failing && !m.Broken.Failing) {
			m.Broken = c
		}
	}
}

// broke reports whether the consumer failed or lapsed after a move of the member, with no edit in between.
func (m *Member) broke(consumer *Report) bool {
	follows := func(move time.Time) bool {
		return !consumer.FailingSince.Before(move) && consumer.EditedAt.Before(move)
	}
	return follows(m.LeftAt) || follows(m.StartedAt) || consumer.LapsedAt.After(m.LeftAt)
}

// verdict returns the health of the member together with its consumers.
func (m *Member) verdict() Health {
	switch {
	case m.Broken == nil || m.Health == Failing:
		return m.Health
	case m.Broken.Failing:
		return Failing
	}
	return Pending
}

// pendingSince returns when the verdict became Pending, or zero if that is unknown.
func (m *Member) pendingSince() time.Time {
	if m.Health == Healthy && m.Broken != nil {
		return cmp.Or(m.Broken.LapsedAt, m.Broken.FailingSince)
	}
	return m.HealthSince
}

// isBeingEdited reports whether a member that is Pending only works on an edit, which is no sign of a bad
// revision.
func (m *Member) isBeingEdited() bool { return m.Broken == nil && (m.Edited || m.HealthSince.IsZero()) }
