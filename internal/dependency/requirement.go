// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// internList interns a reconcile's dependencies. The caller must link new entries and eventually
// call releaseOrigins. Dependencies rarely change, so it tries the previous list before the hash
// tables.
func (x *index) internList(last *depList, composes []Reference, requires []Requirement) depList {
	return depList{
		composed: x.internComposed(last.composed, composes),
		required: x.internRequired(last.required, requires),
	}
}

func (x *index) internComposed(last []entryID, composes []Reference) []entryID {
	if len(composes) == 0 {
		return nil
	}
	next := make([]entryID, len(composes))
	for i := range composes {
		e, rest, ok := matchNext(last, func(e entryID) bool { return x.equals(e, &composes[i]) })
		if !ok {
			e = x.intern(&composes[i])
			rest = after(last, e)
		}
		next[i] = e
		last = rest
	}
	return next
}

func (x *index) internRequired(last []requirement, requires []Requirement) []requirement {
	if len(requires) == 0 {
		return nil
	}
	next := make([]requirement, len(requires))
	for i := range requires {
		q, rest, ok := matchNext(last, func(q requirement) bool { return x.isRequirement(q, &requires[i]) })
		if ok {
			x.retain(q)
		} else {
			q = x.internRequirement(&requires[i])
			rest = after(last, q)
		}
		next[i] = q
		last = rest
	}
	return next
}

// matchNext looks for a match in the first two elements of last and returns it with the remainder.
// Checking two keeps the lists aligned after a single insertion, removal or change.
func matchNext[N any](last []N, equals func(N) bool) (item N, rest []N, ok bool) {
	for i := range last[:min(2, len(last))] {
		if equals(last[i]) {
			return last[i], last[i+1:], true
		}
	}
	return item, last, false
}

// after returns the elements that follow item, or all of last if item is not near the front.
func after[N comparable](last []N, item N) []N {
	const near = 8 // avoids quadratic time when every reference has changed
	return last[slices.Index(last[:min(near, len(last))], item)+1:]
}

// equalsList reports whether r holds exactly these dependencies, in order.
func (x *index) equalsList(r *depList, composes []Reference, requires []Requirement) bool {
	if len(r.composed) != len(composes) || len(r.required) != len(requires) {
		return false
	}
	for i := range composes {
		if !x.equals(r.composed[i], &composes[i]) {
			return false
		}
	}
	for i := range requires {
		if !x.isRequirement(r.required[i], &requires[i]) {
			return false
		}
	}
	return true
}

func (x *index) internRequirement(r *Requirement) requirement {
	return requirement{
		origin: origin{
			step:    x.names.acquire(r.Step),
			name:    x.names.acquire(r.Name),
			subject: x.acquireSubject(r.Subject),
			from:    r.From,
		},
		entry: x.intern(&r.Reference),
	}
}

// requirement reverses internRequirement.
func (x *index) requirement(q requirement) Requirement {
	return Requirement{
		Step:      x.names.get(q.step),
		Name:      x.names.get(q.name),
		From:      q.from,
		Reference: x.reference(q.entry),
		Subject:   x.subject(q.origin),
	}
}

// retain increments the reference counts of the requirement's origin.
func (x *index) retain(q requirement) {
	x.names.retain(q.step)
	x.names.retain(q.name)
	if q.subject != 0 {
		x.kinds.retain(q.subject)
	}
}

// acquireSubject interns the subject of a Schema requirement. It returns zero for an empty GVK.
func (x *index) acquireSubject(gvk schema.GroupVersionKind) kindID {
	if gvk.Empty() {
		return 0
	}
	return x.kinds.acquire(gvk)
}

func (x *index) releaseOrigin(a origin) {
	x.names.release(a.step)
	x.names.release(a.name)
	if a.subject != 0 {
		x.kinds.release(a.subject)
	}
}

func (x *index) releaseOrigins(lists ...depList) {
	for _, r := range lists {
		for _, q := range r.required {
			x.releaseOrigin(q.origin)
		}
	}
}

func (x *index) subject(a origin) schema.GroupVersionKind {
	if a.subject == 0 {
		return schema.GroupVersionKind{}
	}
	return x.kinds.at(a.subject).gvk
}

func (x *index) isRequirement(q requirement, r *Requirement) bool {
	return q.from == r.From && x.names.get(q.name) == r.Name && x.names.get(q.step) == r.Step &&
		x.subject(q.origin) == r.Subject && x.equals(q.entry, &r.Reference)
}

// isRecorded reports whether the last successful or the current reconcile recorded the requirement,
// and no later one with the same name would be seeded instead. A failed reconcile does not count,
// because its list is dropped when the current one ends.
func (x *index) isRecorded(rec *record, r *Requirement) bool {
	wanted, ok := x.findOrigin(r)
	if !ok {
		return false
	}
	lists := rec.lists()
	for i, list := range slices.Backward(lists[:]) {
		for _, q := range slices.Backward(list.required) {
			if !q.sameName(wanted) {
				continue
			}
			if i != failed && q.origin == wanted && x.equals(q.entry, &r.Reference) {
				return true
			}
			if r.From.Seeded() {
				return false
			}
		}
	}
	return false
}

// findOrigin returns the requirement's origin and whether all its fields are interned.
func (x *index) findOrigin(r *Requirement) (origin, bool) {
	a := origin{from: r.From}
	var stepHeld, nameHeld bool
	a.step, stepHeld = x.names.find(r.Step)
	a.name, nameHeld = x.names.find(r.Name)
	if !r.Subject.Empty() {
		a.subject = x.kinds.find(r.Subject)
	}
	subjectHeld := r.Subject.Empty() || a.subject != 0
	return a, stepHeld && nameHeld && subjectHeld
}

// seeds returns the step's latest requirement for each seeded source and name. It returns nil if
// the step has Intermediate requirements, because the function needs those again to derive the
// final ones.
func (x *index) seeds(rec *record, step string) []Requirement {
	latest := map[origin]requirement{}
	id, ok := x.names.find(step)
	for _, list := range rec.lists() {
		for _, q := range list.required {
			if !ok || q.step != id {
				continue
			}
			switch {
			case q.from == Intermediate:
				return nil
			case q.from.Seeded():
				latest[origin{name: q.name, from: q.from}] = q
			}
		}
	}

	seeds := make([]Requirement, 0, len(latest))
	for _, q := range latest {
		seeds = append(seeds, x.requirement(q))
	}
	slices.SortFunc(seeds, func(a, b Requirement) int {
		return cmp.Or(cmp.Compare(a.From, b.From), strings.Compare(a.Name, b.Name))
	})
	return seeds
}
