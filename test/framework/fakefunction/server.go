// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package fakefunction provides function servers and Function objects for unit tests of the gRPC
// client. Tests that have a control plane use package functions.
package fakefunction

import (
	"context"
	"math"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// A Handler implements a test function.
type Handler func(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error)

// A Server serves a function over gRPC and counts its calls.
type Server struct {
	fnv1.UnimplementedFunctionRunnerServiceServer

	Address     string
	Calls       atomic.Int64 // calls that reached Body
	V1, V1Beta1 atomic.Int64 // all calls, by protocol version
	Listener    *CountingListener
	GRPC        *grpc.Server
	Body        Handler
}

// ServerConfig configures a Server. The zero value is valid.
type ServerConfig struct {
	Creds    credentials.TransportCredentials // plain text if nil
	Address  string                           // any port of localhost if empty
	BetaOnly bool
	Options  []grpc.ServerOption
}

// Serve runs a function until the test ends.
func Serve(t testing.TB, config ServerConfig, run Handler) *Server {
	t.Helper()
	if config.Creds == nil {
		config.Creds = insecure.NewCredentials()
	}
	if config.Address == "" {
		config.Address = "localhost:0"
	}
	l, err := net.Listen("tcp", config.Address)
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(l.Addr().String())
	s := &Server{Address: net.JoinHostPort("localhost", port), Listener: &CountingListener{Listener: l}, Body: run}

	opts := append([]grpc.ServerOption{
		grpc.Creds(config.Creds),
		grpc.ChainUnaryInterceptor(s.count),
		grpc.UnknownServiceHandler(s.unknown),
		grpc.MaxRecvMsgSize(math.MaxInt32),
	}, config.Options...)
	s.GRPC = grpc.NewServer(opts...)
	if config.BetaOnly {
		beta := fnv1.FunctionRunnerService_ServiceDesc
		beta.ServiceName = "apiextensions.fn.proto.v1beta1.FunctionRunnerService"
		s.GRPC.RegisterService(&beta, s)
	} else {
		fnv1.RegisterFunctionRunnerServiceServer(s.GRPC, s)
	}
	var serving sync.WaitGroup
	serving.Go(func() { _ = s.GRPC.Serve(s.Listener) })
	t.Cleanup(func() {
		s.GRPC.Stop()
		serving.Wait()
	})
	return s
}

// RunFunction implements fnv1.FunctionRunnerServiceServer.
func (s *Server) RunFunction(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	s.Calls.Add(1)
	return s.Body(ctx, req)
}

func (s *Server) count(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	method, _ := grpc.Method(ctx)
	s.countMethod(method)
	return handler(ctx, req)
}

func (s *Server) unknown(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream)
	s.countMethod(method)
	return status.Error(codes.Unimplemented, "unknown service")
}

func (s *Server) countMethod(method string) {
	switch method {
	case fnv1.FunctionRunnerService_RunFunction_FullMethodName:
		s.V1.Add(1)
	case "/apiextensions.fn.proto.v1beta1.FunctionRunnerService/RunFunction":
		s.V1Beta1.Add(1)
	}
}

// CountingListener counts accepted connections, and can close the open ones.
type CountingListener struct {
	net.Listener

	Accepted atomic.Int64

	mu   sync.Mutex // guards open
	open []net.Conn
}

// Accept implements net.Listener.
func (l *CountingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l.Accepted.Add(1)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open = append(l.open, conn)
	return conn, nil
}

// BreakAll closes all open connections.
func (l *CountingListener) BreakAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, conn := range l.open {
		_ = conn.Close()
	}
	l.open = nil
}

// Empty is a Handler that returns an empty response.
func Empty(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return &fnv1.RunFunctionResponse{}, nil
}

// Requires returns a Handler with fixed requirements.
func Requires(r *fnv1.Requirements) Handler {
	return func(context.Context, *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
		return &fnv1.RunFunctionResponse{Requirements: r}, nil
	}
}
