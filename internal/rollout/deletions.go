// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// maxDeletions limits status.deletions.
const maxDeletions = 200

// A Deletion is an object that an XR would delete.
type Deletion struct {
	UID                        types.UID
	ResourceName, Kind, Effect string
	// Protected is true if the deletion needs a prune regardless of any rollout.
	Protected bool
}

// DeletionsOf describes an undesired resource and the composed resources below it.
func DeletionsOf(resources []xr.HeldResource) (deletions []Deletion) {
	protected := slices.ContainsFunc(resources, xr.HeldResource.NeedsPrune)
	for i, r := range resources {
		if i == 0 || r.ResourceName != "" {
			deletions = append(deletions, Deletion{UID: r.UID, ResourceName: r.ResourceName, Kind: r.Kind, Effect: string(r.Effect), Protected: protected})
		}
	}
	return deletions
}

// An Undesired is an object that an XR no longer desires, as it concerns the policy of one Composition.
type Undesired struct {
	Deletion

	Composition string
	// Causes is as in Judgment.
	Causes []types.UID
	// Held is true if the XR holds the object until the policy approves it. AwaitsPrune is true if it
	// holds the object for another reason that only a prune or a revert ends.
	Held, AwaitsPrune bool
	// Withheld is true if the object may be desired again once the XRs that are behind have moved.
	Withheld      bool
	InGracePeriod bool
	GracePeriod   time.Duration
}

// isUnapproved checks the policy again, because the XR has yet to learn of a new approval.
func (d *decision) isUnapproved(u Undesired) bool {
	return u.Held && !d.Policy.AllowsDeletion(u.ResourceName)
}

// totals sums deletions by their description, and counts each object once.
type totals struct {
	seen sets.Set[types.UID]
	rows map[v1alpha1.RolloutDeletion]v1alpha1.RolloutDeletion
}

func (t totals) add(deletion Deletion, state string, held bool, holder v1alpha1.RolloutObject, tenant string) {
	if t.seen.Has(deletion.UID) {
		return
	}
	t.seen.Insert(deletion.UID)
	key := v1alpha1.RolloutDeletion{ResourceName: deletion.ResourceName, Kind: deletion.Kind, Effect: deletion.Effect, Protected: deletion.Protected, State: state}
	row := cmp.Or(t.rows[key], key)
	if row.Total++; row.Total == 1 {
		row.Example, row.Tenant = holder, tenant
	}
	if held {
		row.Held++
	}
	t.rows[key] = row
}

// linkUndesired gives each member the undesired resources that its move may have caused.
func (d *decision) linkUndesired() {
	for _, report := range d.Reports {
		for _, u := range report.Undesired {
			for _, uid := range u.Causes {
				if m := d.members[uid]; m != nil && !u.AwaitsPrune && !d.Policy.Excludes(report.Tenant) {
					m.pending = append(m.pending, u)
				}
			}
		}
	}
}

func (d *decision) countUndesired() {
	for _, report := range d.Reports {
		for _, u := range report.Undesired {
			if u.Composition == d.spec.CompositionRef.Name {
				d.deletions.add(u.Deletion, d.stateOf(u, report.Tenant), true, report.XR, report.Tenant)
			}
		}
	}
}

func (d *decision) stateOf(u Undesired, tenant string) string {
	isBlamed := func(uid types.UID) bool { return d.isBlamed(d.members[uid], u.GracePeriod) }
	switch unapproved := d.isUnapproved(u); {
	case unapproved && !u.InGracePeriod && !d.Policy.Excludes(tenant) && slices.ContainsFunc(u.Causes, isBlamed):
		return v1alpha1.DeletionHalts
	case u.Withheld:
		return v1alpha1.DeletionKept
	case unapproved:
		return v1alpha1.DeletionUnapproved
	case u.AwaitsPrune, u.Held && u.Protected:
		return v1alpha1.DeletionAwaitsPrune
	}
	return v1alpha1.DeletionApproved
}

// isBlamed reports whether an omission follows from the member's present revision. A fix can take several
// reconciles to desire a resource again, so it has a grace period of its own.
func (d *decision) isBlamed(m *member, grace time.Duration) bool {
	switch {
	case m == nil, m.excluded:
		return false
	case d.target().IsWithdrawn() && d.target().State == v1alpha1.ReasonRolledBack:
		return m.Reason == v1alpha1.ReasonRolledBack && m.move == nil && d.hasElapsed(m.StartedAt, grace)
	case !m.inFleet || m.isBehind() || isReturn(m.Reason):
		return false
	case m.move == nil:
		return d.hasElapsed(m.StartedAt, grace)
	}
	return m.move.ArrivedAt != nil && d.hasElapsed(m.move.ArrivedAt.Time, grace) && d.isReconciled(m, m.move.ArrivedAt)
}

// countPredicted adds the deletions of a preview, and gives the unapproved ones the state.
func (d *decision) countPredicted(m *member, preview Preview, unapproved string) {
	for _, deletion := range preview.Deletions {
		state := unapproved
		if d.Policy.AllowsDeletion(deletion.ResourceName) {
			state = v1alpha1.DeletionApproved
		}
		d.deletions.add(deletion, state, false, v1alpha1.RolloutObject{RolloutXR: m.RolloutXR}, m.Tenant)
	}
}

func (d *decision) needsApproval(preview Preview) bool {
	return slices.ContainsFunc(preview.Deletions, func(deletion Deletion) bool { return !d.Policy.AllowsDeletion(deletion.ResourceName) })
}

func halts(row v1alpha1.RolloutDeletion) bool { return row.State == v1alpha1.DeletionHalts }

// listDeletions returns the next status.deletions. An entry that halted the rollout stays until it is
// approved or excluded, because the next XR could lose the same resource.
func (d *decision) listDeletions() []v1alpha1.RolloutDeletion {
	rows := slices.Collect(maps.Values(d.deletions.rows))
	for _, old := range d.status.Deletions {
		isSame := func(row v1alpha1.RolloutDeletion) bool { return row.ResourceName == old.ResourceName }
		if !halts(old) || d.Policy.AllowsDeletion(old.ResourceName) || d.Policy.Excludes(old.Tenant) ||
			slices.ContainsFunc(rows, func(row v1alpha1.RolloutDeletion) bool { return isSame(row) && halts(row) }) {
			continue
		}
		// After a restart, the same objects are in their grace period again.
		rows = append(slices.DeleteFunc(rows, func(row v1alpha1.RolloutDeletion) bool { return isSame(row) && row.Example == old.Example }), old)
	}
	order := []string{v1alpha1.DeletionHalts, v1alpha1.DeletionUnapproved, v1alpha1.DeletionAwaitsPrune, v1alpha1.DeletionKept, v1alpha1.DeletionApproved}
	slices.SortFunc(rows, func(a, b v1alpha1.RolloutDeletion) int {
		if c := cmp.Or(cmp.Compare(slices.Index(order, a.State), slices.Index(order, b.State)), cmp.Compare(a.ResourceName, b.ResourceName)); c != 0 {
			return c
		}
		return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b))
	})
	return first(rows, maxDeletions)
}

// describeDeletions returns the totals of the stored entries with the state.
func (d *decision) describeDeletions(state string) string {
	var parts []string
	for _, row := range d.status.Deletions {
		if row.State == state {
			parts = append(parts, describeDeletion(row))
		}
	}
	return event.JoinNames(parts, 2*maxListed)
}

// describeDeletion returns, for example, `12 objects of resource "cache" (destroying data)`.
func describeDeletion(row v1alpha1.RolloutDeletion) string {
	noun := "objects"
	if row.Total == 1 {
		noun = "object"
	}
	effect := map[xr.Effect]string{xr.EffectDestroys: " (destroying data)", xr.EffectOrphans: " (keeping data)"}[xr.Effect(row.Effect)]
	return fmt.Sprintf("%d %s of resource %q%s", row.Total, noun, row.ResourceName, effect)
}
