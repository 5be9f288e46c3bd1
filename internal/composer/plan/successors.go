// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/guard"
	"github.com/crosswatch-io/crosswatch/internal/composer/identity"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A successor is a new managed resource that may take over the external resource of an undesired one.

// A secretMove is a field in which a successor names another Secret than the resource that it replaces.
type secretMove struct {
	old       *model.Observation
	successor *model.Resource
	from, to  types.NamespacedName
}

// secretMoves returns the moves of the successors that have yet to be created.
func (p *planner) secretMoves() (moves []secretMove) {
	if len(p.Delete) == 0 || p.Job.XR.IsDeleting() {
		return nil
	}
	observed := p.Observed.ByIdentity()
	desired := map[model.Identity]bool{}
	byExternalName := map[string][]*model.Resource{}
	for _, res := range p.Apply {
		id := model.IdentityOf(res.Ref)
		desired[id] = true
		if observed[id] == nil && p.Observed.Adoptable[id] == nil && protection.IsManaged(res.Object) {
			name := externalNameOrDefault(res.Object)
			byExternalName[name] = append(byExternalName[name], res)
		}
	}
	for _, o := range p.Delete {
		for _, res := range byExternalName[externalNameOrDefault(o.Object)] {
			if p.takesOver(res, o) {
				moves = append(moves, secretMovesOf(o, res)...)
			}
		}
	}
	return slices.DeleteFunc(moves, func(m secretMove) bool { return desired[model.IdentityOf(model.SecretRef(m.to))] })
}

// externalNameOrDefault follows the providers, which default the external name to the object's.
func externalNameOrDefault(mr *unstructured.Unstructured) string {
	return cmp.Or(guard.ExternalNameOf(mr), mr.GetName())
}

// takesOver reports whether a resource with the object's external name would manage a password that the object did.
func (p *planner) takesOver(res *model.Resource, o *model.Observation) bool {
	changesKind := identity.HasName(o, res.Name) && identity.ChangesKind(p.Desired.Draft, o)
	isElsewhere := protection.AddressOf(res.Object).Compare(protection.AddressOf(o.Object)) == protection.Different
	if !changesKind && (isElsewhere || p.choosesOtherParent(res, o)) {
		return false
	}
	class := min(guard.ClassOf(&p.Job, p.Observed.Rules, &model.Node{Observation: o}), guard.ClassOf(&p.Job, p.Observed.Rules, desiredNode(res)))
	return class != protection.Exempt && !protection.IsObserver(o.Object)
}

// choosesOtherParent reports whether a reference or selector of the resource leads only to other servers among the XR's
// resources than the object's did. No provider has resolved it yet, so the addresses cannot tell.
func (p *planner) choosesOtherParent(res *model.Resource, o *model.Observation) bool {
	former := protection.ParentChoices(o.Object)
	for field, choice := range protection.ParentChoices(res.Object) {
		var alike []bool
		for _, old := range p.Observed.Composed {
			if !protection.IsManaged(old.Object) || old.Ref.Name != former[field].Name || old.Ref.GVK.GroupKind() == o.Ref.GVK.GroupKind() {
				continue
			}
			for _, next := range p.Apply {
				if next.Ref.GVK.GroupKind() == old.Ref.GVK.GroupKind() && choice.Matches(next.Object) {
					alike = append(alike, mayBeOne(next, old))
				}
			}
		}
		if len(alike) > 0 && !slices.Contains(alike, true) {
			return true
		}
	}
	return false
}

// mayBeOne reports whether a desired managed resource may have the external resource of a stored one of its kind.
func mayBeOne(res *model.Resource, o *model.Observation) bool {
	if model.IdentityOf(res.Ref) == model.IdentityOf(o.Ref) {
		return true
	}
	if address := protection.AddressOf(res.Object); address != nil {
		return address.Compare(protection.AddressOf(o.Object)) != protection.Different
	}
	return res.Ref.Name == externalNameOrDefault(o.Object)
}

func secretMovesOf(old *model.Observation, successor *model.Resource) (moves []secretMove) {
	former := map[string]types.NamespacedName{}
	for _, use := range protection.ManagedSecretUses(old.Object) {
		former[use.Path] = use.NamespacedName
	}
	kept := protection.NamedSecrets(old.Object)
	for _, to := range protection.ManagedSecretUses(successor.Object) {
		if from := former[to.Path]; to.IsReference() && from.Namespace != "" && to.Namespace != "" && !slices.Contains(kept, to.NamespacedName) {
			moves = append(moves, secretMove{old: old, successor: successor, from: from, to: to.NamespacedName})
		}
	}
	return moves
}

// awaitSecrets returns the obstacle of each successor that lacks a Secret, by resource name, and the cause of
// the hold of each object that they replace. A provider that finds no Secret may reset the password.
func (p *planner) awaitSecrets(moves []secretMove) (obstacles map[string]error, causes map[types.UID]string) {
	obstacles = map[string]error{}
	causes = map[types.UID]string{}
	for _, m := range moves {
		from := p.surroundings.Secrets[m.from]
		to := p.surroundings.Secrets[m.to]
		hasData := slices.ContainsFunc(from.Objects, func(o *model.Observation) bool { return o.Object.Object["data"] != nil })
		if len(to.Objects) > 0 || !hasData && from.Err == nil {
			continue
		}
		message := fmt.Sprintf("waiting for Secret %q, without which the provider may reset the password of the external resource of %s: "+
			"copy Secret %q to that name, with its type and without its owner references", m.to, m.old.Ref, m.from)
		public := append(p.PublicNames(), m.from.String(), m.to.String())
		obstacles[m.successor.Name] = errors.Join(obstacles[m.successor.Name], redact.SafeError(p.Desired.Pipeline.Secrets.TextExcept(message, public...)), from.Err, to.Err)
		causes[m.old.Object.GetUID()] = fmt.Sprintf("resource %q, which replaces it, waits for a Secret. The XR's Synced condition has the cause", m.successor.Name)
	}
	return obstacles, causes
}

// maxNamingDelay limits the wait for a successor's external name, which may keep removed access in force.
const maxNamingDelay = 5 * time.Minute

// awaitExternalNames delays the deletion of a managed resource while a possible successor has no external name.
// Until it has one, the check for a shared external resource cannot match.
func (p *planner) awaitExternalNames(in model.DeletionFacts, undesired []*model.Observation) {
	newest := map[protection.NameScope]*model.Node{}
	for _, n := range p.surroundings.Remaining.Nodes {
		if !awaitsExternalName(n) {
			continue
		}
		scope := protection.NameScopeOf(n.Object)
		if other := newest[scope]; other == nil || n.Object.GetCreationTimestamp().After(other.Object.GetCreationTimestamp().Time) {
			newest[scope] = n
		}
	}
	for i, o := range undesired {
		c := &in.Candidates[i]
		start := cmp.Or(c.StartedAt, in.Now)
		for j, n := range p.treeOf(o).Nodes {
			successor := newest[protection.NameScopeOf(n.Object)]
			if successor == nil || !c.Objects[j].MayBecomeShared() || !in.Now.Before(start.Add(maxNamingDelay)) {
				continue
			}
			// A creation timestamp has whole seconds.
			if !successor.Object.GetCreationTimestamp().Add(in.Window + time.Second).Before(start) {
				c.Awaited = cmp.Or(c.Awaited, fmt.Sprintf("%s has no external name yet, and may be the same external resource. "+
					"The XR waits for that name for at most %s", xr.IDOf(successor.Object), maxNamingDelay))
				p.wakeAt(start.Add(maxNamingDelay))
			}
		}
	}
}

func awaitsExternalName(n *model.Node) bool {
	hasFailed := xr.Of(n.Object).Condition(commonv1.TypeSynced).Status == corev1.ConditionFalse
	return protection.IsManaged(n.Object) && protection.AddressOf(n.Object) == nil && !hasFailed && !n.IsTerminating()
}
