// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	queryv1alpha1 "github.com/crosswatch-io/crosswatch/api/query/v1alpha1"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/revision"
)

// A tree is an affected XR or claim and its affected descendants. They are previewed together,
// because a parent may change its children. Ancestors precede their descendants.
type tree []objectKey

// An unlistedKind is a kind of XR or claim whose objects are unknown.
type unlistedKind struct {
	*reconciledKind

	err error
}

// listKinds starts the informers of all kinds. It removes the kinds that it cannot list from the
// session, and returns them.
func (s *session) listKinds() (unlisted []unlistedKind) {
	kinds := slices.SortedFunc(maps.Values(s.kinds), func(a, b *reconciledKind) int { return cmp.Compare(a.gvk.String(), b.gvk.String()) })
	errs := make([]error, len(kinds))
	var listing sync.WaitGroup
	for i, k := range kinds {
		listing.Go(func() { k.informer, errs[i] = s.view.Informer(k.gvk) })
	}
	listing.Wait()
	for i, k := range kinds {
		if errs[i] != nil {
			delete(s.kinds, k.gvk.GroupKind())
			unlisted = append(unlisted, unlistedKind{k, errs[i]})
		}
	}
	return unlisted
}

// reportUnlisted reports the kinds that the proposal can affect.
func (s *session) reportUnlisted(out *Result, unlisted []unlistedKind) {
	composed := sets.New[schema.GroupKind]()
	for _, c := range s.compositions {
		composed.Insert(c.kind)
	}
	for _, k := range unlisted {
		xrd := queryv1alpha1.NewObjectReference(v1.GroupVersion.WithKind(v1.KindCompositeResourceDefinition), "", k.definition.Name)
		_, redefined := s.proposed[keyOfReference(xrd)]
		if redefined || composed.Has(k.gvk.GroupKind()) || len(s.inputKinds()) > 0 {
			out.Incomplete = append(out.Incomplete, Problem{Object: xrd, Message: fmt.Sprintf("cannot tell whether the change affects its objects: %v", k.err)})
		}
	}
}

// inputKinds returns the proposed kinds whose dependents only the pipelines can tell.
func (s *session) inputKinds() sets.Set[schema.GroupKind] {
	return s.proposed.kinds().Delete(compositionKind, xrdKind)
}

// findAffected tracks as few XRs as it can, and returns those that the proposal may affect.
func (s *session) findAffected(ctx context.Context, progress Progress) sets.Set[objectKey] {
	if len(s.proposed) == 0 {
		return nil
	}
	b := s.baseline
	inputs := s.inputKinds()
	if len(inputs) == 0 {
		b.track(ctx, s.affected().Union(b.sample()), progress)
		b.trackReaders(ctx, s.proposed, progress)
		return s.affected()
	}
	all := sets.New[objectKey]()
	for kind, k := range b.session.kinds {
		for _, entry := range k.informer.UnsortedEntries("", nil) {
			all.Insert(objectKey{kind, entry.Key()})
		}
	}
	b.track(ctx, all, progress)
	keys := s.affected()
	onlyXRs := sets.KeySet(s.kinds).IsSuperset(inputs)
	for key, o := range b.tracked {
		if o.hidesDependencies(onlyXRs) {
			keys.Insert(key) // Its preview reports the error.
		}
	}
	return keys
}

// hidesDependencies reports whether the XR may react to a proposed object that it was not seen to
// read. onlyXRs tells whether all of those objects are XRs and claims.
func (o outcome) hidesDependencies(onlyXRs bool) bool {
	switch {
	case o.err == nil || !o.stopped:
		return false
	case !o.failsInCluster:
		return true
	}
	// A pipeline fails in the same way until something changes that it has read. An unreachable
	// function has read nothing, but its outage must not block the changes to all other XRs.
	return isInconclusive(o.err) && !onlyXRs
}

// reportStopped names the XRs that do not react to the proposal now, and may do so later.
func (s *session) reportStopped(out *Result) {
	const maxNames = 5
	names := sets.New[string]()
	for key, o := range s.baseline.tracked {
		if o.stopped {
			names.Insert(queryv1alpha1.NewObjectReference(key.Kind.WithVersion(""), key.Namespace, key.Name).String())
		}
	}
	for i := range out.XRs {
		names.Delete(out.XRs[i].XR.String())
	}
	if len(names) > 0 && len(s.inputKinds()) > 0 {
		out.Warnings = append(out.Warnings, "resume or repair these XRs to see whether they require a changed object: "+textlimit.JoinNames(sets.List(names), maxNames))
	}
}

// affected returns the XRs and claims that the proposal would enqueue.
func (s *session) affected() sets.Set[objectKey] {
	keys := s.usersOfCompositions().Insert(s.reconfigured...)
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
	keys := sets.New[objectKey]()
	composed := sets.New[schema.GroupKind]()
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
