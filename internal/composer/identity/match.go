// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Match pairs the desired resources of an XR with its existing objects.
type Match struct {
	// Apply lists the desired resources by name, including those that are up to date.
	Apply []*model.Resource
	// Delete lists the XR's objects that no desired resource matches. Some may be terminating already.
	Delete []*model.Observation
	model.References
	// Dependencies lists the composed resources whose changes affect the XR.
	Dependencies []dependency.Reference
	// Unmatched lists the composed resources that cannot be matched to the desired state, which could therefore duplicate them.
	Unmatched []model.Refusal
}

// MatchOf compares the draft with the latest observed state.
func MatchOf(d *model.Draft, state model.State) *Match {
	latest := *d
	latest.State = &state
	r := &renderer{Draft: &latest}
	return r.match()
}

func (d *renderer) match() *Match {
	desired := d.desiredIdentities()
	awaiting := d.awaitingAdoption()
	m := &Match{Apply: d.Resources, GeneratedNames: d.generatedNames(awaiting), RestoreAfter: d.nestedKindsWithNames()}
	for _, ref := range d.State.Nameless {
		if !desired[model.IdentityOf(ref)] {
			err := fmt.Errorf("cannot match %s to a desired resource: restore its annotation %s", ref, v1.AnnotationCompositionResourceName)
			m.Unmatched = append(m.Unmatched, model.Refusal{Object: ref, Err: err})
		}
	}
	var present []dependency.Reference // objects that exist or are about to be created
	for _, res := range d.Resources {
		m.Dependencies = append(m.Dependencies, res.Ref)
		hasBorrowedName := res.Impostor != nil && d.State.ObservedAt(res.Ref) == nil
		if res.Err == nil && !hasBorrowedName {
			present = append(present, res.Ref)
		}
	}
	for _, o := range d.State.Composed {
		if desired[model.IdentityOf(o.Ref)] {
			continue
		}
		if !d.State.Controls(o.Object) && !o.Restored {
			continue
		}
		if !o.Spared {
			m.Delete = append(m.Delete, o)
		}
		m.Dependencies = append(m.Dependencies, o.Ref)
		present = append(present, o.Ref)
	}
	// The XR never references an unproven object, because the next reconcile would trust it.
	m.Delete = append(m.Delete, d.obsoleteUnproven(desired)...)

	retained := slices.Collect(maps.Values(awaiting))
	m.Dependencies = append(m.Dependencies, retained...)
	m.Refs = d.references(slices.Concat(present, d.unwatchedRefs(), retained))
	return m
}

// obsoleteUnproven returns the unproven objects to delete. There are none unless everything is
// ready, because a staged pipeline may be withholding a resource that it did not receive.
func (d *renderer) obsoleteUnproven(desired map[model.Identity]bool) []*model.Observation {
	if !d.IsReady() || slices.ContainsFunc(d.Resources, func(res *model.Resource) bool { return !res.Ready }) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(d.State.Unproven), func(o *model.Observation) bool {
		return desired[model.IdentityOf(o.Ref)] || DesiresName(d.Draft, o)
	})
}

// DesiresName reports whether the pipeline desires anything under one of the object's resource names.
func DesiresName(d *model.Draft, o *model.Observation) bool {
	return slices.ContainsFunc(append(sharedNames(o), o.Name), func(name string) bool { return d.Desired[name] != nil })
}

// ChangesKind reports whether the pipeline desires another kind under one of the object's resource names.
func ChangesKind(d *model.Draft, o *model.Observation) bool {
	return slices.ContainsFunc(d.Resources, func(res *model.Resource) bool {
		return HasName(o, res.Name) && res.Ref.GVK.GroupKind() != o.Ref.GVK.GroupKind() && !hasShifted(d, res)
	})
}

// hasShifted reports whether the resource's object was in service under another resource name, as in a
// numbered list. It then replaces nothing.
func hasShifted(d *model.Draft, res *model.Resource) bool {
	return slices.ContainsFunc(d.State.Composed, func(o *model.Observation) bool {
		if model.IdentityOf(o.Ref) != model.IdentityOf(res.Ref) || o.WasUndesired {
			return false
		}
		return !HasName(o, res.Name) || len(o.Former) > 0
	})
}

// references returns the XR's resourceRefs, sorted and deduplicated.
func (d *renderer) references(all []dependency.Reference) []xr.Ref {
	seen := map[model.Identity]bool{}
	refs := make([]xr.Ref, 0, len(all))
	for _, ref := range all {
		if !seen[model.IdentityOf(ref)] {
			seen[model.IdentityOf(ref)] = true
			refs = append(refs, d.refTo(ref))
		}
	}
	return xr.SortedRefs(refs)
}

// unwatchedRefs returns the XR's references to kinds whose lookup failed. Their objects may still
// exist, under names that cannot be derived again.
func (d *renderer) unwatchedRefs() []dependency.Reference {
	kinds := map[schema.GroupKind]bool{}
	for _, res := range d.Resources {
		if res.Err != nil {
			kinds[res.Ref.GVK.GroupKind()] = true
		}
	}
	return slices.DeleteFunc(d.State.ResourceRefs(), func(ref dependency.Reference) bool { return !kinds[ref.GVK.GroupKind()] })
}

// refTo converts a reference to a resourceRefs entry, which has no namespace in a namespaced XR.
func (d *renderer) refTo(ref dependency.Reference) xr.Ref {
	apiVersion, kind := ref.GVK.ToAPIVersionAndKind()
	out := xr.Ref{APIVersion: apiVersion, Kind: kind, Namespace: ref.Namespace, Name: ref.Name}
	if d.State.Scope == v1.ScopeNamespaced {
		out.Namespace = ""
	}
	return out
}
