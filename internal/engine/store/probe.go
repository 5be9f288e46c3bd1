// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/pager"

	"github.com/crosswatch-io/crosswatch/internal/kube/apierror"
)

// A probe compares one informer with the API server on behalf of a Monitor.
type probe struct {
	monitor   *Monitor
	kind      schema.GroupKind
	informer  cache.SharedIndexInformer
	client    *retryClient
	dynamic   bool // the informer was created by Start
	unordered bool // see Clients.UnorderedVersions

	// disconnected is true from the end of one watch until the next is established.
	disconnected atomic.Bool

	mu         sync.Mutex // guards the fields below
	lastEvent  time.Time
	lastChange change
	// bookmarks is true after a periodic bookmark. A kind without a watch cache gets none.
	bookmarks bool
}

// A change is the creation, update or deletion of an object.
type change struct {
	name    cache.ObjectName
	version string
	deleted bool
}

// observe records a watch event. It does nothing on a nil probe.
func (p *probe) observe(event watch.Event) {
	object, ok := event.Object.(metav1.Object)
	if p == nil || !ok {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastEvent = time.Now()
	if event.Type != watch.Bookmark {
		p.lastChange = change{cache.MetaObjectToName(object), object.GetResourceVersion(), event.Type == watch.Deleted}
	} else if !isEndOfList(event) {
		p.bookmarks = true
	}
}

// setConnected records the start or end of a watch. It does nothing on a nil probe.
func (p *probe) setConnected(connected bool) {
	if p != nil {
		p.disconnected.Store(!connected)
	}
}

// idle returns the time since the last event or bookmark. ok is false if the kind has sent no
// bookmark, so that a quiet watch cannot be told from a frozen one.
func (p *probe) idle() (_ time.Duration, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.lastEvent), p.bookmarks
}

// checkRollback detects an etcd restore while the watch is disconnected. The API server would accept
// a watch from a future resource version, and send nothing. It does nothing on a nil probe.
//
// New writes soon raise etcd's revision above the informer's, so the request also selects the last
// changed object, whose version stays lower until it is written again.
func (p *probe) checkRollback(ctx context.Context) error {
	if p == nil || p.unordered || !p.disconnected.Load() {
		return nil
	}
	observed := p.informer.LastSyncResourceVersion()
	p.mu.Lock()
	last := p.lastChange
	p.mu.Unlock()

	list, err := p.client.listOnce(ctx, metav1.ListOptions{Limit: 1, FieldSelector: selectorOf(last.name)})
	if err != nil {
		return fmt.Errorf("cannot check the resourceVersion of %s: %w", p.kind, apierror.Stable(err))
	}
	p.monitor.CheckVersion(p.kind.String(), observed, list.(metav1.ListInterface).GetResourceVersion())
	if current := versionIn(list, last.name); current != last.version {
		p.monitor.CheckVersion("an object of kind "+p.kind.String(), last.version, current)
		p.checkHistory(ctx, last)
	}
	return p.monitor.Err()
}

// checkHistory distinguishes a change that a later write superseded from one that a restore
// discarded: only the former is in etcd's history. A failed request, as after a compaction, proves
// nothing.
func (p *probe) checkHistory(ctx context.Context, c change) {
	if c.version == "" || c.deleted || p.monitor.Err() != nil {
		return
	}
	list, err := p.client.listOnce(ctx, metav1.ListOptions{
		FieldSelector: selectorOf(c.name), ResourceVersion: c.version, ResourceVersionMatch: metav1.ResourceVersionMatchExact,
	})
	if err != nil {
		return
	}
	if meta.LenList(list) == 0 {
		p.monitor.invalidate(fmt.Errorf("%w: a cached object of kind %s did not exist at its resourceVersion %s, as after an etcd restore",
			ErrInvalidated, p.kind, c.version))
	}
	p.monitor.CheckVersion("an object of kind "+p.kind.String(), c.version, versionIn(list, c.name))
}

// versionIn returns the resource version of the named object, or "" if it is not in the list.
func versionIn(list runtime.Object, name cache.ObjectName) string {
	items, _ := meta.ExtractList(list) // fails only for an object that is not a list
	for _, item := range items {
		if object := metadataOf(item); cache.MetaObjectToName(object) == name {
			return object.GetResourceVersion()
		}
	}
	return ""
}

// metadataOf returns the metadata of an API object or an Entry.
func metadataOf(item any) metav1.Object {
	object, _ := meta.Accessor(item) // fails only for other types
	return object
}

// selectorOf returns the field selector of an object. An empty name selects all objects.
func selectorOf(name cache.ObjectName) string {
	set := fields.Set{}
	if name.Name != "" {
		set["metadata.name"] = name.Name
	}
	if name.Namespace != "" {
		set["metadata.namespace"] = name.Namespace
	}
	return set.AsSelector().String()
}

// A difference identifies an outdated cache entry. If two comparisons return an equal difference,
// the cache received no event for the object between them.
type difference struct {
	name    cache.ObjectName
	version string    // of the cached object
	missing types.UID // of the live object, if it is not cached
}

// compare returns the differences between the cache and a consistent list. It reads the cache
// first, so a healthy cache can only be behind.
func (p *probe) compare(ctx context.Context) (sets.Set[difference], error) {
	cached := map[cache.ObjectName]string{}
	for _, item := range p.informer.GetStore().List() {
		object := metadataOf(item)
		cached[cache.MetaObjectToName(object)] = object.GetResourceVersion()
	}
	found := sets.New[difference]()
	pages := pager.New(p.client.listOnce)
	pages.PageBufferSize = 0 // limits memory use
	err := pages.EachListItem(ctx, metav1.ListOptions{}, func(item runtime.Object) error {
		object := metadataOf(item)
		name := cache.MetaObjectToName(object)
		if version, ok := cached[name]; !ok {
			found.Insert(difference{name: name, missing: object.GetUID()})
		} else if version == object.GetResourceVersion() {
			delete(cached, name)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("cannot list %s: %w", p.kind, err)
	}
	for name, version := range cached {
		found.Insert(difference{name: name, version: version})
	}
	return found, nil
}

// awaitCurrent waits until the cache entries that are outdated now have been updated. It
// invalidates the caches after the timeout.
func (p *probe) awaitCurrent(ctx context.Context, timeout time.Duration) error {
	stale, err := p.compare(ctx)
	deadline := time.Now().Add(timeout)
	backoff := Backoff()
	for err == nil && stale.Len() > 0 {
		if time.Now().After(deadline) {
			p.monitor.invalidate(fmt.Errorf("%w: %d objects of kind %s are out of date", ErrInvalidated, stale.Len(), p.kind))
			return ErrInvalidated
		}
		select {
		case <-time.After(backoff.Step()):
		case <-ctx.Done():
			return ctx.Err()
		}
		var found sets.Set[difference]
		found, err = p.compare(ctx)
		stale = stale.Intersection(found)
	}
	return err
}
