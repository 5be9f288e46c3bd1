// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"

	"google.golang.org/grpc/resolver"
	"k8s.io/apimachinery/pkg/util/wait"
)

const egressTemplate = `apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections:
- name: cluster
  connection:
    proxyProtocol: HTTPConnect
    transport: {uds: {udsName: %q}}
`

// serviceProxy is an HTTP CONNECT proxy that connects the API server to Services. TLS is end to
// end, so the API server verifies the pods' certificates.
type serviceProxy struct {
	listener net.Listener
	// egressConfig is the path of the API server's EgressSelectorConfiguration.
	egressConfig string
	serving      sync.WaitGroup
}

func listen(ctx context.Context, dir string) (p *serviceProxy, err error) {
	p = &serviceProxy{egressConfig: filepath.Join(dir, "egress.yaml")}
	socket := filepath.Join(dir, "proxy.sock")
	if err := os.WriteFile(p.egressConfig, fmt.Appendf(nil, egressTemplate, socket), 0o600); err != nil {
		return nil, err
	}
	p.listener, err = (&net.ListenConfig{}).Listen(ctx, "unix", socket)
	return p, err
}

// serve starts to accept connections. resolve maps a Service's host:port to a local address.
func (p *serviceProxy) serve(resolve func(context.Context, string) (string, error)) {
	handler := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		address, err := resolve(req.Context(), req.Host)
		if err == nil {
			err = tunnel(req.Context(), w, address)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
		}
	})
	p.serving.Go(func() { _ = http.Serve(p.listener, handler) })
}

// stop closes the listener. A tunnel ends when the process on either side exits.
func (p *serviceProxy) stop() {
	_ = p.listener.Close()
	p.serving.Wait()
}

func tunnel(ctx context.Context, w http.ResponseWriter, address string) error {
	to, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	from, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return errors.Join(err, to.Close())
	}
	_, _ = io.WriteString(from, "HTTP/1.1 200 OK\r\n\r\n")
	var copying sync.WaitGroup
	copying.Go(func() { _, _ = io.Copy(from, to); _ = from.Close() })
	copying.Go(func() { _, _ = io.Copy(to, buffered); _ = to.Close() })
	copying.Wait()
	return nil
}

// serviceDNS replaces gRPC's DNS resolver, so that the operator finds the pods of functions.
type serviceDNS struct{ node *node }

func (serviceDNS) Scheme() string { return "dns" }

func (s serviceDNS) Build(target resolver.Target, conn resolver.ClientConn, _ resolver.BuildOptions) (resolver.Resolver, error) {
	ctx, cancel := context.WithCancel(context.Background())
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		if address, err := s.node.resolve(ctx, target.Endpoint()); err != nil {
			conn.ReportError(err)
		} else {
			_ = conn.UpdateState(resolver.State{Addresses: []resolver.Address{{Addr: address}}}) // the next poll retries
		}
	}, pollInterval)
	return pollingResolver{cancel: cancel}, nil
}

type pollingResolver struct{ cancel context.CancelFunc }

func (pollingResolver) ResolveNow(resolver.ResolveNowOptions) {}

func (r pollingResolver) Close() { r.cancel() }
