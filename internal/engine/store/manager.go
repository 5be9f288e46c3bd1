// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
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
