// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// maxDeletions limits status.deletions.
const maxDeletions = 200

// maxLostKeys limits the lostKeys of one entry, in bytes.
const maxLostKeys = 256

// A Deletion is an object that an XR would delete, or from which it would delete keys.
type Deletion struct {
	UID                        types.UID
	ResourceName, Kind, Effect string
	// Protected is true if the object holds data, and NeedsPrune if no approval of a rollout deletes it.
	Protected, NeedsPrune bool
	// LostKeys describes the keys, and is empty if the whole object would be deleted.
	LostKeys string
}

// DeletionOfKeys describes a protected Release or Workspace that would lose values or variables.
func DeletionOfKeys(uid types.UID, resourceName, kind string, keys []string) Deletion {
	return Deletion{
		UID: uid, ResourceName: resourceName, Kind: kind, Effect: v1alpha1.EffectLosesKeys, Protected: true, LostKeys: strings.Join(keys, ", "),
	}
}

// DeletionsOf describes an undesired resource and the composed resources below it.
func DeletionsOf(resources []xr.HeldResource, needsPrune bool) (deletions []Deletion) {
	for i, r := range resources {
		if i == 0 || r.ResourceName != "" {
			deletions = append(deletions, Deletion{
				UID: r.UID, ResourceName: r.ResourceName, Kind: r.Kind, Effect: string(r.Effect), Protected: r.Reason == xr.HoldProtected, NeedsPrune: needsPrune,
			})
		}
	}
	return deletions
}

// totals sums deletions by their description, and counts each object once.
type totals struct {
	seen sets.Set[types.UID]
	rows map[v1alpha1.RolloutDeletion]v1alpha1.RolloutDeletion
}

func (t totals) add(deletion Deletion, state string, started bool, holder v1alpha1.RolloutObject, tenant string) {
	if t.seen.Has(deletion.UID) {
		return
	}
	t.seen.Insert(deletion.UID)
	key := v1alpha1.RolloutDeletion{
		ResourceName: deletion.ResourceName, Kind: deletion.Kind, Effect: deletion.Effect, Protected: deletion.Protected, NeedsPrune: deletion.NeedsPrune, State: state,
	}
	row := cmp.Or(t.rows[key], key)
	row.Total++
	if row.Total == 1 {
		row.Example = holder
		row.Tenant = tenant
		row.LostKeys = textlimit.Truncate(deletion.LostKeys, maxLostKeys)
	}
	if started {
		row.Started++
	}
	t.rows[key] = row
}

// countStarted adds the deletions that the trials see, and all others that await a prune.
func (d *decision) countStarted() {
	for _, m := range d.fleet {
		for _, o := range m.deletions {
			if m.openMove() != nil {
				d.addStarted(o, d.stateOf(m, o))
			}
		}
	}
	for _, m := range d.all {
		state := v1alpha1.DeletionAwaitsPrune
		if m.isBehind() {
			state = v1alpha1.DeletionAwaitsMove // A prune could destroy data that the target desires.
		}
		for _, deletion := range m.Deletions {
			if deletion.State == xr.DeletionAwaitsPrune {
				d.addStarted(observed{Deletion: deletion, in: v1alpha1.RolloutObject{RolloutXR: m.RolloutXR}, tenant: m.Tenant}, state)
			}
		}
	}
}

func (d *decision) addStarted(o observed, state string) {
	deletion := Deletion{
		UID: o.UID, ResourceName: o.ResourceName, Kind: o.Kind, Effect: string(o.Effect), Protected: o.Protected,
		NeedsPrune: o.State == xr.DeletionAwaitsPrune && state != v1alpha1.DeletionAwaitsMove,
	}
	d.deletions.add(deletion, state, true, o.in, o.tenant)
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
		isListed := func(row v1alpha1.RolloutDeletion) bool { return halts(row) && row.ResourceName == old.ResourceName }
		if halts(old) && !d.Policy.AllowsDeletion(old.ResourceName) && !d.Policy.Excludes(old.Tenant) && !slices.ContainsFunc(rows, isListed) {
			rows = append(rows, old)
		}
	}
	order := []string{v1alpha1.DeletionHalts, v1alpha1.DeletionUnapproved, v1alpha1.DeletionAwaitsPrune, v1alpha1.DeletionAwaitsMove, v1alpha1.DeletionApproved}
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
	return textlimit.JoinNames(parts, 2*maxListed)
}

// describeDeletion returns, for example, `12 objects of resource "cache" (destroying data)`.
func describeDeletion(row v1alpha1.RolloutDeletion) string {
	noun := "objects"
	if row.Total == 1 {
		noun = "object"
	}
	if row.Effect == v1alpha1.EffectLosesKeys {
		return fmt.Sprintf("values or variables (%s) from %d %s of resource %q", row.LostKeys, row.Total, noun, row.ResourceName)
	}
	var effect string
	switch {
	case row.Protected && xr.Effect(row.Effect) == xr.EffectDestroys:
		effect = " (destroying data)"
	case row.Protected && xr.Effect(row.Effect) == xr.EffectOrphans:
		effect = " (keeping data)"
	}
	return fmt.Sprintf("%d %s of resource %q%s", row.Total, noun, row.ResourceName, effect)
}

// skipsRevision reports whether the member would have used other content without the policy, on its way to
// the revision that it selects.
func (d *decision) skipsRevision(m *member) bool {
	own := d.Revisions.Named(m.Revision)
	selected := d.Revisions.Named(m.selected)
	return slices.ContainsFunc(d.Revisions, func(r v1.CompositionRevision) bool {
		content := d.contentOf(r.Name)
		return content != m.content && content != m.wanted && isNewer(&r, own) && isNewer(selected, &r) && matches(m.selector(), &r)
	})
}
