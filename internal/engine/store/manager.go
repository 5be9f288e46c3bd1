// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// NewInformer is the type of controller-runtime's cache.Options.NewInformer.
type NewInformer func(from cache.ListerWatcher, example runtime.Object, resync time.Duration, indexers cache.Indexers) cache.SharedIndexInformer

// Informers returns an informer constructor for a manager's cache. Unlike client-go's defaults, its
// informers recover quickly from an API server outage and can be stopped during one. They log
// failed requests at most once a minute.
func Informers(log logr.Logger) NewInformer {
	return func(from cache.ListerWatcher, example runtime.Object, resync time.Duration, indexers cache.Indexers) cache.SharedIndexInformer {
		lw, _ := withRetries(from, example, log)
		return cache.NewSharedIndexInformer(lw, example, resync, indexers)
	}
}

// Informers is like the function Informers, but also monitors each informer.
func (m *Monitor) Informers(log logr.Logger, scheme *runtime.Scheme) NewInformer {
	return func(from cache.ListerWatcher, example runtime.Object, resync time.Duration, indexers cache.Indexers) cache.SharedIndexInformer {
		lw, client := withRetries(from, example, log)
		informer := cache.NewSharedIndexInformer(lw, example, resync, indexers)
		gvk, _ := apiutil.GVKForObject(example, scheme) // the cache has already resolved the kind
		m.add(&probe{kind: gvk.GroupKind(), informer: informer, client: client})
		return informer
	}
}

// SchemaBoundedSource lists and watches unstructured objects for a manager's cache, whose own source
// fails on one object with deep managed fields. See Streamer.SchemaBounded. The clients must have no
// size limit, because that cache cannot hold placeholders.
func (c Clients) SchemaBoundedSource(resource schema.GroupVersionResource) cache.ListerWatcher {
	return &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			list := &unstructured.UnstructuredList{}
			page, err := c.Streamer.SchemaBounded().readObjects(ctx, resource, metav1.NamespaceAll, o, func(obj *unstructured.Unstructured, unreadable error) error {
				list.Items = append(list.Items, *obj)
				return unreadable
			})
			list.SetResourceVersion(page.ResourceVersion)
			list.SetContinue(page.Continue)
			return list, err
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			w, err := c.Dynamic.Resource(resource).Watch(ctx, o)
			if err != nil {
				return nil, err
			}
			return watch.Filter(w, func(event watch.Event) (watch.Event, bool) {
				if obj, ok := event.Object.(*unstructured.Unstructured); ok {
					delete(obj.Object, noteKey)
					obj.SetManagedFields(nil)
				}
				return event, true
			}), nil
		},
	}
}

func withRetries(from cache.ListerWatcher, example runtime.Object, log logr.Logger) (cache.ListerWatcher, *retryClient) {
	source := cache.ToListerWatcherWithContext(from)
	logger := &errorLogger{log: log.WithValues("type", fmt.Sprintf("%T", example))}
	r := &retryClient{timing: Timing{}.OrDefaults(), failed: logger.add, list: source.ListWithContext, watch: source.WatchWithContext}
	lw := &cache.ListWatch{ListWithContextFunc: r.List, WatchFuncWithContext: r.Watch}
	return lw, r
}

// errorLogger rate-limits the error logs of one informer.
type errorLogger struct {
	log logr.Logger

	mu   sync.Mutex
	last time.Time // guarded by mu
}

const errorLogInterval = time.Minute

func (l *errorLogger) add(err error) {
	l.mu.Lock()
	now := time.Now()
	due := now.Sub(l.last) >= errorLogInterval
	if due {
		l.last = now
	}
	l.mu.Unlock()
	if due {
		l.log.Error(err, "List or watch failed, retrying; the cache may be stale")
	}
}
