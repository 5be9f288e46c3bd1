// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// maxMetadataBytes limits manifests, pages of tags and tokens, which are held in memory.
const maxMetadataBytes = 4 * mib

var (
	errStalled          = errors.New("timed out waiting for the registry")
	errResponseTooLarge = errors.New("the registry's response is too large")
)

// Metrics counts a Client's requests.
type Metrics struct{ requests *prometheus.CounterVec }

// NewMetrics registers the metrics with r, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	requests := promauto.With(r).NewCounterVec(prometheus.CounterOpts{
		Name: "crosswatch_registry_requests_total",
		Help: "Total number of requests to package registries, by HTTP status code, or error if there was no response.",
	}, []string{"code"})
	requests.WithLabelValues("error") // export zero, so that rate() sees the first failure
	return &Metrics{requests: requests}
}

// limitedTransport fails requests that make no progress, and responses that are too large.
type limitedTransport struct {
	base    *http.Transport
	timeout time.Duration
	metrics *Metrics
}

func newTransport(caBundlePath string, timeout time.Duration, metrics *Metrics) (*limitedTransport, error) {
	base := &http.Transport{
		Proxy:           http.ProxyFromEnvironment,
		IdleConnTimeout: time.Minute,
		// A handshake outlives a canceled request, so it needs a timeout of its own.
		TLSHandshakeTimeout: 2 * timeout,
		ForceAttemptHTTP2:   true,
		HTTP2:               &http.HTTP2Config{SendPingTimeout: timeout},
	}
	if caBundlePath != "" {
		bundle, err := os.ReadFile(caBundlePath)
		if err != nil {
			return nil, fmt.Errorf("cannot read the registry CA bundle: %w", err)
		}
		pool, err := x509.SystemCertPool()
		if err != nil {
			return nil, fmt.Errorf("cannot read the system's CA certificates: %w", err)
		}
		if !pool.AppendCertsFromPEM(bundle) {
			return nil, fmt.Errorf("the registry CA bundle %s contains no PEM certificate", caBundlePath)
		}
		base.TLSClientConfig = &tls.Config{RootCAs: pool}
	}
	return &limitedTransport{base: base, timeout: timeout, metrics: metrics}, nil
}

func (t *limitedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(req.Context())
	timer := time.AfterFunc(t.timeout, func() { cancel(errStalled) })
	defer timer.Stop()
	resp, err := t.base.RoundTrip(req.WithContext(ctx))
	if err != nil {
		t.metrics.requests.WithLabelValues("error").Inc()
		cancel(err)
		return nil, context.Cause(ctx)
	}
	t.metrics.requests.WithLabelValues(strconv.Itoa(resp.StatusCode)).Inc()
	normalizeLink(resp)
	body := resp.Body
	limited := &limitedReader{Reader: body, remaining: responseLimit(req), exceeded: errResponseTooLarge}
	resp.Body = readCloser{
		read: func(p []byte) (int, error) {
			timer.Reset(t.timeout)
			defer timer.Stop()
			n, err := limited.Read(p)
			if cause := context.Cause(ctx); cause != nil {
				return n, cause
			}
			return n, err
		},
		close: func() error {
			defer cancel(nil)
			return body.Close()
		},
	}
	return resp, nil
}

// normalizeLink works around the registry library, which assumes plain HTTP for private addresses and
// then rejects an HTTPS link to the next page of tags. It restores HTTPS when it follows the link.
func normalizeLink(resp *http.Response) {
	target, parameters, ok := strings.Cut(strings.TrimPrefix(resp.Header.Get("Link"), "<"), ">")
	if !ok {
		return
	}
	next, err := resp.Request.URL.Parse(target)
	if err != nil {
		return
	}
	if registry, err := name.NewRegistry(next.Host); err == nil {
		next.Scheme = registry.Scheme()
		resp.Header.Set("Link", "<"+next.String()+">"+parameters)
	}
}

func responseLimit(req *http.Request) int64 {
	for req.Response != nil { // Undo redirects.
		req = req.Response.Request
	}
	if path.Base(path.Dir(req.URL.Path)) == "blobs" {
		return maxLayerBytes
	}
	return maxMetadataBytes
}

type readCloser struct {
	read  func([]byte) (int, error)
	close func() error
}

func (r readCloser) Read(p []byte) (int, error) { return r.read(p) }
func (r readCloser) Close() error               { return r.close() }

// limitedReader is like io.LimitedReader, but fails instead of silently truncating.
type limitedReader struct {
	io.Reader
	remaining int64
	exceeded  error
}

func (r *limitedReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.remaining -= int64(n)
	if r.remaining < 0 {
		return 0, r.exceeded
	}
	return n, err
}
