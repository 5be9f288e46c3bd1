// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// secretFacts has what the plan knows about the resources that name the XR's undesired Secrets.
type secretFacts struct {
	// kept has the Secrets of the orphaning managed resources that leave with them.
	kept map[types.NamespacedName]bool
	// known has the UIDs of the objects under the root XR, except those that leave and orphan.
	known map[types.UID]bool
}

func (p *planner) gatherSecretFacts(undesired []*model.Observation) secretFacts {
	facts := secretFacts{kept: map[types.NamespacedName]bool{}, known: map[types.UID]bool{}}
	if len(undesired) == 0 {
		return facts
	}
	leaving := p.Delete
	if p.Job.XR.IsDeleting() {
		leaving = p.Observed.Composed
	}
	for _, o := range leaving {
		for _, n := range p.treeOf(o).Nodes {
			facts.known[n.Object.GetUID()] = !protection.Orphans(n.Object) && !protection.IsKept(n.Object)
			if guard.KeepsSecrets(&p.Job, p.Observed.Rules, n) {
				for _, use := range protection.ManagedSecretUses(n.Object) {
					facts.kept[use.NamespacedName] = true
				}
			}
		}
	}
	for _, n := range p.surroundings.Remaining.Nodes {
		facts.known[n.Object.GetUID()] = true
	}
	return facts
}

// keeps reports whether the object has a Secret or an external resource that must stay. The label of a Secret
// does not count if its managed resource stays, because it may be behind an update of that resource.
func (f secretFacts) keeps(o *model.Observation) bool {
	name, isSecret := protection.SecretOf(o.Object)
	if o.IsTerminating() {
		return false
	}
	if !isSecret || isRivaled(o) {
		return protection.IsKept(o.Object)
	}
	outlastsItsKeeper := protection.IsKept(o.Object) && !f.known[xr.KeptFor(o.Object)]
	return outlastsItsKeeper || f.kept[name] || f.kept[types.NamespacedName{Name: name.Name}]
}

// keepWrites replaces deleteWrites for an object whose Secret or external resource must stay.
func keepWrites(job *model.Job, o *model.Observation) []model.Write {
	if protection.IsSecret(o.Object) {
		return []model.Write{detach(o)}
	}
	return append([]model.Write{{Op: model.Orphan, Object: o, Patch: protection.KeepPatch(o.Object)}}, deleteWrites(job, model.Delete, o)...)
}
