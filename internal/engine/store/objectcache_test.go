// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store_test

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/dynamic"
	"pgregory.net/rapid"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
)

// fakeResource is an in-memory client for one kind. Each object's data holds its resource version.
type fakeResource struct {
	dynamic.NamespaceableResourceInterface // other methods panic

	mu      sync.Mutex
	version int
	objects map[string]*unstructured.Unstructured
	gets    int
	lists   int
	err     error
	// hook, if set, is called before and after each Get.
	hook func()
}

func (r *fakeResource) Namespace(string) dynamic.ResourceInterface { return r }

func (r *fakeResource) Get(_ context.Context, name string, _ metav1.GetOptions, _ ...string) (*unstructured.Unstructured, error) {
	r.mu.Lock()
	r.gets++
	hook := r.hook
	r.mu.Unlock()
	if hook != nil {
		hook()
		defer hook()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		return nil, r.err
	}
	obj, ok := r.objects[name]
	if !ok {
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: "widgets"}, name)
	}
	return obj.DeepCopy(), nil
}

func (r *fakeResource) List(_ context.Context, o metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	selector, err := labels.Parse(o.LabelSelector)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lists++
	out := &unstructured.UnstructuredList{}
	for _, obj := range r.objects {
		if selector.Matches(labels.Set(obj.GetLabels())) {
			out.Items = append(out.Items, *obj.DeepCopy())
		}
	}
	return out, r.err
}

// put creates or updates an object and returns its metadata.
func (r *fakeResource) put(name string, match map[string]string) *unstructured.Unstructured {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.version++
	version := strconv.Itoa(r.version)
	uid := types.UID(name + "-" + version)
	if before, ok := r.objects[name]; ok {
		uid = before.GetUID()
	}
	obj := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.org/v1", "kind": "Widget", "data": map[string]any{"version": version}}}
	obj.SetName(name)
	obj.SetUID(uid)
	obj.SetResourceVersion(version)
	obj.SetLabels(match)
	if r.objects == nil {
		r.objects = map[string]*unstructured.Unstructured{}
	}
	r.objects[name] = obj
	return metadataOnly(obj)
}

func (r *fakeResource) remove(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.version++
	delete(r.objects, name)
}

// metadataOnly returns the object as a metadata informer stores it.
func metadataOnly(obj *unstructured.Unstructured) *unstructured.Unstructured {
	out := obj.DeepCopy()
	delete(out.Object, "data")
	out.Object[store.OmittedVersionKey] = obj.GetResourceVersion()
	return out
}

func newObjectCache(t interface {
	Fatal(args ...any)
	Cleanup(f func())
}, s *fakeResource, bytes uint64) store.ObjectCache {
	objCache, err := store.NewObjectCache(s, bytes)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(objCache.Close)
	return objCache
}

// versionOf returns the resource version of a full object, or zero for a partial one.
func versionOf(obj *unstructured.Unstructured) int {
	value, _, _ := unstructured.NestedString(obj.Object, "data", "version")
	if value != obj.GetResourceVersion() {
		return 0
	}
	version, _ := strconv.Atoi(value)
	return version
}

func TestObjectCacheFetchesOncePerVersion(t *testing.T) {
	s := &fakeResource{}
	objCache := newObjectCache(t, s, 1<<20)
	known := s.put("a", nil)
	for _, tc := range []struct {
		reason string
		given  func()
		gets   int
	}{
		{reason: "First read.", given: func() {}, gets: 1},
		{reason: "Cached.", given: func() {}},
		{reason: "It changed.", given: func() { known = s.put("a", nil) }, gets: 1},
		{reason: "Changed, event not yet delivered.", given: func() { s.put("a", nil) }},
		{reason: "Invalidated.", given: func() { objCache.Invalidate(known.GetUID()) }, gets: 1},
		{reason: "Cache is newer than the informer.", given: func() {}},
	} {
		tc.given()
		s.gets = 0
		obj, err := objCache.Read(t.Context(), known)
		if err != nil || versionOf(obj) == 0 || s.gets != tc.gets {
			t.Errorf("%s Read %d times, want %d: %v, %v", tc.reason, s.gets, tc.gets, obj, err)
		}
	}
	s.remove("a")
	objCache.Invalidate(known.GetUID())
	if obj, err := objCache.Read(t.Context(), known); obj != nil || err != nil {
		t.Errorf("reading a deleted object returned %v, error %v", obj, err)
	}
	s.err = errors.New("unreachable")
	if _, err := objCache.Read(t.Context(), known); !errors.Is(err, s.err) {
		t.Errorf("want the API server's error, got %v", err)
	}
}

func TestObjectCacheIsBounded(t *testing.T) {
	const limit = 64 << 10
	s := &fakeResource{}
	objCache := newObjectCache(t, s, limit)
	for i := range 1000 {
		if obj, err := objCache.Read(t.Context(), s.put(strconv.Itoa(i), nil)); err != nil || versionOf(obj) == 0 {
			t.Fatalf("%v, %v", obj, err)
		}
	}
	if bytes := objCache.Bytes(); bytes == 0 || bytes > limit {
		t.Errorf("%d bytes are cached, want between 1 and %d", bytes, limit)
	}
}

func TestReadAllListsOnManyMisses(t *testing.T) {
	match := map[string]string{"pool": "a"}
	for _, tc := range []struct{ missing, gets, lists int }{
		{missing: store.MaxIndividualGets, gets: store.MaxIndividualGets},
		{missing: store.MaxIndividualGets + 1, lists: 1},
	} {
		s := &fakeResource{}
		objCache := newObjectCache(t, s, 1<<20)
		s.put("other", map[string]string{"pool": "b"})
		var known []*unstructured.Unstructured
		for i := range tc.missing {
			known = append(known, s.put(strconv.Itoa(i), match))
		}
		for round, want := range [][]int{{tc.gets, tc.lists}, {0, 0}} {
			s.gets, s.lists = 0, 0
			found, err := objCache.ReadAll(t.Context(), known, match)
			if err != nil || len(found) != tc.missing || slices.ContainsFunc(found, func(o *unstructured.Unstructured) bool { return versionOf(o) == 0 }) {
				t.Errorf("%d missing: %d found, error %v", tc.missing, len(found), err)
			}
			if got := []int{s.gets, s.lists}; !slices.Equal(got, want) {
				t.Errorf("%d missing, round %d: %v reads and lists, want %v", tc.missing, round, got, want)
			}
		}
	}
}

// A request already in flight may return an older version than the caller has observed.
func TestReadDoesNotJoinOlderRequest(t *testing.T) {
	s := &fakeResource{}
	objCache := newObjectCache(t, s, 1<<20)
	known := s.put("a", nil)
	reading, release := make(chan struct{}), make(chan struct{})
	var isHeld atomic.Bool
	s.hook = func() {
		if isHeld.CompareAndSwap(false, true) {
			close(reading)
			<-release
		}
	}
	var early sync.WaitGroup
	early.Go(func() {
		if obj, err := objCache.Read(t.Context(), known); err != nil || versionOf(obj) < 1 {
			t.Errorf("the first read: %v, %v", obj, err)
		}
	})
	<-reading
	known2 := s.put("a", nil)
	if obj, err := objCache.Read(t.Context(), known2); err != nil || versionOf(obj) < 2 {
		t.Errorf("the second read: %v, %v", obj, err)
	}
	close(release)
	early.Wait()
}

// An object's labels may change between the informer lookup and the fetch.
func TestReadAllSkipsRelabeledObjects(t *testing.T) {
	match := map[string]string{"pool": "a"}
	s := &fakeResource{}
	objCache := newObjectCache(t, s, 1<<20)
	known := []*unstructured.Unstructured{s.put("a", match)}
	s.put("a", map[string]string{"pool": "b"})
	for _, from := range []string{"the API server", "memory"} {
		if found, err := objCache.ReadAll(t.Context(), known, match); len(found) != 0 || err != nil {
			t.Errorf("from %s, %d objects are read that have another label, error %v", from, len(found), err)
		}
	}
}

func TestObjectCacheTrimsObjects(t *testing.T) {
	s := &fakeResource{}
	known := s.put("a", nil)
	s.objects["a"].SetAnnotations(map[string]string{"kubectl.kubernetes.io/last-applied-configuration": "secret", "other": "x"})
	s.objects["a"].SetManagedFields([]metav1.ManagedFieldsEntry{{Manager: "other", Operation: metav1.ManagedFieldsOperationUpdate}})
	obj, err := newObjectCache(t, s, 1<<20).Read(t.Context(), known)
	if err != nil || len(obj.GetAnnotations()) != 1 || len(obj.GetManagedFields()) != 0 {
		t.Errorf("got %v, error %v", obj, err)
	}
}

// Secret data must not remain in memory after eviction.
func TestObjectCacheWipesRemovedEntries(t *testing.T) {
	for name, evict := range map[string]func(store.ObjectCache, *unstructured.Unstructured){
		"invalidated": func(b store.ObjectCache, known *unstructured.Unstructured) { b.Invalidate(known.GetUID()) },
		"closed":      func(b store.ObjectCache, _ *unstructured.Unstructured) { b.Close() },
	} {
		s := &fakeResource{}
		objCache := newObjectCache(t, s, 1<<20)
		known := s.put("a", nil)
		if _, err := objCache.Read(t.Context(), known); err != nil {
			t.Fatal(err)
		}
		encoded := objCache.Encoded(known.GetUID())
		if !bytes.Contains(encoded, []byte("Widget")) {
			t.Fatalf("unexpected cache entry %s", encoded)
		}
		evict(objCache, known)
		if len(bytes.Trim(encoded, "\x00")) > 0 || objCache.Encoded(known.GetUID()) != nil {
			t.Errorf("%s: %q was not wiped", name, encoded)
		}
	}
}

func TestReadFailsForUnservedKind(t *testing.T) {
	s := &fakeResource{}
	known := s.put("a", nil)
	s.err = apierrors.NewGenericServerResponse(http.StatusNotFound, "get", schema.GroupResource{Resource: "widgets"}, "a", "404 page not found", 0, true)
	if obj, err := newObjectCache(t, s, 1<<20).Read(t.Context(), known); err == nil {
		t.Errorf("got %v, want an error", obj)
	}
}

func TestCanceledReadDoesNotAffectOthers(t *testing.T) {
	s := &fakeResource{}
	objCache := newObjectCache(t, s, 1<<20)
	known := s.put("a", nil)
	reading, release := make(chan struct{}, 10), make(chan struct{})
	s.hook = func() {
		reading <- struct{}{}
		<-release
	}
	ctx, cancel := context.WithCancel(t.Context())
	var readers sync.WaitGroup
	readers.Go(func() {
		if _, err := objCache.Read(ctx, known); !errors.Is(err, context.Canceled) {
			t.Errorf("canceled reader got error %v", err)
		}
	})
	<-reading
	readers.Go(func() {
		if obj, err := objCache.Read(t.Context(), known); err != nil || versionOf(obj) == 0 {
			t.Errorf("waiting reader got %v, error %v", obj, err)
		}
	})
	cancel()
	close(release)
	readers.Wait()
}

// simulation interleaves object changes, event delivery and reads.
type simulation struct {
	*rapid.T
	*fakeResource

	objCache store.ObjectCache
	stored   map[string]*unstructured.Unstructured // the informer's store
	events   []func()                              // not yet delivered
	deleted  []types.UID                           // objects removed from the store

	enqueued sets.Set[string] // objects whose readers are enqueued
	seen     map[string]int   // last version read; zero if not found
}

var objects = rapid.SampledFrom([]string{"a", "b", "c", "d"})

// advance makes random changes and delivers some pending events.
func (s *simulation) advance(what string) {
	for range rapid.IntRange(0, 2).Draw(s.T, what) {
		name := objects.Draw(s.T, "name")
		if rapid.Bool().Draw(s.T, "delete") {
			s.remove(name)
			s.events = append(s.events, func() { s.notify(name, nil) })
		} else {
			now := s.put(name, nil)
			s.events = append(s.events, func() { s.notify(name, now) })
		}
	}
	s.deliver(rapid.IntRange(0, len(s.events)).Draw(s.T, "events"))
}

func (s *simulation) deliver(events int) {
	for _, event := range s.events[:events] {
		event()
	}
	s.events = s.events[events:]
}

// notify handles an event. Like the informer, it invalidates the cache before it enqueues readers.
func (s *simulation) notify(name string, now *unstructured.Unstructured) {
	old := s.stored[name]
	if old == now {
		return // the informer never observed the object
	}
	delete(s.stored, name)
	if now != nil {
		s.stored[name] = now
	}
	if old != nil {
		s.objCache.Invalidate(old.GetUID())
		if now == nil {
			s.deleted = append(s.deleted, old.GetUID())
		}
	}
	if old == nil || now == nil || (&store.Policy{}).Differ(old, now) {
		s.enqueued.Insert(name)
	}
}

// read simulates a reconcile that reads the object.
func (s *simulation) read(name string) {
	s.enqueued.Delete(name)
	known := s.stored[name]
	if known == nil {
		s.seen[name] = 0
		return
	}
	s.hook = func() { s.advance("during") }
	obj, err := s.objCache.Read(context.Background(), known)
	s.hook = nil
	atLeast, _ := strconv.Atoi(known.GetResourceVersion())
	switch {
	case err != nil:
		s.Fatal(err)
	case obj == nil:
		if now := s.objects[name]; now != nil && now.GetUID() == known.GetUID() {
			s.Fatalf("%s exists but was not found", name)
		}
		s.seen[name] = 0
		return
	case versionOf(obj) < atLeast:
		s.Fatalf("%s was known at version %d: got version %d of %v", name, atLeast, versionOf(obj), obj.Object)
	}
	s.seen[name] = versionOf(obj)
}

// However late events arrive, a read returns a full object at least as new as the informer's, or
// nil if it was deleted. A reader that reacts to every event eventually observes the final state.
func TestObjectCacheConsistency(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := &fakeResource{}
		h := &simulation{T: t, fakeResource: s, stored: map[string]*unstructured.Unstructured{}, enqueued: sets.New[string](), seen: map[string]int{}}
		h.objCache = newObjectCache(t, s, 600) // two or three objects
		h.objCache.SetExists(func(obj *unstructured.Unstructured) bool {
			known := h.stored[obj.GetName()]
			return known != nil && known.GetUID() == obj.GetUID()
		})
		for range rapid.IntRange(1, 30).Draw(t, "reads") {
			h.advance("before")
			h.read(objects.Draw(t, "read"))
		}
		for h.enqueued.Len() > 0 || len(h.events) > 0 {
			h.deliver(len(h.events))
			for _, name := range sets.List(h.enqueued) {
				h.read(name)
			}
		}
		for _, uid := range h.deleted {
			if h.objCache.Encoded(uid) != nil {
				t.Errorf("deleted object %s is still cached", uid)
			}
		}
		for name, saw := range h.seen {
			last := 0
			if obj := s.objects[name]; obj != nil {
				last = versionOf(obj)
			}
			if saw != last {
				t.Errorf("the reader of %s saw version %d last, want %d", name, saw, last)
			}
		}
	})
}
