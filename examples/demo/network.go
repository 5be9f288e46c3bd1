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

// serve starts to accept connections. dial connects to a Service's host:port.
func (p *serviceProxy) serve(dial func(context.Context, string) (net.Conn, error)) {
	handler := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		to, err := dial(req.Context(), req.Host)
		if err == nil {
			err = tunnel(w, to)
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

func tunnel(w http.ResponseWriter, to net.Conn) error {
	// The API server sends nothing before the reply, so the buffer is empty.
	from, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return errors.Join(err, to.Close())
	}
	_, _ = io.WriteString(from, "HTTP/1.1 200 OK\r\n\r\n")
	relay(from, to)
	return nil
}

// relay copies in both directions until one side ends, and closes both.
func relay(a, b io.ReadWriteCloser) {
	var copying sync.WaitGroup
	copying.Go(func() { _, _ = io.Copy(a, b); _ = a.Close() })
	copying.Go(func() { _, _ = io.Copy(b, a); _ = b.Close() })
	copying.Wait()
}
