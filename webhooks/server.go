// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package webhooks

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"strconv"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

// server serves the webhooks on every replica. The manager starts it before the caches, so
// validation fails open until they have synced.
type server struct {
	webhook.Server

	certificates *Certificates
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
	return &server{certificates: c, Server: webhook.NewServer(webhook.Options{
		Host: host, Port: number,
		TLSOpts: []func(*tls.Config){func(config *tls.Config) { config.GetCertificate = c.Get }, authenticate},
	})}, nil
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
