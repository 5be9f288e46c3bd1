// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package handback

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/plugin/migration/finding"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// CheckUnlisted is the Check of a leftover that names a kind which could not be listed.
const CheckUnlisted = "Unlisted"

// Leftovers returns a Warning for each XR, claim and managed resource that is pinned, detached or set to
// orphan since a rollback, and for both managed resources of a duplicated external resource. It only reads,
// needs neither engine, and reads no Secrets. A kind of managed resource that it cannot list is a Warning
// too, and any other failure is an error.
func Leftovers(ctx context.Context, clients Clients, options Options) (Plan, error) {
	in := &inspection{Clients: clients, Options: options}
	if err := in.load(ctx); err != nil {
		return Plan{}, err
	}
	all, err := in.listManaged(ctx)
	if err != nil {
		return Plan{}, err
	}
	var pinned []composite
	xrs := map[types.UID]composite{}
	for i := range in.xrds {
		composites, claims, err := in.instances(ctx, &in.xrds[i])
		if err != nil {
			return Plan{}, err
		}
		all = append(all, claims...)
		for _, c := range composites {
			all = append(all, c.object)
			xrs[c.GetUID()] = c
			if c.isPinnedByRollback() {
				pinned = append(pinned, c)
			}
		}
	}
	owned := newForest(all)
	for _, c := range pinned {
		in.addLeftover("Pinned", c.object, c.pinDetail(protectedData(owned.tree(c.object))),
			"A rollback has pinned it, so it follows no change of its Composition.", in.howToUnpin(c))
	}
	in.reportResources(all, owned, findUnused(all, owned, xrs))
	return in.plan, nil
}

func (in *inspection) addLeftover(check string, o object, detail, message, remedy string) {
	p := finding.Problem{Severity: finding.Warning, Check: check, Message: message, Fix: remedy}
	in.plan.Findings = append(in.plan.Findings, Finding{Problem: p, Object: o.String(), Detail: detail})
}

// listManaged returns the managed resources of all providers.
func (in *inspection) listManaged(ctx context.Context) (all []object, _ error) {
	// Only aggregated APIs fail their discovery, and those serve no managed resources.
	served, err := in.Discovery.ServerPreferredResources()
	if len(served) == 0 {
		return nil, fmt.Errorf("cannot discover the kinds of managed resources: %w", err)
	}
	for _, list := range served {
		for _, r := range list.APIResources {
			if !slices.Contains(r.Categories, "managed") {
				continue
			}
			found, err := in.list(ctx, schema.FromAPIVersionAndKind(list.GroupVersion, r.Kind).GroupVersion().WithResource(r.Name), metav1.ListOptions{})
			if err != nil {
				in.add(finding.Warning, CheckUnlisted, r.Kind+" of "+list.GroupVersion, fmt.Sprintf("This list may lack objects of that kind: %v.", err),
					"Resolve the error, and run kubectl crosswatch check before you delete a detached resource.")
			}
			all = append(all, found...)
		}
	}
	return all, nil
}

// isPinnedByRollback reports whether the rollback still manages the update policy. The field
// manager changes when a user sets another policy.
func (c composite) isPinnedByRollback() bool {
	return slices.ContainsFunc(xr.ManagedFields(c.claimAndXR()[0].Unstructured), func(e xr.ManagedFieldsEntry) bool {
		return e.Manager == fieldManager && e.Applied && e.Owns(c.pathOf(fieldPolicy)...)
	})
}

// A forest has objects by the UID of their controller, and XRs also by the identity of their claim.
type forest map[any][]object

func newForest(objects []object) forest {
	f := forest{}
	for _, o := range objects {
		if owner := metav1.GetControllerOf(o); owner != nil {
			f[owner.UID] = append(f[owner.UID], o)
		} else if claim := model.ClaimOf(o.Unstructured); claim.Name != "" {
			f[model.IdentityOf(claim)] = append(f[model.IdentityOf(claim)], o)
		}
	}
	return f
}

// tree returns top, followed by the objects that would be deleted with it.
func (f forest) tree(top object) []object {
	tree := []object{top}
	for i := 0; i < len(tree); i++ {
		for _, o := range slices.Concat(f[tree[i].GetUID()], f[model.IdentityOf(model.ReferenceTo(tree[i].Unstructured))]) {
			if o.GetUID() != top.GetUID() { // Each object has one owner, so a cycle passes through top.
				tree = append(tree, o)
			}
		}
	}
	return tree
}

// protectedData names the objects that would lose data if the tree were deleted. It uses the
// built-in list of protected kinds, because a rollback removes the list in the XR's status.
func protectedData(tree []object) string {
	var names []string
	for _, o := range tree {
		if protection.NewRules(nil).LosesData(tree[0].Unstructured, o.Unstructured) && !protection.OrphansWithXR(o.Unstructured) {
			names = append(names, xr.IDOf(o.Unstructured).String())
		}
	}
	return textlimit.JoinNames(names, maxNamed)
}

func (o object) wasDetached() bool { return o.GetAnnotations()[v1.AnnotationDetached] != "" }

func (o object) isDetached() bool { return o.wasDetached() && metav1.GetControllerOf(o) == nil }

func (o object) isOrphanedByRollback() bool {
	return protection.Orphans(o.Unstructured) && slices.Contains(o.policyManagers(), fieldManager)
}

func (o object) destroys() bool {
	return protection.IsManaged(o.Unstructured) && !protection.Orphans(o.Unstructured)
}

// findUnused returns the objects that are detached or that their XR no longer references, and those below
// them. Of two references with one resource name, Crossplane drops the first and leaves its object.
func findUnused(all []object, owned forest, xrs map[types.UID]composite) sets.Set[types.UID] {
	tops := slices.DeleteFunc(slices.Clone(all), func(o object) bool { return !o.isDetached() })
	for uid, c := range xrs {
		refs := c.xr().ResourceRefs()
		for _, o := range owned[uid] {
			if !slices.ContainsFunc(refs, c.refersTo(o)) {
				tops = append(tops, o)
			}
		}
	}
	unused := sets.New[types.UID]()
	for _, top := range tops {
		for _, o := range owned.tree(top) {
			unused.Insert(o.GetUID())
		}
	}
	return unused
}

// findSharers maps managed resources to another one with the same external resource. It omits a pair that is
// in use and that no rollback has touched, such as a resource and its observer.
func findSharers(all []object, unused sets.Set[types.UID]) map[types.UID]object {
	byName := map[protection.Name][]object{}
	for _, o := range all {
		if address := protection.AddressOf(o.Unstructured); address != nil {
			byName[address.Name()] = append(byName[address.Name()], o)
		}
	}
	sharers := map[types.UID]object{}
	for _, o := range all {
		if !unused.Has(o.GetUID()) && !o.wasDetached() && !o.isOrphanedByRollback() {
			continue
		}
		address := protection.AddressOf(o.Unstructured)
		for _, other := range byName[address.Name()] {
			if other.GetUID() != o.GetUID() && address.Compare(protection.AddressOf(other.Unstructured)) != protection.Different {
				sharers[o.GetUID()] = other
				sharers[other.GetUID()] = o
			}
		}
	}
	return sharers
}

// reportResources gives each object at most one instruction. The one for a shared external resource takes
// precedence, because the others would destroy it.
func (in *inspection) reportResources(all []object, owned forest, unused sets.Set[types.UID]) {
	const (
		shared = "Two managed resources have the same external resource."
		guide  = ` See "After a rollback" in docs/migrate/roll-back.md.`
	)
	sharers := findSharers(all, unused)
	for _, o := range all {
		tree := []object{o}
		if unused.Has(o.GetUID()) {
			tree = owned.tree(o)
		}
		var sharing []string
		for _, member := range tree {
			if sharer, ok := sharers[member.GetUID()]; ok {
				sharing = append(sharing, sharer.String())
			}
		}
		detail := "It shares an external resource with " + textlimit.JoinNames(sharing, maxNamed) + "."
		switch {
		case len(sharing) > 0 && unused.Has(o.GetUID()):
			in.addLeftover("Shared", o, detail, shared, howToRemoveSharer(tree, unused))
		case len(sharing) > 0:
			in.addLeftover("Shared", o, detail, shared, "Keep it, because it is in use. Deleting either one DESTROYS the external resource, unless that one is set to orphan.")
		case o.isDetached() && slices.ContainsFunc(tree, object.destroys):
			in.addLeftover("Detached", o, "", "It was detached from its XR, and deleting it DESTROYS its external resources.", "Attach it again, unless you want that."+guide)
		case o.isDetached():
			in.addLeftover("Detached", o, "", "It was detached from its XR. Its provider may apply no changes, and deleting it revokes no access.", "Attach it again if you need it."+guide)
		case o.isOrphanedByRollback():
			in.addLeftover("Orphaning", o, "", "A rollback has set it to orphan. Its provider may apply no changes, and deleting it neither destroys data nor revokes access.",
				"Restore its policies to manage or destroy its external resource."+guide)
		}
	}
}

// howToRemoveSharer returns the next step for the top of an unused tree.
func howToRemoveSharer(tree []object, unused sets.Set[types.UID]) string {
	const again = ", and run kubectl crosswatch check again."
	owner := metav1.GetControllerOf(tree[0])
	isNested := owner != nil && unused.Has(owner.UID)
	destroys := slices.ContainsFunc(tree, object.destroys)
	switch {
	case destroys && len(tree) > 1:
		return "Do not delete it, which would DESTROY external resources. Pause it, set the managed resources below it to orphan" + again
	case destroys && isNested:
		return "Do not delete it, which would DESTROY the external resource. Pause its XR, set this object to orphan" + again
	case destroys:
		return "Do not delete it, which would DESTROY the external resource. Set it to orphan" + again
	case isNested:
		return "Leave it set to orphan, and follow the instruction for its XR."
	case len(tree) > 1:
		return "Do not attach it. Its managed resources orphan, so remove the owner references of any Secrets and volumes below it, " +
			"delete it, and only then resume what is paused."
	}
	return "Do not attach it or restore its policies. It orphans, so remove the owner references of the Secrets that it owns, " +
		"delete it, and then resume it if it is paused."
}
