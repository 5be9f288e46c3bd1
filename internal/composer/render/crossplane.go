// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// crossplaneView returns the objects that Crossplane observes: the referenced ones, by their stored resource names.
func (s *State) crossplaneView() view {
	referenced, v := map[Identity]bool{}, view{}
	for _, ref := range s.ResourceRefs() {
		referenced[IdentityOf(ref)] = true
	}
	for _, o := range s.Observed {
		if referenced[IdentityOf(o.Ref)] {
			v[o.Name] = o
		}
	}
	return v
}

// ObservedByCrossplane returns the observed state that Crossplane would send to a function.
func (s *State) ObservedByCrossplane() (*fnv1.State, error) {
	return s.observedState(s.crossplaneView())
}

// AsCrossplane is like Render, but each resource takes the name and namespace of the object that has its resource
// name, whatever the pipeline desires and whatever their kinds. The Draft needs no Finish.
func AsCrossplane(state *State, out pipeline.Output) (*Draft, error) {
	d := &Draft{state: &State{XR: state.XR, Scope: state.Scope}, desired: maps.Clone(out.Desired.GetResources()), Status: statusOf(out)}
	d.Left = map[string]*Observation{}
	observed := state.crossplaneView()
	for _, name := range slices.Sorted(maps.Keys(d.desired)) {
		o := observed[name]
		if o == nil || d.desired[name].GetResource().GetFields() == nil {
			continue
		}
		if d.desired[name] = withNameOf(o, d.desired[name]); !isKindOf(o, d.desired[name]) {
			d.Left[name] = o
		}
	}
	return d, d.render()
}

func withNameOf(o *Observation, desired *fnv1.Resource) *fnv1.Resource {
	desired = proto.CloneOf(desired)
	fields, metadata := desired.GetResource().GetFields(), map[string]*structpb.Value{}
	maps.Copy(metadata, fields["metadata"].GetStructValue().GetFields())
	for field, value := range map[string]string{"name": o.Ref.Name, "namespace": o.Ref.Namespace, "generateName": o.Object.GetGenerateName()} {
		if metadata[field] = structpb.NewStringValue(value); value == "" {
			delete(metadata, field)
		}
	}
	fields["metadata"] = structpb.NewStructValue(&structpb.Struct{Fields: metadata})
	return desired
}

// MatchAsCrossplane is Match for a Draft from AsCrossplane. Apply omits a resource that names an object in Delete,
// because Crossplane can create it only once that object is gone.
func (d *Draft) MatchAsCrossplane(state *State) *Match {
	m, deleted, observed := &Match{}, map[Identity]bool{}, state.crossplaneView()
	for _, name := range slices.Sorted(maps.Keys(observed)) {
		if o := observed[name]; d.desired[name] == nil { // Crossplane also deletes an object without a controller.
			m.Delete, deleted[IdentityOf(o.Ref)] = append(m.Delete, o), true
		}
	}
	refs := make([]dependency.Reference, len(d.Resources))
	for i, res := range d.Resources {
		if refs[i] = res.Ref; !deleted[IdentityOf(res.Ref)] {
			m.Apply = append(m.Apply, res)
		}
	}
	m.Refs = d.references(refs)
	return m
}
