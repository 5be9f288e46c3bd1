// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cosign

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/sigstore/sigstore-go/pkg/root"
	"github.com/sigstore/sigstore-go/pkg/tuf"
	"github.com/theupdateframework/go-tuf/v2/metadata/fetcher"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/crosswatch-io/crosswatch/internal/xpkg"
)

// publicRootTTL is how long it can take to notice that Sigstore rotated a key.
const publicRootTTL = 24 * time.Hour

type trustSource interface {
	load(context.Context) (*root.TrustedRoot, error)
}

// fileTrust reads its file at each use, to follow updates of a mounted ConfigMap.
type fileTrust string

func (path fileTrust) load(context.Context) (*root.TrustedRoot, error) {
	trusted, err := root.NewTrustedRootFromPath(string(path))
	if err != nil {
		return nil, fmt.Errorf("cannot load the Sigstore trusted root %s: %w", path, err)
	}
	return trusted, nil
}

// publicTrust downloads the public instance's root with TUF. Concurrent callers may each download it.
type publicTrust struct{ cached atomic.Pointer[expiringRoot] }

type expiringRoot struct {
	root    *root.TrustedRoot
	expires time.Time
}

func (p *publicTrust) load(ctx context.Context) (*root.TrustedRoot, error) {
	if cached := p.cached.Load(); cached != nil && time.Now().Before(cached.expires) {
		return cached.root, nil
	}
	ctx, cancel := context.WithTimeout(ctx, xpkg.DefaultTimeout)
	defer cancel()
	// The default fetcher has no timeout and cannot be canceled.
	downloads := fetcher.NewDefaultFetcher()
	downloads.SetHTTPClient(contextClient{ctx})
	trusted, err := root.FetchTrustedRootWithOptions(tuf.DefaultOptions().WithDisableLocalCache().WithFetcher(downloads))
	if err != nil {
		// The cause is only logged because it differs between attempts.
		log.FromContext(ctx).Error(err, "Cannot download the Sigstore trusted root")
		return nil, fmt.Errorf("%w: cannot download the Sigstore trusted root from %s; allow access to it, or set --sigstore-trusted-root",
			xpkg.ErrUnavailable, tuf.DefaultMirror)
	}
	p.cached.Store(&expiringRoot{trusted, time.Now().Add(publicRootTTL)})
	return trusted, nil
}

type contextClient struct{ ctx context.Context }

func (c contextClient) Do(req *http.Request) (*http.Response, error) {
	return http.DefaultClient.Do(req.WithContext(c.ctx))
}
