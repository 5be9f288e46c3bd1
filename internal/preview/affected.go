// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/revision"
	"github.com/crosswatch-io/crosswatch/internal/store"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A tree is an affected XR or claim and its affected descendants. They are previewed together,
// because a parent may change its children.
type tree struct {
	// id orders the trees across pages.
	id string
	// members lists ancestors before their descendants.
	members []objectKey
}

// affected returns the trees of XRs and claims that the proposal would enqueue, sorted by ID.
func (s *session) affected() []tree {
	keys := s.usersOfCompositions()
	for key, c := range s.proposed {
		if s.kinds[key.kind] != nil {
			keys.Insert(key)
		}
		keys.Insert(s.dependents(c)...)
	}
	depths, byRoot := map[objectKey]int{}, map[string][]objectKey{}
	for key := range keys {
		root := key
		for _, ancestor := range s.ancestors(key) {
			depths[key]++
			if keys.Has(ancestor) {
				root = ancestor
			}
		}
		byRoot[root.String()] = append(byRoot[root.String()], key)
	}
	trees := make([]tree, 0, len(byRoot))
	for _, id := range slices.Sorted(maps.Keys(byRoot)) {
		slices.SortFunc(byRoot[id], func(a, b objectKey) int { return cmp.Or(cmp.Compare(depths[a], depths[b]), compareKeys(a, b)) })
		trees = append(trees, tree{id: id, members: byRoot[id]})
	}
	return trees
}

func compareKeys(a, b objectKey) int { return cmp.Compare(a.String(), b.String()) }

// dependents returns the XRs and claims that compose or require either state of a changed object.
// It may contain duplicates.
func (s *session) dependents(c change) []objectKey {
	var keys []objectKey
	for _, obj := range []*unstructured.Unstructured{c.before, c.after} {
		if obj == nil {
			continue
		}
		for controller, names := range s.view.Matching(obj) {
			kind := controller.Kind().GroupKind()
			if s.kinds[kind] == nil {
				continue
			}
			for _, name := range names {
				keys = append(keys, objectKey{kind, name})
			}
		}
	}
	return keys
}

// usersOfCompositions returns the XRs that use a proposed Composition, or could select it.
func (s *session) usersOfCompositions() sets.Set[objectKey] {
	keys := sets.New[objectKey]()
	if len(s.compositions) == 0 {
		return keys
	}
	var candidates []v1.Composition
	for _, c := range s.compositions {
		if c.Object != nil {
			candidates = append(candidates, *c.Object)
		}
	}
	for _, k := range s.kinds {
		if k.isClaim {
			continue
		}
		for _, obj := range store.Summaries(k.informer.Entries("", nil)) {
			x := xr.New(obj, k.definition.GetScope() == v1.ScopeLegacyCluster)
			name := revision.NamedComposition(x, k.definition)
			if name == "" {
				name, _ = revision.SelectComposition(x, candidates) // An error means that none matches.
			}
			if _, ok := s.compositions[name]; ok {
				keys.Insert(keyOf(obj))
			}
		}
	}
	return keys
}

// ancestors returns the stored XRs and claims above an object, nearest first.
func (s *session) ancestors(key objectKey) []objectKey {
	path := []objectKey{key}
	for {
		parent, ok := s.parent(path[len(path)-1])
		if !ok || slices.Contains(path, parent) {
			return path[1:]
		}
		path = append(path, parent)
	}
}

func (s *session) parent(key objectKey) (parent objectKey, ok bool) {
	entry := s.kinds[key.kind].informer.Entry(key.Namespace, key.Name)
	if entry == nil {
		return parent, false
	}
	relations := entry.Relations()
	parent = objectKey{relations.ParentKind, relations.Parent}
	k, ok := s.kinds[parent.kind]
	if ok && !k.informer.Kind().Namespaced {
		parent.Namespace = ""
	}
	return parent, ok
}
