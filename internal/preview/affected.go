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
	"github.com/crosswatch-io/crosswatch/internal/shard"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// A tree is an affected XR or claim and its affected descendants. They are previewed together,
// because a parent may change its children.
type tree struct {
	// id orders the trees across pages.
	id string
	// owner is the shard that reconciles the root.
	owner shard.Name
	// Members lists ancestors before their descendants.
	Members []objectKey
}

// affected returns the lineages of this shard's XRs and claims that the proposal would enqueue.
func (s *session) affected() [][]objectKey {
	keys := s.usersOfCompositions().Insert(s.redefinedXRs()...)
	for key, c := range s.proposed {
		if s.covers(s.kinds[key.Kind]) {
			keys.Insert(key)
		}
		keys.Insert(s.dependents(c)...)
	}
	lineages := make([][]objectKey, 0, len(keys))
	for key := range keys {
		lineages = append(lineages, s.lineage(key))
	}
	return lineages
}

// treesOf groups the affected XRs and claims of all shards into trees, sorted by ID.
func treesOf(impacts map[shard.Name]Impact) []tree {
	owners, ancestors := map[objectKey]shard.Name{}, map[objectKey][]objectKey{}
	for name, impact := range impacts {
		for _, lineage := range impact.Lineages {
			owners[lineage[0]], ancestors[lineage[0]] = name, lineage[1:]
		}
	}
	depths, byRoot := map[objectKey]int{}, map[string][]objectKey{}
	for key := range owners {
		root := key
		for _, ancestor := range ancestors[key] {
			depths[key]++
			if _, isAffected := owners[ancestor]; isAffected {
				root = ancestor
			}
		}
		byRoot[root.String()] = append(byRoot[root.String()], key)
	}
	trees := make([]tree, 0, len(byRoot))
	for _, id := range slices.Sorted(maps.Keys(byRoot)) {
		slices.SortFunc(byRoot[id], func(a, b objectKey) int { return cmp.Or(cmp.Compare(depths[a], depths[b]), compareKeys(a, b)) })
		trees = append(trees, tree{id: id, owner: owners[byRoot[id][0]], Members: byRoot[id]})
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
		if s.baseline != nil {
			keys = append(keys, s.baseline.dependents(obj)...)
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
		for _, obj := range store.Summaries(s.localXRs(k)) {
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

// localXRs returns the stored XRs of a kind that this process reconciles. It marks the result as partial
// if no other shard would report them.
func (s *session) localXRs(k *reconciledKind) []*store.Entry {
	if k == nil || k.isClaim {
		return nil
	}
	if !s.covers(k) {
		s.partial.CompareAndSwap(false, shard.Assigned(k.definition) == s.peers.Topology().Self)
		return nil
	}
	informer, ok := s.informerOf(k)
	if !ok {
		return nil
	}
	return informer.Entries("", nil)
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
	informer, ok := s.informerOf(s.kinds[key.Kind])
	if !ok {
		return parent, false
	}
	entry := informer.Entry(key.Namespace, key.Name)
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
