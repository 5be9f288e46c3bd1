// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"errors"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// An object's resource names are annotations, so a tenant can make an object in its namespace pose as
// any resource of an XR. Only the pipeline knows where a resource belongs. Some functions repeat the
// observed name and namespace, so a run that did not observe the resource counts too.

// otherNamespace returns the OtherNamespace of a resource, given the namespace in the last run.
func (d *renderer) otherNamespace(res *model.Resource, requested string) string {
	if d.State.Scope == v1.ScopeNamespaced || res.Ref.Namespace == "" {
		return ""
	}
	for _, namespace := range []string{requested, d.State.Unobserved[res.Name].Namespace} {
		if namespace != "" && namespace != res.Ref.Namespace && d.State.ObservedAt(res.Ref) != nil {
			return namespace
		}
	}
	return ""
}

// recordRun notes where a run on n.view has put each resource.
func (n *Naming) recordRun(desired map[string]*fnv1.Resource) {
	for name, resource := range desired {
		switch o := n.view[name]; {
		case o == nil:
			fields := identifyingFields(resource)
			n.state.Unobserved[name] = types.NamespacedName{Namespace: fields.GetNamespace(), Name: fields.GetName()}
		case n.borrowsName(name, resource, o):
			n.namesakes[name] = o
		}
	}
}

// borrowsName reports whether a resource has the name of a namespaced object, but another namespace or
// kind. A tenant can give such an object any name, and providers find an external resource by its name.
func (n *Naming) borrowsName(name string, resource *fnv1.Resource, o *model.Observation) bool {
	fields := identifyingFields(resource)
	if o.Ref.Namespace == "" || fields.GetName() != o.Ref.Name {
		return false
	}
	if n.state.Scope != v1.ScopeNamespaced && fields.GetNamespace() != "" && fields.GetNamespace() != o.Ref.Namespace {
		return true
	}
	// Only the Composition can vouch for a former name. A tenant could search for one with any hash.
	derivedBeforeMove := func(from string) bool { return n.movesTo(from, name) && Derives(n.state, from, o.Ref.Name) }
	if isKindOf(o, resource) || Derives(n.state, name, o.Ref.Name) || slices.ContainsFunc(o.Former, derivedBeforeMove) {
		return false
	}
	// After a change of kind, the name belongs to the new object.
	return !slices.ContainsFunc(n.state.Composed, func(own *model.Observation) bool {
		return own.Ref.Name == o.Ref.Name && HasName(own, name) && isKindOf(own, resource)
	})
}

func (n *Naming) movesTo(from, to string) bool { return slices.Contains(n.mover.moves.Chain(from), to) }

// dropContested removes a namespaced object from the view if an object outside its namespace has the
// same resource name. The pipeline then names the namespace before it observes either of them.
func dropContested(s *model.State, v view) {
	for _, o := range s.Composed {
		for _, name := range append(sharedNames(o), o.Name) {
			shown := v[name]
			if shown != nil && shown.Ref.Namespace != "" && shown.Ref.Namespace != o.Ref.Namespace && holdsName(o) {
				delete(v, name)
			}
		}
	}
}

// FindImpostors sets the state's Impostors. It must follow the last run, whose desired state it receives.
//
// An object is a suspect if the XR's records do not list its resource in its namespace, or if that
// resource borrows the object's name. Only a run that does not observe the resource can clear it.
// Suspects are rare: a resource name was forged, a write of the status has failed, or the pipeline
// has changed a namespace or a kind.
func (n *Naming) FindImpostors(desired *fnv1.State, run func(observed *fnv1.State) (*fnv1.State, error)) error {
	all := n.view
	unrecorded := n.unrecorded(desired)
	suspects := maps.Clone(unrecorded)
	// The last run may have observed another object, to which the repeated name led an earlier run.
	for name, o := range n.namesakes {
		if n.borrowsName(name, desired.GetResources()[name], o) {
			suspects[name] = o
		}
	}
	n.state.Impostors = suspects
	// A staged pipeline desires a resource only once it observes an earlier one, so this repeats.
	for {
		maps.DeleteFunc(suspects, func(name string, o *model.Observation) bool {
			return n.isCleared(name, o, desired.GetResources()[name], unrecorded[name] == nil)
		})
		proven := maps.Clone(all)
		maps.DeleteFunc(proven, func(name string, _ *model.Observation) bool { return suspects[name] != nil })
		if len(suspects) == 0 || len(proven) == len(n.view) {
			return nil
		}
		n.view = proven
		observed, err := n.Observed()
		if err != nil {
			return err
		}
		unobserved, err := run(observed)
		if errors.As(err, new(*pipeline.FatalError)) {
			return nil // The run proves nothing.
		}
		if err != nil {
			return err
		}
		n.recordRun(unobserved.GetResources())
	}
}

// isCleared reports whether the suspect has not chosen where the resource is written. It can give its
// name only to a resource of its own kind and namespace. The namespace alone proves nothing, because
// a cluster-scoped kind ignores it.
func (n *Naming) isCleared(name string, suspect *model.Observation, resource *fnv1.Resource, trustsNamespace bool) bool {
	fields := identifyingFields(resource)
	unobserved, ran := n.state.Unobserved[name]
	if !ran || !trustsNamespace && unobserved.Namespace != fields.GetNamespace() {
		return false
	}
	belongsThere := suspect.Ref.Namespace == unobserved.Namespace && isKindOf(suspect, resource)
	return belongsThere || unobserved.Name == fields.GetName()
}

// unrecorded returns the namespaced objects of desired resources that the XR's records do not cover.
// An XR without records trusts its objects, as after a takeover or a restore. A namespaced XR has none.
func (n *Naming) unrecorded(desired *fnv1.State) view {
	records := sets.New(n.state.XR.Records().Namespaces...)
	found := view{}
	for name, o := range n.view {
		if records.Len() == 0 || o.Ref.Namespace == "" || desired.GetResources()[name] == nil {
			continue
		}
		isRecorded := func(as string) bool { return records.Has(xr.NamespaceRecord(as, o.Ref.Namespace)) }
		wasMoved := func(from string) bool { return isRecorded(from) && n.movesTo(from, name) }
		if !isRecorded(name) && !slices.ContainsFunc(o.Former, wasMoved) {
			found[name] = o
		}
	}
	return found
}
