// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/dependency"
	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// crossplaneView returns the objects that Crossplane observes: the referenced ones, by their stored resource names.
func crossplaneView(s *model.State) view {
	referenced := map[model.Identity]bool{}
	v := view{}
	for _, ref := range s.ResourceRefs() {
		referenced[model.IdentityOf(ref)] = true
	}
	for _, o := range s.Composed {
		if referenced[model.IdentityOf(o.Ref)] {
			v[o.Name] = o
		}
	}
	return v
}

// ObservedByCrossplane returns the observed state that Crossplane would send to a function.
func ObservedByCrossplane(s *model.State) (*fnv1.State, error) {
	return observedState(s, crossplaneView(s))
}

// AsCrossplane is like Render, but each resource takes the name and namespace of the object that has its resource
// name, whatever the pipeline desires and whatever their kinds. The Draft needs no Finish.
func AsCrossplane(state *model.State, out pipeline.Output) (*model.Draft, error) {
	d := &renderer{Draft: &model.Draft{State: &model.State{XR: state.XR, Scope: state.Scope}, Desired: maps.Clone(out.Desired.GetResources()), Status: statusOf(out)}}
	d.Left = map[string]*model.Observation{}
	observed := crossplaneView(state)
	for _, name := range slices.Sorted(maps.Keys(d.Desired)) {
		o := observed[name]
		if o == nil || d.Desired[name].GetResource().GetFields() == nil {
			continue
		}
		d.Desired[name] = withNameOf(o, d.Desired[name])
		if !isKindOf(o, d.Desired[name]) {
			d.Left[name] = o
		}
	}
	return d.Draft, d.render()
}

func withNameOf(o *model.Observation, desired *fnv1.Resource) *fnv1.Resource {
	desired = proto.CloneOf(desired)
	fields := desired.GetResource().GetFields()
	metadata := map[string]*structpb.Value{}
	maps.Copy(metadata, fields["metadata"].GetStructValue().GetFields())
	for field, value := range map[string]string{"name": o.Ref.Name, "namespace": o.Ref.Namespace, "generateName": o.Object.GetGenerateName()} {
		metadata[field] = structpb.NewStringValue(value)
		if value == "" {
			delete(metadata, field)
		}
	}
	fields["metadata"] = structpb.NewStructValue(&structpb.Struct{Fields: metadata})
	return desired
}

// MatchAsCrossplane is MatchOf for a Draft from AsCrossplane. Apply omits a resource that names an object in Delete,
// because Crossplane can create it only once that object is gone.
func MatchAsCrossplane(d *model.Draft, state *model.State) *Match {
	m := &Match{}
	deleted := map[model.Identity]bool{}
	observed := crossplaneView(state)
	for _, name := range slices.Sorted(maps.Keys(observed)) {
		if d.Desired[name] == nil { // Crossplane also deletes an object without a controller.
			o := observed[name]
			m.Delete = append(m.Delete, o)
			deleted[model.IdentityOf(o.Ref)] = true
		}
	}
	refs := make([]dependency.Reference, len(d.Resources))
	for i, res := range d.Resources {
		refs[i] = res.Ref
		if !deleted[model.IdentityOf(res.Ref)] {
			m.Apply = append(m.Apply, res)
		}
	}
	r := &renderer{Draft: d}
	m.Refs = r.references(refs)
	return m
}
