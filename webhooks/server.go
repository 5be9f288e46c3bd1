// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/crosswatch-io/crosswatch/internal/listen"
)

// server serves the webhooks on every replica. The manager starts it before the caches, so
// validation fails open until they have synced.
type server struct {
	// Server only routes requests and records their metrics. It is never started.
	webhook.Server

	address      string
	listen       listen.Func
	tls          *tls.Config
	certificates *Certificates
	tokens       *tokens
	limiter      *limiter
	log          logr.Logger
}

// newServer returns a server for a host:port address.
func newServer(address string, open listen.Func, c *Certificates, auth ClientAuth, t *tokens, log logr.Logger) (*server, error) {
	config := &tls.Config{GetCertificate: c.Get}
	if err := auth.addTo(config); err != nil {
		return nil, err
	}
	return &server{
		Server: webhook.NewServer(webhook.Options{}), address: address, listen: open, tls: config,
		certificates: c, tokens: t, limiter: newLimiter(), log: log,
	}, nil
}

// Register serves a webhook behind the limiter.
func (s *server) Register(path string, hook http.Handler) {
	weight := int64(1)
	if strings.HasPrefix(path, validationPrefix) {
		weight = validationWeight
	}
	s.Server.Register(path, s.limiter.wrap(hook, weight))
}

// Start implements manager.Runnable.
func (s *server) Start(ctx context.Context) error {
	ctx, cancel := context.WithCancel(logr.NewContext(ctx, s.log))
	var renewing sync.WaitGroup
	defer renewing.Wait()
	defer cancel()
	renewing.Go(func() { s.certificates.Run(ctx) })
	port, err := listen.Open(ctx, listen.Config{Name: "webhooks", Address: s.address, Handler: s.handler(), TLS: s.tls, Limits: listen.Default(), Listen: s.listen})
	if err != nil {
		return fmt.Errorf("cannot serve webhooks: %w", err)
	}
	defer port.Close()
	return port.Start(ctx)
}

// handler checks the tokens of the leaderPaths, and removes them so that no metric has one.
func (s *server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", s.WebhookMux())
	for _, path := range leaderPaths {
		authenticate := func(w http.ResponseWriter, r *http.Request) {
			if !s.tokens.accepts(r.Context(), path, r.PathValue("token")) {
				http.NotFound(w, r)
				return
			}
			r = r.Clone(r.Context())
			r.URL.Path, r.URL.RawPath = path, ""
			s.WebhookMux().ServeHTTP(w, r)
		}
		mux.HandleFunc(path, authenticate)
		mux.HandleFunc(path+"/{token}", authenticate)
	}
	return mux
}

// ready is a healthz.Checker. It checks only the certificate, because a failure to listen stops the
// operator.
func (s *server) ready(*http.Request) error {
	_, err := s.certificates.Get(nil)
	return err
}
