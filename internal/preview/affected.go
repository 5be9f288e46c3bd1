// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/revision"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A tree is an affected XR or claim and its affected descendants. They are previewed together,
// because a parent may change its children. Ancestors precede their descendants.
type tree []objectKey

// affected returns the XRs and claims that the proposal would enqueue.
func (s *session) affected() sets.Set[objectKey] {
	keys := s.usersOfCompositions().Insert(s.redefinedXRs()...)
	for key, c := range s.proposed {
		if s.kinds[key.Kind] != nil {
			keys.Insert(key)
		}
		keys.Insert(s.dependents(c)...)
	}
	return keys
}

// treesOf groups XRs and claims into trees, sorted by their roots.
func (s *session) treesOf(keys sets.Set[objectKey]) []tree {
	depths := map[objectKey]int{}
	byRoot := map[objectKey]tree{}
	for key := range keys {
		root := key
		for _, ancestor := range s.lineage(key)[1:] {
			depths[key]++
			if keys.Has(ancestor) {
				root = ancestor
			}
		}
		byRoot[root] = append(byRoot[root], key)
	}
	trees := make([]tree, 0, len(byRoot))
	for _, root := range slices.SortedFunc(maps.Keys(byRoot), compareKeys) {
		slices.SortFunc(byRoot[root], func(a, b objectKey) int { return cmp.Or(cmp.Compare(depths[a], depths[b]), compareKeys(a, b)) })
		trees = append(trees, byRoot[root])
	}
	return trees
}

func compareKeys(a, b objectKey) int { return cmp.Compare(a.String(), b.String()) }

// dependents returns the XRs and claims that compose or require either state of a changed object.
// It may contain duplicates.
func (s *session) dependents(c change) []objectKey {
	var keys []objectKey
	for _, obj := range []*unstructured.Unstructured{c.before, c.after} {
		if obj != nil {
			keys = append(keys, s.baseline.dependents(obj)...)
		}
	}
	return keys
}

// usersOfCompositions returns the XRs that use a proposed Composition, or could select it.
func (s *session) usersOfCompositions() sets.Set[objectKey] {
	keys, composed := sets.New[objectKey](), sets.New[schema.GroupKind]()
	var candidates []v1.Composition
	for _, c := range s.compositions {
		composed.Insert(c.kind)
		if c.Object != nil {
			candidates = append(candidates, *c.Object)
		}
	}
	for kind := range composed {
		k := s.kinds[kind]
		for _, obj := range store.Summaries(s.storedXRs(k)) {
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

// storedXRs returns the XRs of a kind, which may be nil.
func (s *session) storedXRs(k *reconciledKind) []*store.Entry {
	if k == nil || k.isClaim {
		return nil
	}
	return k.informer.Entries("", nil)
}

// lineage returns an object, followed by the stored XRs and claims above it, nearest first.
func (s *session) lineage(key objectKey) []objectKey {
	path := []objectKey{key}
	for {
		parent, ok := s.parent(path[len(path)-1])
		if !ok || slices.Contains(path, parent) {
			return path
		}
		path = append(path, parent)
	}
}

func (s *session) parent(key objectKey) (parent objectKey, ok bool) {
	entry := s.kinds[key.Kind].informer.Entry(key.Namespace, key.Name)
	if entry == nil {
		return parent, false
	}
	relations := entry.Relations()
	parent = objectKey{relations.ParentKind, relations.Parent}
	k, ok := s.kinds[parent.Kind]
	if ok && !k.isClaim && k.definition.GetScope() != v1.ScopeNamespaced {
		parent.Namespace = ""
	}
	return parent, ok
}
