// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package resolver

import (
	"context"
	"sync"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/xpkg"
)

const (
	minRetryDelay = time.Second
	maxRetryDelay = time.Minute
)

// tagBackoff limits how often the tags of an unresolved source are listed. The work queue's backoff
// cannot do that, because every change to the Lock or to a package enqueues all such sources. It is
// safe for concurrent use with different sources.
type tagBackoff struct {
	registry TagLister
	configs  client.Reader
	clock    clock.PassiveClock
	bySource sync.Map // source to tagListing
}

type tagListing struct {
	// repository and pullSecret come from ImageConfigs. A change to either resets the backoff.
	repository, pullSecret string

	tags    []string
	err     error
	delay   time.Duration
	expires time.Time
}

// list returns the source's tags, or the previous result until its delay has passed. The caller must
// not modify them.
func (b *tagBackoff) list(ctx context.Context, source string) ([]string, error) {
	config, err := xpkg.ConfigFor(ctx, b.configs, source)
	if err != nil {
		return nil, err
	}
	listing := b.last(source)
	if listing.repository != config.Image || listing.pullSecret != config.PullSecret {
		listing = tagListing{repository: config.Image, pullSecret: config.PullSecret}
	}
	if !b.clock.Now().Before(listing.expires) {
		listing.tags, listing.err = b.registry.Tags(ctx, source)
		listing.delay = min(max(2*listing.delay, minRetryDelay), maxRetryDelay)
		listing.expires = b.clock.Now().Add(listing.delay)
		b.bySource.Store(source, listing)
	}
	return listing.tags, listing.err
}

// remaining returns the time until list calls the registry again. It may be negative.
func (b *tagBackoff) remaining(source string) time.Duration {
	return b.last(source).expires.Sub(b.clock.Now())
}

func (b *tagBackoff) last(source string) tagListing {
	value, _ := b.bySource.Load(source)
	listing, _ := value.(tagListing)
	return listing
}

func (b *tagBackoff) forget(source string) { b.bySource.Delete(source) }
