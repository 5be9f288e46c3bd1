// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composer

import (
	"slices"

	"github.com/crosswatch-io/crosswatch/internal/composer/render"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// An Inheritance remembers the objects that may have been composed from matches that are now withheld,
// until a pipeline desires them again. Crossplane, which withholds nothing, might keep them. They are
// the objects that an XR has at its first complete pipeline in this process, and whenever a match
// becomes withheld. The zero value is ready for use. It is not safe for concurrent use.
type Inheritance struct {
	started bool
	objects []render.Identity
	// received has the names of each pipeline.ConfinedMatch of the latest complete pipeline, by key.
	received map[string][]string
}

// lost reports whether a match that the previous pipeline may have received is now withheld: either
// the requirement was not confined then, or an object has moved to another namespace.
func (h *Inheritance) lost(match pipeline.ConfinedMatch) bool {
	before, wasConfined := h.received[match.Key]
	if !wasConfined {
		return match.MatchesElsewhere("")
	}
	return slices.ContainsFunc(before, func(name string) bool {
		_, found := slices.BinarySearch(match.Names, name)
		return !found && match.MatchesElsewhere(name)
	})
}

// receive records the matches of a complete pipeline, and reports whether the XR inherits its objects.
func (h *Inheritance) receive(matches []pipeline.ConfinedMatch) bool {
	inherits := !h.started || slices.ContainsFunc(matches, h.lost)
	h.started, h.received = true, nil
	if len(matches) > 0 {
		h.received = make(map[string][]string, len(matches))
	}
	for _, match := range matches {
		h.received[match.Key] = match.Names
	}
	return inherits
}

func (h *Inheritance) update(state *render.State, plan *render.Plan, matches []pipeline.ConfinedMatch) {
	if h.receive(matches) {
		h.objects = nil
		// The references include objects that cannot be observed yet.
		for _, ref := range state.ResourceRefs() {
			h.objects = append(h.objects, render.IdentityOf(ref))
		}
		for _, o := range plan.Delete {
			h.objects = append(h.objects, render.IdentityOf(o.Ref))
		}
	}
	if len(h.objects) == 0 {
		return
	}
	desired := make(map[render.Identity]bool, len(plan.Apply))
	for _, r := range plan.Apply {
		desired[render.IdentityOf(r.Ref)] = true
	}
	// The copy releases the array, which had room for all of the XR's objects.
	h.objects = slices.Clone(slices.DeleteFunc(h.objects, func(id render.Identity) bool { return desired[id] }))
}

// withheldFor returns a cause if the pipeline might desire the object, had it received withheld matches.
// If it received some matches, that applies only to inherited objects: tenants commonly use the same
// labels, and must not block each other's deletions.
func (s *scope) withheldFor(o *render.Observation) string {
	switch {
	case len(s.out.Withheld) > 0:
		return "matches of a requirement were withheld"
	case s.in.Inheritance != nil && s.out.PartlyWithheld && slices.Contains(s.in.Inheritance.objects, render.IdentityOf(o.Ref)):
		return "a requirement's matches in other namespaces were withheld, so the pipeline may omit them by mistake. Delete them by hand if they are obsolete. " +
			"Otherwise declare the requirement in the Composition or, only if all tenants may read all such objects, allow it in a WatchPolicy"
	}
	return ""
}
