// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package faults

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
)

// handshakeTimeout limits how long the proxy waits for request headers.
const handshakeTimeout = 10 * time.Second

// Proxy forwards requests to an API server and injects faults. It is safe for concurrent use.
type Proxy struct {
	config    *rest.Config // points to the proxy
	address   *address
	identity  tls.Certificate
	transport *http.Transport
	forward   *httputil.ReverseProxy
	lagging   atomic.Int64 // messages that a Lag or a random delay is holding back
	silences  atomic.Int64 // calls of Silence

	delaysAtRandom atomic.Bool

	// serveLock guards serving. It is held during shutdown so that concurrent Down calls also wait.
	serveLock sync.Mutex
	serving   *serving // nil while the proxy is down

	mu         sync.Mutex
	injections []*Injection        // in injection order; guarded by mu
	random     *rand.Rand          // guarded by mu
	watches    map[*stream]Request // open watches; guarded by mu
}

// Start starts a proxy for the API server in the given configuration. The caller must call Stop.
func Start(client *rest.Config, seed uint64) (*Proxy, error) {
	if len(client.CertData) > 0 || client.CertFile != "" {
		return nil, errors.New("a proxy cannot pass a client's certificate on: use a configuration with a token")
	}
	target, _, err := rest.DefaultServerUrlFor(client)
	if err != nil {
		return nil, fmt.Errorf("cannot read the API server's address: %w", err)
	}
	trusted, err := rest.TLSConfigFor(client)
	if err != nil {
		return nil, fmt.Errorf("cannot load the client's TLS configuration: %w", err)
	}
	address, err := reserve()
	if err != nil {
		return nil, err
	}
	p := &Proxy{
		address:   address,
		transport: &http.Transport{TLSClientConfig: trusted, ForceAttemptHTTP2: true},
		random:    rand.New(rand.NewPCG(seed, seed)),
		watches:   map[*stream]Request{},
	}
	p.forward = p.newForward(target)
	if err := errors.Join(p.setupTLS(client), p.Up()); err != nil {
		return nil, errors.Join(err, address.release())
	}
	return p, nil
}

// setupTLS generates the proxy's certificate and a client configuration that trusts it.
func (p *Proxy) setupTLS(client *rest.Config) error {
	host, _, err := net.SplitHostPort(p.address.String())
	if err != nil {
		return fmt.Errorf("cannot split the proxy's address: %w", err)
	}
	certificate, key, err := cert.GenerateSelfSignedCertKey(host, nil, nil)
	if err != nil {
		return fmt.Errorf("cannot create the proxy's certificate: %w", err)
	}
	p.identity, err = tls.X509KeyPair(certificate, key)
	if err != nil {
		return fmt.Errorf("cannot read the proxy's certificate: %w", err)
	}
	p.config = rest.CopyConfig(client)
	p.config.Host = "https://" + p.address.String()
	p.config.TLSClientConfig = rest.TLSClientConfig{CAData: certificate}
	return nil
}

func (p *Proxy) newForward(target *url.URL) *httputil.ReverseProxy {
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			if p, ok := r.In.Context().Value(requestStateKey{}).(requestState); ok && p.request.Verb == verbWatch {
				// A truncated event cannot be injected into a compressed stream.
				r.Out.Header.Set("Accept-Encoding", "identity")
			}
		},
		Transport:      p.transport,
		FlushInterval:  -1, // flush each watch event immediately
		ModifyResponse: p.modifyResponse,
		// Abort instead of returning 502, so that upstream failures look like connection errors.
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
		ErrorLog:     log.New(io.Discard, "", 0),
	}
}

// Config returns a copy of the client configuration that points to the proxy.
func (p *Proxy) Config() *rest.Config { return rest.CopyConfig(p.config) }

// Stop shuts the proxy down, waits for in-flight requests and releases the port.
func (p *Proxy) Stop() error {
	p.Down()
	p.transport.CloseIdleConnections()
	return p.address.release()
}

// Down closes all connections, waits for handlers to return, and refuses connections until Up. It
// is idempotent.
func (p *Proxy) Down() {
	p.serveLock.Lock()
	defer p.serveLock.Unlock()
	if p.serving == nil {
		return
	}
	p.serving.stop()
	p.serving = nil
}

// Up resumes serving at the same address. It is idempotent.
func (p *Proxy) Up() error {
	p.serveLock.Lock()
	defer p.serveLock.Unlock()
	if p.serving != nil {
		return nil
	}
	listener, err := p.address.listen()
	if err != nil {
		return err
	}
	p.serving = serve(silenceableListener{Listener: listener, silences: &p.silences}, p.identity, http.HandlerFunc(p.handle))
	return nil
}

// serving is the HTTP server that runs between Up and Down.
type serving struct {
	server *http.Server
	ended  chan struct{} // closed when ServeTLS returns

	mu       sync.Mutex
	stopped  bool // guarded by mu: no handler begins afterwards
	handlers sync.WaitGroup
}

func serve(listener net.Listener, identity tls.Certificate, handler http.Handler) *serving {
	s := &serving{ended: make(chan struct{})}
	s.server = &http.Server{
		Handler:           s.counted(handler),
		TLSConfig:         &tls.Config{Certificates: []tls.Certificate{identity}, MinVersion: tls.VersionTLS12},
		ReadHeaderTimeout: handshakeTimeout,
		ErrorLog:          log.New(io.Discard, "", 0),
	}
	go func() {
		defer close(s.ended)
		// ServeTLS always returns an error after Close.
		_ = s.server.ServeTLS(listener, "", "")
	}()
	return s
}

// counted tracks in-flight requests, because http.Server.Close does not wait for them.
func (s *serving) counted(handler http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !s.begin() {
			panic(http.ErrAbortHandler)
		}
		defer s.handlers.Done()
		handler.ServeHTTP(w, r)
	})
}

func (s *serving) begin() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return false
	}
	s.handlers.Add(1)
	return true
}

func (s *serving) stop() {
	s.mu.Lock()
	s.stopped = true
	s.mu.Unlock()
	// Closing connections cancels their requests. Errors from closing twice are harmless.
	_ = s.server.Close()
	<-s.ended
	s.handlers.Wait()
}

// handle applies matching faults and forwards the request unless a fault terminates it.
func (p *Proxy) handle(w http.ResponseWriter, r *http.Request) {
	forward, err := p.disturb(w, r)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	if forward != nil {
		p.forward.ServeHTTP(w, forward)
	}
}

// disturb applies the matching faults. It returns the request to forward, or nil if it has responded.
func (p *Proxy) disturb(w http.ResponseWriter, r *http.Request) (*http.Request, error) {
	request := RequestOf(r)
	p.delay(request, r.Context().Done())
	hits := p.hits(request)
	for _, hit := range hits {
		if forward, err := hit.apply(w, r, request); !forward {
			return nil, err
		}
	}
	return r.WithContext(context.WithValue(r.Context(), requestStateKey{}, requestState{request: request, hits: hits})), nil
}

// requestState passes data from handle to modifyResponse through the request context.
type requestState struct {
	request Request
	hits    []*Injection
}

type requestStateKey struct{}

// errDropped makes the proxy abort the response.
var errDropped = errors.New("response dropped")

// modifyResponse delays or drops the response if a fault requires it, and tracks watches.
func (p *Proxy) modifyResponse(response *http.Response) error {
	state, ok := response.Request.Context().Value(requestStateKey{}).(requestState)
	if !ok {
		return errors.New("the request context has no proxy state")
	}
	p.delay(state.request, response.Request.Context().Done())
	for _, hit := range state.hits {
		if ctx := response.Request.Context(); hit.fault.ResponseDelay > 0 && !hit.wait(hit.fault.ResponseDelay, ctx.Done()) {
			return ctx.Err()
		}
		if hit.fault.DropResponse {
			return errDropped
		}
	}
	if state.request.Verb == verbWatch && response.StatusCode == http.StatusOK {
		response.Body = p.open(state.request, response)
	}
	return nil
}
