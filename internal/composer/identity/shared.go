// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
)

// shareDuplicates sets SameAs or Conflict for resources that resolve to the same object. Scopes must
// be resolved first.
func (d *renderer) shareDuplicates() error {
	for _, group := range d.byIdentity() {
		if len(group) == 1 {
			continue
		}
		first := sharedContent(group[0])
		i := slices.IndexFunc(group, func(res *model.Resource) bool { return !reflect.DeepEqual(first, sharedContent(res)) })
		if i < 0 {
			if err := d.share(group); err != nil {
				return err
			}
			continue
		}
		conflict := fmt.Errorf("resources %q and %q are the same %s, but differ: make them equal, or give each its own metadata.name",
			group[0].Name, group[i].Name, group[0].Ref)
		for _, res := range group {
			res.Conflict = conflict
		}
	}
	return nil
}

func (d *renderer) byIdentity() map[model.Identity][]*model.Resource {
	groups := map[model.Identity][]*model.Resource{}
	for _, res := range d.Resources {
		groups[model.IdentityOf(res.Ref)] = append(groups[model.IdentityOf(res.Ref)], res)
	}
	return groups
}

// sharedContent returns the object without the fields that depend on its resource name.
func sharedContent(res *model.Resource) map[string]any {
	content := res.Object.DeepCopy().Object
	unstructured.RemoveNestedField(content, "metadata", "annotations", v1.AnnotationCompositionResourceName)
	unstructured.RemoveNestedField(content, "metadata", "generateName")
	return content
}

// share chooses the one of equal resources that is applied, and records the others' names in it. An
// existing object keeps its resource name, which is the only one that Crossplane would observe.
func (d *renderer) share(group []*model.Resource) error {
	primary := group[0]
	if observed := d.State.ObservedAt(primary.Ref); observed != nil {
		current := observed.GetAnnotations()[v1.AnnotationCompositionResourceName]
		primary = group[max(0, slices.IndexFunc(group, func(res *model.Resource) bool { return res.Name == current }))]
	}
	var names []string
	for _, res := range group {
		if res != primary {
			res.SameAs = primary
			names = append(names, res.Name)
		}
	}
	return setList(primary, v1.AnnotationSharedResourceNames, names)
}

// setList sets an annotation of the object to a JSON list.
func setList(res *model.Resource, annotation string, names []string) error {
	encoded, err := json.Marshal(names)
	if err != nil {
		return err
	}
	return unstructured.SetNestedField(res.Object.Object, string(encoded), "metadata", "annotations", annotation)
}

// sharedNames returns the object's resource names other than Name.
func sharedNames(o *model.Observation) []string { return listIn(o, v1.AnnotationSharedResourceNames) }

// listIn returns the JSON list in an annotation of the object, or nil if it is absent or malformed.
func listIn(o *model.Observation, annotation string) []string {
	var names []string
	encoded, found, _ := unstructured.NestedString(o.Object.Object, "metadata", "annotations", annotation)
	if !found || json.Unmarshal([]byte(encoded), &names) != nil {
		return nil
	}
	return names
}

// HasName reports whether the object was last applied for the resource name.
func HasName(o *model.Observation, name string) bool {
	return o.Name == name || slices.Contains(sharedNames(o), name)
}

// byAnyName is like byName, but also indexes objects under their shared names. An object that has
// such a name as its own takes precedence. It leaves out the names that several namespaces contest.
func byAnyName(s *model.State) map[string]*model.Observation {
	out := byName(s)
	for _, o := range s.Composed {
		for _, name := range sharedNames(o) {
			if out[name] == nil && !o.Hidden {
				out[name] = o
			}
		}
	}
	dropContested(s, out)
	return out
}

// holders is like byName, but passes an object whose own name is no longer desired to the first
// of its shared names that is. Only one name holds an object, so that the others can move to new ones.
func (d *renderer) holders() map[string]*model.Observation {
	out := byName(d.State)
	for _, o := range d.State.Composed {
		if d.Desired[o.Name] != nil || o.Hidden {
			continue
		}
		names := sharedNames(o)
		if i := slices.IndexFunc(names, func(name string) bool { return d.Desired[name] != nil && out[name] == nil }); i >= 0 {
			out[names[i]] = o
		}
	}
	return out
}
