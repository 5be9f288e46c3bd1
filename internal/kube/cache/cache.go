// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package cache adapts the caches of controller-runtime to the operator's lifecycle and RBAC.
package cache

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// singleCache caches one cluster-scoped object. RBAC resourceNames authorize a list only if it
// selects a single name, so each object needs its own cache.
type singleCache struct{ cache.Cache }

// GetCache lets the manager start it before any controller.
func (c singleCache) GetCache() cache.Cache { return c.Cache }

type newInformer = func(toolscache.ListerWatcher, runtime.Object, time.Duration, toolscache.Indexers) toolscache.SharedIndexInformer

// AddSingle adds a cache for the named cluster-scoped object to the manager.
func AddSingle(ctx context.Context, mgr manager.Manager, newInformer newInformer, kind client.Object, name string) (cache.Cache, error) {
	c, err := New(mgr.GetConfig(), cache.Options{
		HTTPClient:                  mgr.GetHTTPClient(),
		Scheme:                      mgr.GetScheme(),
		Mapper:                      mgr.GetRESTMapper(),
		ReaderFailOnMissingInformer: true,
		NewInformer:                 newInformer,
		DefaultFieldSelector:        fields.OneTermEqualSelector("metadata.name", name),
		DefaultTransform:            TrimMetadata,
	})
	if err != nil {
		return nil, err
	}
	if _, err := c.GetInformer(ctx, kind, cache.BlockUntilSynced(false)); err != nil {
		return nil, err
	}
	return c, mgr.Add(singleCache{c})
}

// cancelableCache reports itself as synced once the context is canceled. Otherwise the manager
// would block forever when shutting down with an unsynced cache.
type cancelableCache struct{ cache.Cache }

// New is like cache.New, but its cache does not block a shutdown before it has synced. The manager
// also needs Readiness.BaseContext for that.
func New(cfg *rest.Config, o cache.Options) (cache.Cache, error) {
	c, err := cache.New(cfg, o)
	return cancelableCache{c}, err
}

// WaitForCacheSync implements cache.Informers.
func (c cancelableCache) WaitForCacheSync(ctx context.Context) bool {
	return c.Cache.WaitForCacheSync(ctx) || ctx.Err() != nil
}

// Readiness reports whether the manager's cache has synced. It ignores dependency watches, because
// one unwatchable kind must not make the operator unready. It is safe for concurrent use.
type Readiness struct {
	synced, aborted atomic.Bool
}

var errNotSynced = errors.New("informer caches have not synced yet")

// BaseContext returns the base context of the manager's runnables. It is canceled if ctx ends before the
// cache has synced. The manager would otherwise spin until the cache syncs, which it may never do.
func (r *Readiness) BaseContext(ctx context.Context) manager.BaseContextFunc {
	base, cancel := context.WithCancel(context.Background())
	context.AfterFunc(ctx, func() {
		if !r.IsSynced() {
			r.aborted.Store(true)
			cancel()
		}
	})
	return func() context.Context { return base }
}

// IsAborted reports whether the BaseContext has been canceled.
func (r *Readiness) IsAborted() bool { return r.aborted.Load() }

// Start implements manager.Runnable: the manager calls it when its cache has synced, or with a canceled
// context after an abort.
func (r *Readiness) Start(ctx context.Context) error {
	r.synced.Store(ctx.Err() == nil)
	return nil
}

// NeedLeaderElection returns false so that standby replicas also become ready.
func (r *Readiness) NeedLeaderElection() bool { return false }

// IsSynced reports whether the cache has synced.
func (r *Readiness) IsSynced() bool { return r.synced.Load() }

// Check is a healthz.Checker.
func (r *Readiness) Check(*http.Request) error {
	if !r.synced.Load() {
		return errNotSynced
	}
	return nil
}
