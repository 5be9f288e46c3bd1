// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"

	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/composer/render"
)

// updateInheritance updates the model.Inheritance in the memory. A preview has none, unless it is the first
// reconcile after a takeover.
func (p *planner) updateInheritance() {
	if p.Job.Mode == model.Preview {
		return
	}
	last, matches := p.Memory.Inheritance, p.Desired.Pipeline.Confined
	next := model.Inheritance{Started: true, Objects: slices.Clone(last.Objects)}
	if !last.Started || p.Observed.MatchLost {
		next.Objects = nil
		// The references include objects that cannot be observed yet.
		for _, ref := range p.Observed.ResourceRefs() {
			next.Objects = append(next.Objects, render.IdentityOf(ref))
		}
		for _, o := range p.Delete {
			next.Objects = append(next.Objects, render.IdentityOf(o.Ref))
		}
	}
	if len(next.Objects) > 0 {
		desired := make(map[render.Identity]bool, len(p.Apply))
		for _, r := range p.Apply {
			desired[render.IdentityOf(r.Ref)] = true
		}
		// The copy releases the array, which had room for all of the XR's objects.
		next.Objects = slices.Clone(slices.DeleteFunc(next.Objects, func(id render.Identity) bool { return desired[id] }))
	}
	if len(matches) > 0 {
		next.Received = make(map[string][]string, len(matches))
	}
	for _, match := range matches {
		next.Received[match.Key] = match.Names
	}
	p.Memory.Inheritance = next
}

// withheldFor returns a cause if the pipeline might desire the object, had it received withheld matches.
// If it received some matches, that applies only to inherited objects: tenants commonly use the same
// labels, and must not block each other's deletions.
func (p *planner) withheldFor(o *render.Observation) string {
	switch out := &p.Desired.Pipeline; {
	case len(out.Withheld) > 0:
		return "matches of a requirement were withheld"
	case out.PartlyWithheld && slices.Contains(p.Memory.Inheritance.Objects, render.IdentityOf(o.Ref)):
		return "a requirement's matches in other namespaces were withheld, so the pipeline may omit them by mistake. Delete them by hand if they are obsolete. " +
			"Otherwise declare the requirement in the Composition or, only if all tenants may read all such objects, allow it in a WatchPolicy"
	}
	return ""
}
