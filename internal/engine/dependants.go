// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/store"
)

// A Dependant identifies an XR that depends on an object.
type Dependant struct {
	Kind schema.GroupVersionKind
	XR   types.NamespacedName
	// Resource is the plural of Kind. It is empty if the kind has not been discovered.
	Resource string
}

func compareDependants(a, b Dependant) int {
	return cmp.Or(dependency.CompareGVKs(a.Kind, b.Kind), strings.Compare(a.XR.Namespace, b.XR.Namespace), strings.Compare(a.XR.Name, b.XR.Name))
}

// Dependants summarizes the XRs that depend on an object.
type Dependants struct {
	Count int
	// First lists up to three of the XRs, sorted by kind, namespace and name.
	First []Dependant
}

// maxListedDependants limits the length of Dependants.First.
const maxListedDependants = 3

func (d *Dependants) add(entry Dependant) {
	d.Count++
	if len(d.First) == maxListedDependants && compareDependants(entry, d.First[maxListedDependants-1]) > 0 {
		return
	}
	at, _ := slices.BinarySearchFunc(d.First, entry, compareDependants)
	d.First = slices.Insert(d.First, at, entry)
	d.First = d.First[:min(len(d.First), maxListedDependants)]
}

// Effects lists the XRs that a deletion affects.
type Effects struct {
	// Composing XRs would recreate the object. They may also require it.
	Composing Dependants
	// Requiring XRs require the object but do not compose it.
	Requiring Dependants
	// Protecting is the subset of Requiring for which a WatchPolicy denies the deletion. DeniedBy
	// names that policy, and is empty if the subset is.
	Protecting Dependants
	DeniedBy   string
	// Unchecked is the result of IncompleteXRs if a WatchPolicy could deny the deletion, or zero.
	Unchecked int
}

// add counts the dependants of one kind according to the kind's deletion policy.
func (e *Effects) add(policy *store.Policy, composing, requiring map[Dependant]bool) {
	if policy.Deletion == store.Ignore {
		return
	}
	for entry := range composing {
		e.Composing.add(entry)
	}
	for entry := range requiring {
		if composing[entry] {
			continue
		}
		e.Requiring.add(entry)
		if policy.Deletion == store.Deny {
			e.Protecting.add(entry)
			e.DeniedBy = max(e.DeniedBy, policy.Name)
		}
	}
}

// DeletionEffects returns the effects of deleting an object. It considers all watched versions of
// the kind, because a client can delete through any of them.
func (e *Engine) DeletionEffects(kind schema.GroupKind, obj metav1.Object) Effects {
	composing, requiring := map[Dependant]bool{}, map[Dependant]bool{}
	for gvk, subscribers := range e.watches.Subscribers(kind) {
		ref := dependency.Reference{GVK: gvk, Namespace: obj.GetNamespace(), Name: obj.GetName()}
		for _, s := range subscribers {
			c := s.(subscriber)
			c.addDependants(composing, c.tracker.Composing(nil, ref))
			c.addDependants(requiring, c.tracker.Dependants(nil, gvk, obj))
			if c.kind.GroupKind() == kind {
				delete(requiring, Dependant{Kind: c.kind, Resource: c.resource(), XR: types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}}) // ignore self-references
			}
		}
	}
	var effects Effects
	policy := e.watches.Policies().Of(kind)
	effects.add(policy, composing, requiring)
	if policy.Deletion == store.Deny {
		effects.Unchecked = e.IncompleteXRs()
	}
	return effects
}

// NamespaceDeletionEffects returns the effects of deleting a namespace on XRs outside it. The cost
// is linear in the references into the namespace. It returns no effects if ctx is canceled.
func (e *Engine) NamespaceDeletionEffects(ctx context.Context, namespace string) Effects {
	type found struct{ composing, requiring map[Dependant]bool }
	byKind := map[schema.GroupKind]found{}
	for _, c := range e.Controllers(RoleComposite) {
		for _, ref := range c.tracker.ReferencesIn(namespace) {
			if ctx.Err() != nil {
				return Effects{}
			}
			if !e.exists(ref) {
				continue
			}
			kind := ref.GVK.GroupKind()
			if _, ok := byKind[kind]; !ok {
				byKind[kind] = found{composing: map[Dependant]bool{}, requiring: map[Dependant]bool{}}
			}
			c.addDependants(byKind[kind].composing, c.tracker.Composing(nil, ref))
			c.addDependants(byKind[kind].requiring, c.tracker.Requiring(nil, ref))
		}
	}
	var effects Effects
	if e.watches.Policies().DenyDeletions() {
		effects.Unchecked = e.IncompleteXRs()
	}
	isInside := func(entry Dependant, _ bool) bool { return entry.XR.Namespace == namespace }
	for kind, f := range byKind {
		maps.DeleteFunc(f.composing, isInside)
		maps.DeleteFunc(f.requiring, isInside)
		effects.add(e.watches.Policies().Of(kind), f.composing, f.requiring)
	}
	return effects
}

func (c *Controller) addDependants(in map[Dependant]bool, xrs []types.NamespacedName) {
	if c.id.Role != RoleComposite {
		return
	}
	resource := c.resource()
	for _, xr := range xrs {
		in[Dependant{Kind: c.kind, Resource: resource, XR: xr}] = true
	}
}

func (c *Controller) resource() string {
	if informer, _ := c.lastInformer(); informer != nil {
		return informer.Kind().Resource.Resource
	}
	return ""
}

// exists reports whether any cached object matches the namespaced reference.
func (e *Engine) exists(ref dependency.Reference) bool {
	informer := e.watches.Snapshot(ref.GVK).Informer
	switch {
	case informer == nil:
		return false
	case ref.Name != "":
		return informer.Entry(ref.Namespace, ref.Name) != nil
	}
	return len(informer.UnsortedEntries(ref.Namespace, ref.Labels)) > 0
}

// AllReconciled reports whether every XR has at least started its first reconcile. Dependencies are
// then known, except those of failing or in-progress reconciles.
func (e *Engine) AllReconciled() bool {
	return !slices.ContainsFunc(e.Controllers(RoleComposite), func(c *Controller) bool { return !c.allReconciled() })
}

func (c *Controller) allReconciled() bool {
	// The last informer suffices: deletion protection must not lapse while a kind is relisted.
	informer, _ := c.lastInformer()
	if informer == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.states) >= informer.Len()
}

// IncompleteXRs counts the XRs whose reconciles have not succeeded since their controller started,
// typically because they are paused or failing. They may have dependencies that are not tracked.
func (e *Engine) IncompleteXRs() int {
	count := 0
	for _, c := range e.Controllers(RoleComposite) {
		c.mu.Lock()
		for _, state := range c.states {
			if !state.succeeded {
				count++
			}
		}
		c.mu.Unlock()
	}
	return count
}
