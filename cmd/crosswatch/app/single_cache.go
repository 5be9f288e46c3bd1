// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// singleCache caches one cluster-scoped object. RBAC resourceNames authorize a list only if it
// selects a single name, so each object needs its own cache.
type singleCache struct{ cache.Cache }

// GetCache lets the manager start it before any controller.
func (c singleCache) GetCache() cache.Cache { return c.Cache }

// addCaches adds a singleCache to the manager for each named object.
func (op *operator) addCaches(ctx context.Context, kind client.Object, names ...string) (map[string]cache.Cache, error) {
	caches := map[string]cache.Cache{}
	for _, name := range names {
		c, err := op.newSingleCache(ctx, kind, name)
		if err != nil {
			return nil, fmt.Errorf("cannot watch %T %q: %w", kind, name, err)
		}
		caches[name] = c
	}
	return caches, nil
}

func (op *operator) newSingleCache(ctx context.Context, kind client.Object, name string) (cache.Cache, error) {
	mgr := op.mgr
	c, err := newCache(mgr.GetConfig(), cache.Options{
		HTTPClient:                  mgr.GetHTTPClient(),
		Scheme:                      mgr.GetScheme(),
		Mapper:                      mgr.GetRESTMapper(),
		ReaderFailOnMissingInformer: true,
		NewInformer:                 op.monitor.Informers(mgr.GetLogger(), mgr.GetScheme()),
		DefaultFieldSelector:        fields.OneTermEqualSelector("metadata.name", name),
		DefaultTransform:            cache.TransformStripManagedFields(),
	})
	if err != nil {
		return nil, err
	}
	if _, err := c.GetInformer(ctx, kind, cache.BlockUntilSynced(false)); err != nil {
		return nil, err
	}
	return c, mgr.Add(singleCache{c})
}
