// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A record holds the dependencies of one XR.
type record struct {
	// These two fields never change, so they can be read without the lock.
	xr     XR
	serial uint64 // higher for a newer record

	succeeded generation // from the last successful reconcile
	failed    generation // from the last reconcile that ended, if it failed
	current   generation // from the reconcile in progress

	// links has a key for each use that is in any generation.
	links map[use]*link
}

// generations returns the record's generations, oldest first.
func (r *record) generations() []generation {
	return []generation{r.succeeded, r.failed, r.current}
}

// A generation holds the dependencies of one reconcile, in the order in which they were recorded.
// Each element was acquired from the index once, and must be released once.
type generation struct {
	composed []*entry
	required []storedRequirement
}

// uses returns one use for each element.
func (g generation) uses() []use {
	uses := make([]use, 0, len(g.composed)+len(g.required))
	for _, e := range g.composed {
		uses = append(uses, use{e, composed})
	}
	for _, r := range g.required {
		uses = append(uses, use{r.entry, required})
	}
	return uses
}

// A storedRequirement is a Requirement with an entry in place of its Reference, which makes it
// comparable.
type storedRequirement struct {
	step, name string
	from       Source
	subject    schema.GroupVersionKind
	entry      *entry
}

func storeRequirement(r Requirement, e *entry) storedRequirement {
	return storedRequirement{step: r.Step, name: r.Name, from: r.From, subject: r.Subject, entry: e}
}

// References returns the XR's live references: oldest generation first, and in each the composed
// ones first. A reference appears once for each of its roles.
func (t *Tracker) References(xr XR) []Reference {
	t.mu.RLock()
	defer t.mu.RUnlock()

	var refs []Reference
	seen := map[use]bool{}
	for _, g := range t.generationsLocked(xr) {
		for _, u := range g.uses() {
			if !seen[u] {
				seen[u] = true
				refs = append(refs, u.entry.reference())
			}
		}
	}
	return refs
}

// AllRequirements returns the XR's live requirements from all steps and sources, oldest first. The
// result may contain duplicates.
func (t *Tracker) AllRequirements(xr XR) []Requirement {
	t.mu.RLock()
	defer t.mu.RUnlock()

	var all []Requirement
	for _, g := range t.generationsLocked(xr) {
		for _, r := range g.required {
			all = append(all, Requirement{Step: r.step, Name: r.name, From: r.from, Subject: r.subject, Reference: r.entry.reference()})
		}
	}
	return all
}

// Requirements returns the step's seeds: the requirements that its next request can include before
// the function asks for them. They are the latest for each seeded source and name, sorted by source
// and name. A step with Intermediate requirements has no seeds, because the function needs those
// again to derive the final ones.
func (t *Tracker) Requirements(xr XR, step string) []Requirement {
	type seedKey struct {
		from Source
		name string
	}
	latest := map[seedKey]Requirement{}
	for _, r := range t.AllRequirements(xr) {
		if r.Step != step {
			continue
		}
		if r.From == Intermediate {
			return nil
		}
		if r.From.Seeded() {
			latest[seedKey{r.From, r.Name}] = r
		}
	}
	return slices.SortedFunc(maps.Values(latest), func(a, b Requirement) int {
		return cmp.Or(cmp.Compare(a.From, b.From), strings.Compare(a.Name, b.Name))
	})
}

// generationsLocked returns nil if the XR has no record.
func (t *Tracker) generationsLocked(xr XR) []generation {
	rec := t.records[xr]
	if rec == nil {
		return nil
	}
	return rec.generations()
}
