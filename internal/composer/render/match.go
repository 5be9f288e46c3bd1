// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A Match pairs the desired resources of an XR with its existing objects.
type Match struct {
	// Apply lists the desired resources by name, including those that are up to date.
	Apply []*Resource
	// Delete lists the XR's objects that no desired resource matches. Some may be terminating already.
	Delete []*Observation
	References
	// Dependencies lists the composed resources whose changes affect the XR.
	Dependencies []dependency.Reference
}

// References are the fields of an XR that lead to its resources. They must be stored before any resource is applied.
type References struct {
	Refs           []xr.Ref
	GeneratedNames map[string]string
	RestoreAfter   []string
}

// Match compares the draft with the latest observed state. It fails if a composed resource cannot be
// matched to the desired state, because applying the draft could duplicate that resource.
func (d *Draft) Match(state State) (*Match, error) {
	latest := *d
	latest.state = &state
	return latest.match()
}

func (d *Draft) match() (*Match, error) {
	desired := d.desiredIdentities()
	for _, ref := range d.state.Nameless {
		if !desired[IdentityOf(ref)] {
			return nil, fmt.Errorf("cannot match %s to a desired resource: restore its annotation %s", ref, v1.AnnotationCompositionResourceName)
		}
	}

	awaiting := d.awaitingAdoption()
	m := &Match{Apply: d.Resources, References: References{GeneratedNames: d.generatedNames(awaiting), RestoreAfter: d.nestedKindsWithNames()}}
	var present []dependency.Reference // objects that exist or are about to be created
	for _, res := range d.Resources {
		m.Dependencies = append(m.Dependencies, res.Ref)
		if res.Err == nil {
			present = append(present, res.Ref)
		}
	}
	for _, o := range d.state.Observed {
		if desired[IdentityOf(o.Ref)] || !d.state.Controls(o.Object) && !o.Restored {
			continue
		}
		m.Delete = append(m.Delete, o)
		m.Dependencies = append(m.Dependencies, o.Ref)
		present = append(present, o.Ref)
	}
	// The XR never references an unverified object, because the next reconcile would trust it.
	m.Delete = append(m.Delete, d.obsoleteUnverified(desired)...)

	retained := slices.Collect(maps.Values(awaiting))
	m.Dependencies = append(m.Dependencies, retained...)
	m.Refs = d.references(slices.Concat(present, d.unwatchedRefs(), retained))
	return m, nil
}

// obsoleteUnverified returns the unverified objects to delete. There are none unless everything is
// ready, because a staged pipeline may be withholding a resource that it did not receive.
func (d *Draft) obsoleteUnverified(desired map[Identity]bool) []*Observation {
	if !d.IsReady() || slices.ContainsFunc(d.Resources, func(res *Resource) bool { return !res.Ready }) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(d.state.Unverified), func(o *Observation) bool {
		return desired[IdentityOf(o.Ref)] || d.DesiresName(o)
	})
}

// IsReady reports whether the pipeline waits for nothing. Until then, a staged pipeline may go on to
// desire more resources.
func (d *Draft) IsReady() bool {
	if d.Status.Ready != nil {
		return *d.Status.Ready
	}
	return !slices.ContainsFunc(d.Resources, func(res *Resource) bool { return !res.Ready })
}

// DesiresName reports whether the pipeline desires anything under one of the object's resource names.
func (d *Draft) DesiresName(o *Observation) bool {
	return slices.ContainsFunc(append(o.sharedNames(), o.Name), func(name string) bool { return d.desired[name] != nil })
}

// ChangesKind reports whether the pipeline desires another kind under one of the object's resource names.
func (d *Draft) ChangesKind(o *Observation) bool {
	return slices.ContainsFunc(d.Resources, func(res *Resource) bool {
		return o.HasName(res.Name) && res.Ref.GVK.GroupKind() != o.Ref.GVK.GroupKind() && !d.hasShifted(res)
	})
}

// hasShifted reports whether the resource's object was in service under another resource name, as in a
// numbered list. It then replaces nothing.
func (d *Draft) hasShifted(res *Resource) bool {
	return slices.ContainsFunc(d.state.Observed, func(o *Observation) bool {
		return IdentityOf(o.Ref) == IdentityOf(res.Ref) && !o.WasUndesired && (!o.HasName(res.Name) || len(o.Former) > 0)
	})
}

// references returns the XR's resourceRefs, sorted and deduplicated.
func (d *Draft) references(all []dependency.Reference) []xr.Ref {
	seen := map[Identity]bool{}
	refs := make([]xr.Ref, 0, len(all))
	for _, ref := range all {
		if !seen[IdentityOf(ref)] {
			seen[IdentityOf(ref)] = true
			refs = append(refs, d.refTo(ref))
		}
	}
	slices.SortFunc(refs, func(a, b xr.Ref) int {
		return cmp.Or(
			cmp.Compare(a.APIVersion, b.APIVersion), cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name),
		)
	})
	return refs
}

// unwatchedRefs returns the XR's references to kinds whose lookup failed. Their objects may still
// exist, under names that cannot be derived again.
func (d *Draft) unwatchedRefs() []dependency.Reference {
	kinds := map[schema.GroupKind]bool{}
	for _, res := range d.Resources {
		if res.Err != nil {
			kinds[res.Ref.GVK.GroupKind()] = true
		}
	}
	return slices.DeleteFunc(d.state.ResourceRefs(), func(ref dependency.Reference) bool { return !kinds[ref.GVK.GroupKind()] })
}

// refTo converts a reference to a resourceRefs entry, which has no namespace in a namespaced XR.
func (d *Draft) refTo(ref dependency.Reference) xr.Ref {
	apiVersion, kind := ref.GVK.ToAPIVersionAndKind()
	out := xr.Ref{APIVersion: apiVersion, Kind: kind, Namespace: ref.Namespace, Name: ref.Name}
	if d.state.Scope == v1.ScopeNamespaced {
		out.Namespace = ""
	}
	return out
}
