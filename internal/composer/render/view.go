// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// A view has the objects that a pipeline run observes, by resource name.
type view = map[string]*Observation

// runUntilObserved repeats a run until each desired resource has observed the existing object that it
// would write. Otherwise, it would replace that object's passwords, or copy those of another. The two
// differ if a resource with a metadata.name is renamed or renumbered, or desires a shadowed object.
func (s *State) runUntilObserved(run func(view) (map[string]*fnv1.Resource, error)) (map[string]*fnv1.Resource, error) {
	var tried []view
	for current := s.byAnyName(); ; {
		desired, err := run(current)
		if err != nil {
			return nil, err
		}
		next := s.viewFor(desired)
		if maps.Equal(next, current) {
			return desired, nil
		}
		if slices.ContainsFunc(tried, func(v view) bool { return maps.Equal(v, next) }) {
			return nil, unstableError(current, next)
		}
		tried, current = append(tried, current), next
	}
}

func unstableError(current, next view) error {
	names := sets.List(sets.KeySet(current).Union(sets.KeySet(next)))
	name := names[slices.IndexFunc(names, func(name string) bool { return current[name] != next[name] })]
	return fmt.Errorf("cannot determine whether resource %q is %s, because that changes with what the pipeline observes: "+
		"revert the change, or make the pipeline desire the object under the resource name that observes it", name, cmp.Or(current[name], next[name]).Ref)
}

// viewFor returns the view in which each desired object has only the resource names that would write it.
func (s *State) viewFor(desired map[string]*fnv1.Resource) view {
	out, targets := s.byAnyName(), s.targetsOf(desired)
	written := sets.New(slices.Collect(maps.Values(targets))...)
	maps.DeleteFunc(out, func(name string, o *Observation) bool {
		return written.Has(o) || o.WasUndesired && isKindOf(o, desired[name])
	})
	maps.Copy(out, targets)
	return out
}

// targetsOf returns the existing objects to which Render would resolve the desired resources.
func (s *State) targetsOf(desired map[string]*fnv1.Resource) view {
	existing := make(map[Identity]*Observation, len(s.Observed))
	for _, o := range s.Observed {
		existing[IdentityOf(o.Ref)] = o
	}
	objects := make(map[string]*unstructured.Unstructured, len(desired))
	for name, resource := range desired {
		objects[name] = identifyingFields(resource)
	}
	d := &Draft{state: s, desired: desired}
	counterparts, targets := d.counterparts(objects), view{}
	for name, object := range objects {
		_ = d.setName(object, name, counterparts[name]) // Render reports the error.
		id := IdentityOf(d.desiredRef(object))
		if o := cmp.Or(existing[id], existing[Identity{kind: id.kind, name: id.name}]); o != nil {
			targets[name] = o
		}
	}
	return targets
}

// identifyingFields avoids the cost of converting the whole resource.
func identifyingFields(resource *fnv1.Resource) *unstructured.Unstructured {
	fields, metadata := resource.GetResource().GetFields(), map[string]any{}
	for _, field := range []string{"name", "generateName", "namespace"} {
		metadata[field] = fields["metadata"].GetStructValue().GetFields()[field].GetStringValue()
	}
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": fields["apiVersion"].GetStringValue(), "kind": fields["kind"].GetStringValue(), "metadata": metadata,
	}}
}
