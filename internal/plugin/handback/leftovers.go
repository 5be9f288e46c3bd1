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
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/event"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/protect"
)

// Leftovers returns a Warning for each XR, claim and managed resource that is pinned, detached or set to
// orphan since a rollback. It only reads, needs neither engine, and reads no Secrets. A kind of managed
// resource that it cannot list is a Warning too, and any other failure is an error.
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
	for i := range in.xrds {
		composites, claims, err := in.instances(ctx, &in.xrds[i])
		if err != nil {
			return Plan{}, err
		}
		all = append(all, claims...)
		for _, c := range composites {
			if all = append(all, c.object); c.isPinnedByRollback() {
				pinned = append(pinned, c)
			}
		}
	}
	owned := newForest(all)
	for _, c := range pinned {
		in.add(Warning, "Pinned", c.String(), "A rollback has pinned it, so it follows no change of its Composition.", in.howToUnpin(c, protectedData(owned.tree(c.object))))
	}
	in.reportResources(all, owned)
	return in.plan, nil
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
				in.add(Warning, "Unlisted", r.Kind+" of "+list.GroupVersion, fmt.Sprintf("This list may lack objects of that kind: %v.", err),
					"Resolve the error, and run kubectl crosswatch check before you delete a detached resource.")
			}
			all = append(all, found...)
		}
	}
	return all, nil
}

// isPinnedByRollback relies on the field's manager, which changes when a user sets another policy.
func (c composite) isPinnedByRollback() bool {
	return slices.ContainsFunc(xr.ManagedFields(c.selectors()[0].Unstructured), func(e xr.ManagedFieldsEntry) bool {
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
		} else if claim := render.ReferenceIn(o.Unstructured, "claimRef"); claim.Name != "" {
			f[render.IdentityOf(claim)] = append(f[render.IdentityOf(claim)], o)
		}
	}
	return f
}

// tree returns top, followed by the objects that would be deleted with it.
func (f forest) tree(top object) []object {
	tree := []object{top}
	for i := 0; i < len(tree); i++ {
		for _, o := range slices.Concat(f[tree[i].GetUID()], f[render.IdentityOf(render.ReferenceTo(tree[i].Unstructured))]) {
			if o.GetUID() != top.GetUID() { // Each object has one owner, so a cycle passes through top.
				tree = append(tree, o)
			}
		}
	}
	return tree
}

// protectedData uses the built-in list of protected kinds, because a rollback removes the XR's own record.
func protectedData(tree []object) string {
	var names []string
	for _, o := range tree {
		if protect.NewRules(nil).LosesData(tree[0].Unstructured, o.Unstructured) && !protect.OrphansWithXR(o.Unstructured) {
			names = append(names, xr.IDOf(o.Unstructured).String())
		}
	}
	return event.JoinNames(names, maxNamed)
}

func (in *inspection) reportResources(all []object, owned forest) {
	detached, byExternal := sets.New[types.UID](), map[string][]object{}
	for _, o := range all {
		if identity := protect.ExternalIdentity(o.Unstructured); identity != "" {
			byExternal[identity] = append(byExternal[identity], o)
		}
		if o.GetAnnotations()[v1.AnnotationDetached] == "" || metav1.GetControllerOf(o) != nil {
			continue
		}
		in.add(Warning, "Detached", o.String(), "It was detached from its XR, and stays until you delete it.", "Attach it again or delete it. "+afterRollback)
		for _, member := range owned.tree(o) {
			detached.Insert(member.GetUID())
		}
	}
	for _, o := range all {
		same := byExternal[protect.ExternalIdentity(o.Unstructured)]
		twin := slices.IndexFunc(same, func(other object) bool {
			return other.GetUID() != o.GetUID() && protect.ExternalOf(o.Unstructured).MayBe(protect.ExternalOf(other.Unstructured))
		})
		switch {
		case twin >= 0 && detached.Has(o.GetUID()):
			in.add(Warning, "Shared", o.String(), fmt.Sprintf("It has the same external resource as %s.", same[twin]), howToRemoveTwin(o))
		case protect.Orphans(o.Unstructured) && slices.Contains(o.policyManagers(), fieldManager):
			in.add(Warning, "Orphaning", o.String(),
				"A rollback has set it to orphan. Its provider may apply no changes, and deleting it neither destroys data nor revokes access.",
				"Restore its policies to manage or destroy its external resource. "+afterRollback)
		}
	}
}

const afterRollback = `See "After a rollback" in docs/migrate/rollback-checks.md.`

func howToRemoveTwin(o object) string {
	switch owner := metav1.GetControllerOf(o); {
	case protect.Orphans(o.Unstructured):
		return "It is set to orphan, so deleting it leaves the external resource. Do not restore its policies."
	case owner != nil:
		return fmt.Sprintf("Deleting it or its XR would DESTROY that external resource. Pause %s %s, set this object to orphan, "+
			"and delete that XR before you resume it.", owner.Kind, owner.Name)
	}
	return "Deleting it would DESTROY that external resource. Set it to orphan first."
}
