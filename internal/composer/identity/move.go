// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// maxFormerNames limits the resource names that an object records.
const maxFormerNames = 20

// undeclared is the prefix of a former name that the object left without an entry in the Composition's
// moves. The mover ignores such a name, so that a resource with another metadata.name can reuse it.
const undeclared = "="

// An alias is an entry among the former names that records an ignored metadata.name. The limit ends
// the writes if a pipeline returns a random name in each run.
const (
	aliasPrefix = "@"
	maxAliases  = 3
)

// A mover chooses the resource name under which a pipeline observes each object.
type mover struct {
	moves xr.Moves
	// trials holds the name that an object has in the next run, in place of the stored one.
	trials map[model.Identity]string
	tried  sets.Set[trial]
}

// A trial is made at most twice: on speculation, and after a run has desired the name. The first can
// fail only because another object had the wrong name.
type trial struct {
	object    model.Identity
	name      string
	isDesired bool
}

// propose sets the Name and Former of the observations for the next run.
func (m *mover) propose(observed []*model.Observation) {
	for _, o := range observed {
		o.Name = storedName(o)
		o.Former = formerEntries(o)
	}
	for _, o := range m.movable(observed) {
		id := model.IdentityOf(o.Ref)
		if path, blocked := m.pathOf(o, observed); len(path) > 0 && blocked == "" {
			m.try(trial{id, path[len(path)-1], false})
		}
		if name, ok := m.trials[id]; ok {
			// The skipped names count too, because the XR can return to a revision that it skipped.
			o.Former = formerNames(slices.Concat([]string{o.Name}, m.moves.Chain(o.Name), o.Former), name)
			o.Name = name
		}
	}
}

// formerNames returns the first distinct entries that are not among the present names.
func formerNames(all []string, present ...string) (former []string) {
	for _, name := range all {
		if !slices.Contains(present, strings.TrimPrefix(name, undeclared)) && !slices.Contains(former, name) && len(former) < maxFormerNames {
			former = append(former, name)
		}
	}
	return former
}

// abandonTrials returns the stored names of the objects that had another name in the last run.
func (m *mover) abandonTrials(observed []*model.Observation) (stored []string) {
	for _, o := range observed {
		if o.Name != storedName(o) {
			stored = append(stored, storedName(o))
		}
	}
	clear(m.trials)
	return stored
}

// accept reports whether the run agrees with every name.
func (m *mover) accept(observed []*model.Observation, desired map[string]*fnv1.Resource) bool {
	accepted := true
	for _, o := range m.movable(observed) {
		stored := storedName(o)
		desiresMove := desired[stored] == nil && isKindOf(o, desired[o.Name])
		switch {
		case o.Name != stored && !desiresMove:
			delete(m.trials, model.IdentityOf(o.Ref))
			accepted = false
		case o.Name == stored && desired[stored] == nil && m.tryAnother(o, observed, desired):
			accepted = false
		}
		o.Unmoved = m.whyUnmoved(o, observed, desired)
	}
	return accepted
}

func (m *mover) movable(observed []*model.Observation) (found []*model.Observation) {
	for _, o := range observed {
		hasOtherNames := len(o.Former) > 0 || len(m.moves.Chain(o.Name)) > 0
		if hasOtherNames && holdsName(o) {
			found = append(found, o)
		}
	}
	return found
}

// pathOf returns the names to which the annotation moves the object, up to the first that another object
// has or reaches by a different chain. blocked then describes that.
func (m *mover) pathOf(o *model.Observation, observed []*model.Observation) (path []string, blocked string) {
	path = m.moves.Chain(storedName(o))
	for i, name := range path {
		for _, other := range observed {
			if other == o || !holdsName(other) {
				continue
			}
			// An object that is behind this one in the same chain is the one that is blocked.
			chain := m.moves.Chain(storedName(other))
			movesThereToo := slices.Contains(chain, name) && !slices.Contains(chain, storedName(o))
			if storedName(other) == name || movesThereToo {
				return path[:i], fmt.Sprintf("cannot move to %q, because %s has that resource name or moves to it too: "+
					"remove the entry from %s, or revert the Composition and prune the object that you do not need", name, other.Ref, v1.AnnotationMoved)
			}
		}
	}
	return path, ""
}

// tryAnother looks for a name for an object whose stored one is undesired.
func (m *mover) tryAnother(o *model.Observation, observed []*model.Observation, desired map[string]*fnv1.Resource) bool {
	names, _ := m.pathOf(o, observed)
	declared := slices.DeleteFunc(slices.Clone(o.Former), func(entry string) bool { return strings.HasPrefix(entry, undeclared) })
	for _, former := range declared {
		names = append(append(names, former), m.moves.Chain(former)...)
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		return slices.ContainsFunc(observed, func(other *model.Observation) bool {
			hasName := storedName(other) == name || m.trials[model.IdentityOf(other.Ref)] == name
			return hasName && holdsName(other)
		})
	})
	id := model.IdentityOf(o.Ref)
	for _, name := range names {
		if isKindOf(o, desired[name]) && m.try(trial{id, name, true}) {
			return true
		}
	}
	// A pipeline may desire a resource only while it observes it.
	return len(declared) > 0 && slices.Contains(names, declared[0]) && m.try(trial{id, declared[0], false})
}

func (m *mover) try(t trial) (isNew bool) {
	if m.tried.Has(t) {
		return false
	}
	m.tried.Insert(t)
	m.trials[t.object] = t.name
	return true
}

func (m *mover) whyUnmoved(o *model.Observation, observed []*model.Observation, desired map[string]*fnv1.Resource) string {
	if o.Name != storedName(o) {
		return ""
	}
	path, blocked := m.pathOf(o, observed)
	for _, name := range path {
		if desired[name] != nil && !isKindOf(o, desired[name]) {
			blocked = fmt.Sprintf("cannot move to %q, which has another kind: correct the kind or the annotation %s", name, v1.AnnotationMoved)
		}
	}
	if blocked == "" {
		return ""
	}
	return fmt.Sprintf("Resource %q %s", o.Name, blocked)
}

// isKindOf reports whether the resource, which may be nil, has the kind of the object in any version.
func isKindOf(o *model.Observation, desired *fnv1.Resource) bool {
	fields := desired.GetResource().GetFields()
	return schema.FromAPIVersionAndKind(fields["apiVersion"].GetStringValue(), fields["kind"].GetStringValue()).GroupKind() == o.Ref.GVK.GroupKind()
}

// FormerNames returns the earlier resource names that the stored object records.
func FormerNames(o *model.Observation) []string {
	names := formerEntries(o)
	for i := range names {
		names[i] = strings.TrimPrefix(names[i], undeclared)
	}
	return names
}

func formerEntries(o *model.Observation) []string {
	names := slices.DeleteFunc(listIn(o, v1.AnnotationFormerResourceNames), isAlias)
	return names[:min(len(names), maxFormerNames)]
}

func isAlias(entry string) bool { return strings.HasPrefix(entry, aliasPrefix) }

func aliasesOf(o *model.Observation) []string {
	return slices.DeleteFunc(listIn(o, v1.AnnotationFormerResourceNames), func(entry string) bool { return !isAlias(entry) })
}

// aliasesAfter returns the aliases that isPredecessor needs once the resources have written the object.
func aliasesAfter(o *model.Observation, group []*model.Resource) []string {
	i := slices.IndexFunc(group, func(res *model.Resource) bool { return !res.Generated && res.Requested != o.Ref.Name })
	if i < 0 || !mayBeListEntry(o) {
		return nil
	}
	aliases := aliasesOf(o)
	if alias := aliasPrefix + group[i].Requested; len(aliases) < maxAliases && !slices.Contains(aliases, alias) {
		aliases = append(aliases, alias)
	}
	return aliases
}

// DerivesNameOf reports whether the object's name was derived from this XR's UID, for its present
// resource name or a former one.
func DerivesNameOf(s *model.State, object *unstructured.Unstructured) bool {
	o := &model.Observation{Object: object}
	return slices.ContainsFunc(append(FormerNames(o), storedName(o)), func(name string) bool { return Derives(s, name, object.GetName()) })
}

func holdsName(o *model.Observation) bool { return !o.Hidden && !xr.New(o.Object, false).IsDeleting() }

func storedName(o *model.Observation) string {
	name, _, _ := unstructured.NestedString(o.Object.Object, "metadata", "annotations", v1.AnnotationCompositionResourceName)
	return cmp.Or(o.FoundAs, name)
}

// recordMoves adds their former names to the desired objects, and reports the moves that failed. A move
// by metadata.name counts too, because an earlier revision may not set that name.
func (d *renderer) recordMoves() error {
	groups := d.byIdentity()
	for _, o := range d.State.Composed {
		if o.Unmoved != "" {
			d.warn(ReasonRenameIgnored, "%s", o.Unmoved)
		}
		group := groups[model.IdentityOf(o.Ref)]
		present := make([]string, len(group))
		for i, res := range group {
			present[i] = res.Name
		}
		hadName := func(other *model.Observation) bool { return HasName(other, group[0].Name) }
		if len(group) > 0 && d.Desired[o.Name] == nil && !slices.ContainsFunc(d.State.Composed, hadName) {
			// Crossplane deletes the object and creates it again, which is how some platforms run a Job again.
			d.warn(ReasonRenameIgnored, "resource %q names %s, which was resource %q, so the XR keeps that object. "+
				"To replace an object, change its resource name and its metadata.name together, or delete it", group[0].Name, o.Ref, o.Name)
		}
		left := o.Name
		if o.FoundAs != "" {
			left = o.Object.GetAnnotations()[v1.AnnotationCompositionResourceName]
		}
		former := formerNames(append([]string{undeclared + left}, o.Former...), present...)
		former = append(former, aliasesAfter(o, group)...)
		if len(former) == 0 {
			continue
		}
		for _, res := range group {
			if err := setList(res, v1.AnnotationFormerResourceNames, former); err != nil {
				return err
			}
		}
	}
	return nil
}

// generateName derives the name of a new object. An object that has moved away from the resource name
// still has the name that was derived from it.
func (d *renderer) generateName(resourceName, prefix string) string {
	for seed := resourceName; ; seed += "\x00" {
		name := xr.ComposedName(d.State.XR.GetUID(), seed, prefix)
		if !slices.ContainsFunc(d.State.Composed, func(o *model.Observation) bool {
			return len(o.Former) > 0 && o.Ref.Name == name && o.Name != resourceName
		}) {
			return name
		}
	}
}

// SuggestMoves returns the moves that would keep each object that the match replaces with one of the same
// kind. Among several of a kind, it pairs those with the same external name, or the same end of their
// resource names.
func SuggestMoves(d *model.Draft, m *Match) xr.Moves {
	added := slices.DeleteFunc(slices.Clone(m.Apply), func(res *model.Resource) bool { return d.State.ObservedAt(res.Ref) != nil })
	moves := xr.Moves{}
	sources := map[string]int{}
	for _, o := range m.Delete {
		kind := o.Ref.GVK.GroupKind()
		others := slices.ContainsFunc(m.Delete, func(other *model.Observation) bool { return other != o && other.Ref.GVK.GroupKind() == kind })
		matches := slices.DeleteFunc(slices.Clone(added), func(res *model.Resource) bool { return res.Ref.GVK.GroupKind() != kind })
		if others || len(matches) > 1 {
			matches = slices.DeleteFunc(matches, func(res *model.Resource) bool { return !resembles(o, res) })
		}
		if len(matches) == 1 && holdsName(o) {
			moves[o.Name] = matches[0].Name
			sources[matches[0].Name]++
		}
	}
	maps.DeleteFunc(moves, func(_, to string) bool { return sources[to] > 1 })
	return moves
}

func resembles(o *model.Observation, res *model.Resource) bool {
	if address := protection.AddressOf(res.Object); address != nil {
		return address.Compare(protection.AddressOf(o.Object)) != protection.Different
	}
	_, suffix, found := strings.CutLast(o.Name, "-")
	return found && strings.HasSuffix(res.Name, "-"+suffix)
}
