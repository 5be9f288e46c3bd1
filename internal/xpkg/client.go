// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// Workers is the concurrency for a controller that calls a Client. A call blocks while its
	// registry hangs, so there must be workers left for the packages of other registries.
	Workers = 128
	// DefaultTimeout is the default for Options.Timeout.
	DefaultTimeout = 30 * time.Second

	// pullTimeout ends a call to a registry that responds, but too slowly to ever finish.
	pullTimeout = 10 * time.Minute
	// maxVerified is the number of cached verification results.
	maxVerified = 4096
)

var errNotCached = fmt.Errorf("%w: it is not in the package cache and packagePullPolicy is Never", ErrUnavailable)

// Options configures a Client. Configs, Live and Namespace are required.
type Options struct {
	// Configs lists ImageConfigs at every call, and should be a cache.
	Configs client.Reader
	// Live gets Secrets and the ServiceAccount.
	Live client.Reader
	// Namespace contains the pull secrets, the public keys and the ServiceAccount.
	Namespace string
	// ServiceAccount names the account whose imagePullSecrets apply to every package.
	ServiceAccount string
	// Keychain supplies credentials if no pull secret matches.
	Keychain authn.Keychain
	// Verifier checks signatures. Without one, images that need a signature are rejected.
	Verifier Verifier
	// CacheDir is created on first use. The default is a temporary directory that Close deletes.
	CacheDir string
	// CABundlePath is a PEM file of CAs that are trusted in addition to the system's.
	CABundlePath string
	// Timeout is how long a request may make no progress.
	Timeout time.Duration
	// UserAgent identifies the client to registries.
	UserAgent string
	// Metrics counts the requests to registries.
	Metrics *Metrics
}

// Client pulls packages. It is safe for concurrent use. It does not retry, and its error messages
// are stable enough for conditions.
type Client struct {
	options   Options
	transport *limitedTransport
	cache     diskCache
	verified  *lru.Cache
}

// NewClient returns a Client. It fails if the CA bundle is unusable.
func NewClient(o Options) (*Client, error) {
	transport, err := newTransport(o.CABundlePath, cmp.Or(o.Timeout, DefaultTimeout), cmp.Or(o.Metrics, NewMetrics(nil)))
	if err != nil {
		return nil, err
	}
	dir := cmp.Or(o.CacheDir, filepath.Join(os.TempDir(), "crosswatch-xpkg-"+rand.Text()))
	return &Client{options: o, transport: transport, cache: diskCache{dir: dir, maxBytes: maxCacheBytes}, verified: lru.New(maxVerified)}, nil
}

// Close closes idle connections and deletes a temporary cache.
func (c *Client) Close() {
	c.transport.base.CloseIdleConnections()
	if c.options.CacheDir == "" {
		_ = os.RemoveAll(c.cache.dir)
	}
}

// Request identifies the package to pull.
type Request struct {
	// Image is the reference before rewriting.
	Image string
	// Digest is the result of an earlier pull of Image. If set, the tag is not resolved again.
	Digest string
	// PullSecrets take precedence over all other credentials.
	PullSecrets []corev1.LocalObjectReference
	// PullPolicy Never reads only the cache. The other policies behave alike, because the content
	// of a digest cannot change.
	PullPolicy corev1.PullPolicy
}

// Package is a valid package in the cache.
type Package struct {
	Meta
	// Digest is "sha256:<hex>". For an index it is the digest of the index.
	Digest string
	// Config is the effect of the ImageConfigs on this pull.
	Config Config
	// Verified reports whether a signature of Digest was verified.
	Verified bool

	index *index
	path  string
}

// Objects reads the objects to install from the cache. They share one buffer of up to 200 MiB, so
// do not retain them. After an error, pull the package again.
func (p *Package) Objects() ([]Object, error) {
	data, err := os.ReadFile(p.path)
	if err == nil && len(data) != p.index.Size {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read %s from the package cache: %w", p.Config.Image, err)
	}
	return p.index.objects(data), nil
}

// Tags lists the tags of a repository, after applying the ImageConfigs.
func (c *Client) Tags(ctx context.Context, repository string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, pullTimeout)
	defer cancel()
	config, err := ConfigFor(ctx, c.options.Configs, repository)
	if err != nil {
		return nil, err
	}
	var tags []string
	r, err := c.connect(ctx, config.Image, config, nil)
	if err == nil {
		tags, err = r.tags(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot list the tags of %s: %w", config.Image, err)
	}
	return tags, nil
}

// Pull returns a package. It makes no registry request for a digest that is cached and, if
// necessary, already verified. See ErrUnavailable, ErrInvalid and ErrVerification.
func (c *Client) Pull(ctx context.Context, req Request) (*Package, error) {
	ctx, cancel := context.WithTimeout(ctx, pullTimeout)
	defer cancel()
	config, err := ConfigFor(ctx, c.options.Configs, req.Image)
	if err != nil {
		return nil, err
	}
	ref, err := ParseReference(config.Image)
	if err != nil {
		return nil, err
	}
	ref.Digest = cmp.Or(ref.Digest, req.Digest)
	p := &pull{Client: c, config: config, cacheOnly: req.PullPolicy == corev1.PullNever}
	p.repository = sync.OnceValues(func() (*Repository, error) {
		return c.connect(ctx, ref.Repository, config, req.PullSecrets)
	})
	pkg, err := p.run(ctx, ref)
	if err != nil {
		return nil, fmt.Errorf("cannot pull %s: %w", config.Image, err)
	}
	return pkg, nil
}

// pull is the state of one call of Pull.
type pull struct {
	*Client
	config    Config
	cacheOnly bool
	// repository is lazy, so that a cache hit reads no pull secret.
	repository func() (*Repository, error)
}

func (p *pull) run(ctx context.Context, ref Reference) (*Package, error) {
	digest, err := p.resolve(ctx, ref)
	if err != nil {
		return nil, err
	}
	// The tag is not used again: the registry could point it to an image that was not verified.
	image := Reference{Repository: ref.Repository, Digest: digest}
	if p.config.Verification != nil {
		if err := p.verify(ctx, image); err != nil {
			return nil, fmt.Errorf("%w for %s, as required by ImageConfig %q: %w", ErrVerification, digest, p.config.VerificationSource, err)
		}
	}
	x := p.cache.lookup(image)
	if x == nil {
		if x, err = p.download(ctx, image); err != nil {
			return nil, err
		}
	}
	if ref.Digest == "" && !p.cacheOnly {
		if err := p.cache.put(ref, fileDigest, digest); err != nil {
			return nil, err
		}
	}
	return &Package{
		Meta: x.Meta, Digest: digest, Config: p.config, Verified: p.config.Verification != nil,
		index: x, path: p.cache.path(image, fileObjects),
	}, nil
}

func (p *pull) resolve(ctx context.Context, ref Reference) (digest string, _ error) {
	switch {
	case ref.Digest != "":
		return ref.Digest, nil
	case ref.Tag == "":
		return "", errors.New("the reference needs a tag or a digest")
	case p.cacheOnly:
		if !p.cache.get(ref, fileDigest, &digest) {
			return "", errNotCached
		}
		return digest, nil
	}
	repository, err := p.repository()
	if err != nil {
		return "", err
	}
	return repository.resolve(ctx, ref.Tag)
}

// download adds the image to the cache.
func (p *pull) download(ctx context.Context, image Reference) (x *index, _ error) {
	if p.cacheOnly {
		return nil, errNotCached
	}
	repository, err := p.repository()
	if err != nil {
		return nil, err
	}
	p.cache.evict()
	err = p.cache.withTemp(func(content *os.File) error {
		if err := repository.extract(ctx, image.Digest, content); err != nil {
			return err
		}
		return p.cache.write(image, fileObjects, func(objects io.Writer) (err error) {
			x, err = parse(ctx, io.NewSectionReader(content, 0, maxPackageBytes), objects)
			return err
		})
	})
	if err != nil {
		return nil, err
	}
	return x, p.cache.put(image, fileIndex, x)
}
