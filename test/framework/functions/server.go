// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package functions

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"k8s.io/apimachinery/pkg/types"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// maxMessageSize is the default limit of requests and responses, in bytes.
const maxMessageSize = 64 << 20

// Handler is a composition function. It is called concurrently and may modify the request.
type Handler func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error)

// Options configures a Server. The zero value serves plaintext on a free loopback port.
type Options struct {
	// TLS is the server's TLS configuration, or nil for plaintext.
	TLS *tls.Config
	// Address is the host:port to listen on. It defaults to a free loopback port.
	Address string
	// Listen, if set, replaces TCP.
	Listen func(address string) net.Listener
	// MaxMessageSize limits requests, in bytes. It defaults to 64 MiB.
	MaxMessageSize int
	// ServerOptions are passed to the gRPC server.
	ServerOptions []grpc.ServerOption
}

// Server serves a function at one address, with any number of stops and
// restarts. It is safe for concurrent use.
type Server struct {
	options Options
	address string
	log     callLog
	timeout atomic.Int64 // a time.Duration

	handlerLock sync.RWMutex
	handler     Handler

	// runLock guards running and served. It is held during shutdown so that concurrent Stop calls
	// also wait.
	runLock sync.Mutex
	running *grpc.Server
	served  chan struct{}
}

// Serve starts a server for the length of a test.
func Serve(tb testing.TB, handler Handler, o Options) *Server {
	tb.Helper()
	s, err := Start(handler, o)
	if err != nil {
		tb.Fatalf("cannot serve a function: %v", err)
	}
	tb.Cleanup(s.Stop)
	return s
}

// Start starts a server. The caller must Stop it.
func Start(handler Handler, o Options) (*Server, error) {
	if o.MaxMessageSize == 0 {
		o.MaxMessageSize = maxMessageSize
	}
	if o.Address == "" {
		o.Address = "127.0.0.1:0"
	}
	s := &Server{options: o, address: o.Address, handler: handler}
	if err := s.Restart(); err != nil {
		return nil, err
	}
	return s, nil
}

// Target returns the server's host:port, which is stable across restarts.
func (s *Server) Target() string {
	s.runLock.Lock()
	defer s.runLock.Unlock()
	return s.address
}

// Calls returns the number of calls for an XR, including failed calls.
func (s *Server) Calls(xr types.NamespacedName) int {
	return s.log.calls(xr)
}

// TotalCalls returns the number of calls for all XRs.
func (s *Server) TotalCalls() int {
	return s.log.total()
}

// Requests returns the recorded requests for an XR, in order. Callers must not modify them.
func (s *Server) Requests(xr types.NamespacedName) []*fnv1.RunFunctionRequest {
	return s.log.requests(xr)
}

// LastTimeout returns how long the latest call with a deadline had left when it arrived, or 0 if
// there was no such call.
func (s *Server) LastTimeout() time.Duration {
	return time.Duration(s.timeout.Load())
}

// CountOnly stops recording requests, which takes much time and memory if they are many or large.
func (s *Server) CountOnly() { s.log.countOnly.Store(true) }

// Reset clears the recorded calls.
func (s *Server) Reset() {
	s.log.reset()
}

// Handle replaces the handler for subsequent calls.
func (s *Server) Handle(handler Handler) {
	s.handlerLock.Lock()
	defer s.handlerLock.Unlock()
	s.handler = handler
}

// Stop breaks all connections and frees the port. It does not wait for handlers.
// Stopping a server that is stopped does nothing.
func (s *Server) Stop() {
	s.runLock.Lock()
	defer s.runLock.Unlock()
	s.stopRunning()
}

// stopIf stops the expected server unless Restart has replaced it.
func (s *Server) stopIf(expected *grpc.Server) {
	s.runLock.Lock()
	defer s.runLock.Unlock()
	if s.running == expected {
		s.stopRunning()
	}
}

// stopRunning requires runLock to be held.
func (s *Server) stopRunning() {
	if s.running == nil {
		return
	}
	s.running.Stop()
	<-s.served
	s.running = nil
}

// Restart makes a stopped server serve again, at the same address. Restarting
// one that runs does nothing.
func (s *Server) Restart() error {
	s.runLock.Lock()
	defer s.runLock.Unlock()
	if s.running != nil {
		return nil
	}
	listener, err := s.listen()
	if err != nil {
		return err
	}

	transport := insecure.NewCredentials()
	if s.options.TLS != nil {
		transport = credentials.NewTLS(s.options.TLS)
	}
	running, served := grpc.NewServer(append([]grpc.ServerOption{
		grpc.Creds(transport),
		grpc.MaxRecvMsgSize(s.options.MaxMessageSize),
	}, s.options.ServerOptions...)...), make(chan struct{})
	fnv1.RegisterFunctionRunnerServiceServer(running, &service{server: s, running: running})
	s.running, s.served = running, served
	go func() {
		defer close(served)
		// Serve fails only if the listener does, which clients observe.
		_ = running.Serve(listener)
	}()
	return nil
}

// listen requires runLock to be held.
func (s *Server) listen() (net.Listener, error) {
	if s.options.Listen != nil {
		return s.options.Listen(s.address), nil
	}
	listener, err := new(net.ListenConfig).Listen(context.Background(), "tcp", s.address)
	if err != nil {
		return nil, fmt.Errorf("listen at %s: %w", s.address, err)
	}
	s.address = listener.Addr().String()
	return listener, nil
}

// service adapts a Server to the gRPC service interface.
type service struct {
	fnv1.UnimplementedFunctionRunnerServiceServer
	server  *Server
	running *grpc.Server // the server that this service is registered with
}

// RunFunction records the call and invokes the handler. A panic simulates a crash by stopping the
// server until Restart. The server stops before the call returns, so a caller's Restart cannot race
// with the shutdown.
func (s *service) RunFunction(ctx context.Context, req *fnv1.RunFunctionRequest) (rsp *fnv1.RunFunctionResponse, err error) {
	if deadline, ok := ctx.Deadline(); ok {
		s.server.timeout.Store(int64(time.Until(deadline)))
	}
	s.server.log.record(req)
	defer func() {
		if recover() != nil {
			s.server.stopIf(s.running)
			rsp, err = nil, status.Error(codes.Unavailable, "the function has stopped")
		}
	}()
	s.server.handlerLock.RLock()
	handler := s.server.handler
	s.server.handlerLock.RUnlock()
	return handler(req)
}
