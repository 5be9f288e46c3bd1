// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
)

const usedField = "used"

// A Lister lists from the API server, one object at a time; see store.Streamer.SchemaBounded.
type Lister interface {
	Objects(ctx context.Context, resource schema.GroupVersionResource, namespace string, o metav1.ListOptions) iter.Seq2[*unstructured.Unstructured, error]
}

// Resource returns the resource of one of v1beta1.UsageKinds.
func Resource(kind schema.GroupVersionKind) schema.GroupVersionResource {
	return kind.GroupVersion().WithResource(strings.ToLower(kind.Kind) + "s")
}

// Index looks up stored Usages by their used object. It is safe for concurrent use.
type Index struct {
	cache cache.Cache
	live  Lister
}

// NewIndex adds an informer for each Usage kind to c.
func NewIndex(ctx context.Context, c cache.Cache, live Lister) (*Index, error) {
	for _, kind := range v1beta1.UsageKinds() {
		err := c.IndexField(ctx, newObject(kind), usedField, func(obj client.Object) []string {
			u, err := Decode(obj.(*unstructured.Unstructured))
			if err != nil {
				return nil // ProtectingLive reports the error, so the webhook still fails closed
			}
			return []string{indexValue(u.Used().Key())}
		})
		if err != nil {
			return nil, fmt.Errorf("cannot watch %s, is its CRD installed? %w", kind.GroupKind(), err)
		}
	}
	return &Index{cache: c, live: live}, nil
}

func newObject(kind schema.GroupVersionKind) *unstructured.Unstructured {
	obj := &unstructured.Unstructured{}
	obj.SetGroupVersionKind(kind)
	return obj
}

func indexValue(k Key) string { return k.Group + "/" + k.Kind + "/" + k.Namespace + "/" + k.Name }

// Referencing returns the cached Usages of the object, including released ones, in a stable order.
func (i *Index) Referencing(ctx context.Context, used Key) ([]*Usage, error) {
	return find(used, func(kind schema.GroupVersionKind) iter.Seq2[*unstructured.Unstructured, error] {
		return i.cached(ctx, kind, used)
	})
}

func (i *Index) cached(ctx context.Context, kind schema.GroupVersionKind, used Key) iter.Seq2[*unstructured.Unstructured, error] {
	return func(yield func(*unstructured.Unstructured, error) bool) {
		all := &unstructured.UnstructuredList{}
		all.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := i.cache.List(ctx, all, client.MatchingFields{usedField: indexValue(used)}); err != nil {
			yield(nil, err)
			return
		}
		for n := range all.Items {
			if !yield(&all.Items[n], nil) {
				return
			}
		}
	}
}

// Protecting returns the cached Usages that deny the object's deletion, in a stable order.
func (i *Index) Protecting(ctx context.Context, used Key) ([]*Usage, error) {
	all, err := i.Referencing(ctx, used)
	return slices.DeleteFunc(all, (*Usage).IsReleased), err
}

// ProtectingLive is like Protecting, but lists all Usages from the API server.
func (i *Index) ProtectingLive(ctx context.Context, used Key) ([]*Usage, error) {
	all, err := find(used, func(kind schema.GroupVersionKind) iter.Seq2[*unstructured.Unstructured, error] {
		return i.live.Objects(ctx, Resource(kind), metav1.NamespaceAll, metav1.ListOptions{})
	})
	return slices.DeleteFunc(all, (*Usage).IsReleased), err
}

// find returns the Usages of the object among those that list yields for each kind.
func find(used Key, list func(schema.GroupVersionKind) iter.Seq2[*unstructured.Unstructured, error]) ([]*Usage, error) {
	var found []*Usage
	for _, kind := range v1beta1.UsageKinds() {
		for obj, err := range list(kind) {
			if err != nil {
				return nil, fmt.Errorf("cannot list %s: %w", kind.GroupKind(), err)
			}
			u, err := Decode(obj)
			if err != nil {
				return nil, err
			}
			if u.Used().Key() == used && !u.UsesItself() {
				found = append(found, u)
			}
		}
	}
	slices.SortFunc(found, func(a, b *Usage) int {
		return strings.Compare(indexValue(a.Self().Key()), indexValue(b.Self().Key()))
	})
	return found, nil
}

// Blocking returns the cached Usages that directly or indirectly delay the deletion of the objects:
// their Usages, the Usages of those Usages and of their using objects, and so on.
func (i *Index) Blocking(ctx context.Context, objects ...Key) ([]*Usage, error) {
	var found []*Usage
	visited := sets.New[Key]()
	for queue := slices.Clone(objects); len(queue) > 0; queue = queue[1:] {
		if queue[0].Name == "" || visited.Has(queue[0]) {
			continue
		}
		visited.Insert(queue[0])
		usages, err := i.Protecting(ctx, queue[0])
		if err != nil {
			return nil, err
		}
		found = append(found, usages...)
		for _, u := range usages {
			queue = append(queue, u.Self().Key(), u.Using().Key())
		}
	}
	return found, nil
}

// indexedState summarizes the parts of a Usage that lookups depend on.
type indexedState struct {
	uid        types.UID
	generation int64
	released   bool
}

func stateOf(u *Usage) indexedState { return indexedState{u.UID, u.Generation, u.IsReleased()} }

// IsCurrent reports whether the cache has the same spec and release state for the Usage as u.
func (i *Index) IsCurrent(ctx context.Context, u *Usage) (bool, error) {
	obj := newObject(u.GroupVersionKind())
	if err := i.cache.Get(ctx, client.ObjectKeyFromObject(u), obj); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	cached, err := Decode(obj)
	return err == nil && stateOf(cached) == stateOf(u), err
}

// OnChange calls f for each cached Usage, and after a Usage is created, deleted, released or has a
// spec change. For an update it calls f with both versions. Calls for one kind are serial, and end
// when the cache stops.
func (i *Index) OnChange(ctx context.Context, f func(*Usage)) error {
	notify := func(obj any) {
		if u := fromEvent(obj); u != nil {
			f(u)
		}
	}
	handler := toolscache.ResourceEventHandlerFuncs{AddFunc: notify, DeleteFunc: notify, UpdateFunc: func(before, after any) {
		a := fromEvent(before)
		b := fromEvent(after)
		if a == nil || b == nil || stateOf(a) != stateOf(b) {
			notify(before)
			notify(after)
		}
	}}
	for _, kind := range v1beta1.UsageKinds() {
		informer, err := i.cache.GetInformer(ctx, newObject(kind))
		if err == nil {
			_, err = informer.AddEventHandler(handler)
		}
		if err != nil {
			return fmt.Errorf("cannot watch %s: %w", kind.GroupKind(), err)
		}
	}
	return nil
}

// fromEvent returns nil for an object that cannot be decoded, and is therefore not indexed.
func fromEvent(obj any) *Usage {
	if tombstone, ok := obj.(toolscache.DeletedFinalStateUnknown); ok {
		obj = tombstone.Obj
	}
	stored, ok := obj.(*unstructured.Unstructured)
	if !ok {
		return nil
	}
	u, _ := Decode(stored)
	return u
}
