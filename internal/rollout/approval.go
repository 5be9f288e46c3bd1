// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// IsRevert reports whether the target was stable before, or has returned since its deletions were approved.
// spec.approval.allowDeletions then has no effect, because it may date from an earlier rollout, which
// deleted other resources.
func IsRevert(p *v1alpha1.RolloutPolicy) bool {
	s := &p.Status
	if approval := findApproval(s, s.TargetRevision); approval != nil && approval.Expired {
		return true
	}
	n := completions(s.History, s.TargetRevision)
	// A stable revision that was derived from the XRs has no record.
	return n > 1 || s.CompletedAt == nil && (n == 1 || s.IsTargetStable() && len(s.History) > 0)
}

// recordApproval binds a new approval of deletions to the current number of its revision.
// Entries are never removed: a revert recreates even a garbage collected revision with the same name.
func (d *decision) recordApproval() {
	a, s := d.spec.Approval, d.status
	if a == nil || !a.AllowDeletions || findApproval(s, a.Revision) != nil {
		return
	}
	entry := v1alpha1.RolloutDeletionApproval{Revision: a.Revision}
	switch r, phase := d.Revisions.Named(a.Revision), lastPhase(d.Policy, a.Revision); {
	case r == nil && phase == "", phase == v1alpha1.RolloutRolledBack && s.IsTargetStable():
		return // The approval may arrive before the edit that creates the revision, or retries a withdrawn one.
	case r != nil:
		entry.Number = r.Spec.Revision
	}
	s.DeletionApprovals = append(s.DeletionApprovals, entry)
}

// expireApproval expires the target's approval after a revert, which gives the revision a new number.
// The number also reveals a revert that was superseded before the controller saw it.
func (d *decision) expireApproval() {
	approval, target := findApproval(d.status, d.status.TargetRevision), d.Revisions.Named(d.status.TargetRevision)
	if approval != nil && target != nil && (target.Spec.Revision != approval.Number || IsRevert(d.Policy)) {
		approval.Expired = true
	}
}

// findApproval returns a pointer into the status, or nil.
func findApproval(s *v1alpha1.RolloutPolicyStatus, name string) *v1alpha1.RolloutDeletionApproval {
	if i := slices.IndexFunc(s.DeletionApprovals, func(a v1alpha1.RolloutDeletionApproval) bool { return a.Revision == name }); i >= 0 {
		return &s.DeletionApprovals[i]
	}
	return nil
}

func completions(history []v1alpha1.RolloutRecord, name string) (n int) {
	for _, record := range history {
		if record.Revision == name && record.Phase == v1alpha1.RolloutComplete {
			n++
		}
	}
	return n
}
