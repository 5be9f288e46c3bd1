// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

// server serves the webhooks on every replica. The manager starts it before the caches, so
// validation fails open until they have synced.
type server struct {
	webhook.Server

	certificates *Certificates
	limiter      *limiter
}

// newServer returns a server for a host:port address.
func newServer(address string, c *Certificates, auth ClientAuth) (*server, error) {
	authenticate, err := auth.tlsOption()
	if err != nil {
		return nil, err
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	number, err := strconv.Atoi(port)
	if err != nil {
		return nil, err
	}
	configure := func(config *tls.Config) {
		config.GetCertificate = c.Get
		// With HTTP/2, the unread bodies of requests that wait for the limiter would stall the others
		// on their connection.
		config.NextProtos = []string{"http/1.1"}
	}
	return &server{certificates: c, limiter: newLimiter(), Server: webhook.NewServer(webhook.Options{
		Host: host, Port: number,
		TLSOpts: []func(*tls.Config){configure, authenticate},
	})}, nil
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
	ctx, cancel := context.WithCancel(ctx)
	var renewing sync.WaitGroup
	defer renewing.Wait()
	defer cancel()
	renewing.Go(func() { s.certificates.Run(ctx) })
	return s.Server.Start(ctx)
}

// ready is a healthz.Checker. It checks only the certificate, because a failure to listen stops the
// operator.
func (s *server) ready(*http.Request) error {
	_, err := s.certificates.Get(nil)
	return err
}
