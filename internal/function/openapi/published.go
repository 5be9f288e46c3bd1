// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/openapi"
	"k8s.io/utils/clock"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

const (
	// indexTTL is how long the OpenAPI index is cached. Non-CRD schemas change only when the API
	// server or an aggregated API server is upgraded.
	indexTTL = 10 * time.Minute

	// missTTL replaces indexTTL when a kind is not found.
	missTTL = time.Minute

	// fetchTimeout limits one request to the API server.
	fetchTimeout = 10 * time.Second
)

// published caches the resolved schemas of built-in and aggregated kinds. A schema is fetched again
// when its hash in the index changes.
type published struct {
	client  openapi.ClientWithContext
	clock   clock.PassiveClock
	flights singleflight.Group

	mu      sync.Mutex // guards the fields below; not held during I/O
	index   map[string]openapi.GroupVersionWithContext
	indexed time.Time
	schemas map[schema.GroupVersionKind]publishedSchema
}

type publishedSchema struct {
	url    string       // contains the content hash
	schema *fnv1.Schema // nil if the kind was not found
}

func newPublished(client openapi.Client, c clock.PassiveClock) *published {
	return &published{
		client:  openapi.ToClientWithContext(client),
		clock:   c,
		schemas: map[schema.GroupVersionKind]publishedSchema{},
	}
}

// schema returns the kind's published schema, or nil.
func (p *published) schema(ctx context.Context, kind schema.GroupVersionKind) (*fnv1.Schema, error) {
	found, err := p.lookUp(ctx, kind, indexTTL)
	if found == nil && err == nil {
		found, err = p.lookUp(ctx, kind, missTTL)
	}
	return found, err
}

// lookUp finds the kind in an index that is no older than age.
func (p *published) lookUp(ctx context.Context, kind schema.GroupVersionKind, age time.Duration) (*fnv1.Schema, error) {
	if err := p.refresh(ctx, age); err != nil {
		return nil, err
	}
	p.mu.Lock()
	document, ok := p.index[documentPath(kind.GroupVersion())]
	cached := p.schemas[kind]
	p.mu.Unlock()
	if !ok {
		return nil, nil
	}
	if cached.url == document.ServerRelativeURL() {
		return cached.schema, nil
	}

	fetched, err, _ := p.flights.Do(kind.String(), func() (any, error) {
		return p.fetch(ctx, document, kind)
	})
	if err != nil {
		return nil, err
	}
	found, _ := fetched.(*fnv1.Schema)
	return found, nil
}

// refresh fetches the index if it is older than age.
func (p *published) refresh(ctx context.Context, age time.Duration) error {
	p.mu.Lock()
	fresh := p.index != nil && p.clock.Since(p.indexed) <= age
	p.mu.Unlock()
	if fresh {
		return nil
	}

	_, err, _ := p.flights.Do("", func() (any, error) {
		ctx, cancel := detachedContext(ctx)
		defer cancel()
		now := p.clock.Now()
		index, err := p.client.PathsWithContext(ctx)
		if err != nil {
			return nil, fmt.Errorf("cannot get the API server's index of schemas: %w", err)
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.index = index
		p.indexed = now
		return nil, nil
	})
	return err
}

func (p *published) fetch(ctx context.Context, source openapi.GroupVersionWithContext, kind schema.GroupVersionKind) (*fnv1.Schema, error) {
	ctx, cancel := detachedContext(ctx)
	defer cancel()
	encoded, err := source.SchemaWithContext(ctx, runtime.ContentTypeJSON)
	if err != nil {
		return nil, err
	}
	content, err := resolveKind(encoded, kind)
	if err != nil {
		return nil, err
	}
	var found *fnv1.Schema
	if content != nil {
		if found, err = asSchema(content); err != nil {
			return nil, err
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.schemas[kind] = publishedSchema{url: source.ServerRelativeURL(), schema: found}
	return found, nil
}

// detachedContext ignores the caller's cancellation, because other callers may share the request.
func detachedContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), fetchTimeout)
}

func documentPath(gv schema.GroupVersion) string {
	if gv.Group == "" {
		return "api/" + gv.Version
	}
	return "apis/" + gv.Group + "/" + gv.Version
}
