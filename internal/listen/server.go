// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package listen serves HTTP on the operator's ports, which any pod can reach. It bounds the memory that clients
// use before a handler has authenticated them, and keeps stalled clients from locking out the others.
//
// A connection waits in a queue, where it has no buffer or goroutine, until it gets one of a few seats. It leaves its
// seat once its first request has arrived. A few connections are then kept alive, and the others end with their
// response. The limits are published in docs/reference/limits.md and webhooks/README.md.
package listen

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// Limits are the limits that differ between ports. Each seated or kept connection can hold a header.
type Limits struct {
	headerBytes int
	// headerLines is needed because a parsed line takes about 100 bytes, however short it is.
	headerLines int
	seats, kept int
}

// Default leaves room for a bearer token.
func Default() Limits { return Limits{headerBytes: 16 << 10, headerLines: 100, seats: 24, kept: 16} }

// Aggregated is for an aggregated API, to which the API server sends a header line for each group of the user.
func Aggregated() Limits { return Limits{headerBytes: 64 << 10, headerLines: 1100, seats: 6, kept: 4} }

const (
	// maxQueued limits the connections that wait for a seat, and maxOpen all others.
	maxQueued = 1024
	maxOpen   = 1024
	// maxHandshakeBytes replaces the 256 KiB that crypto/tls buffers for a client's certificates.
	maxHandshakeBytes = 32 << 10
	// prefixBytes is the part of a body that must arrive before its connection leaves its seat.
	prefixBytes = 64 << 10
)

const (
	// IdleTimeout exceeds that of Go clients, so that they do not post to a closing connection.
	IdleTimeout = 2 * time.Minute
	// stallTimeout is how long a stalled connection keeps a seat that another needs. It is half of the shortest
	// timeout of a probe or webhook.
	stallTimeout = 500 * time.Millisecond
	// headerStallTimeout replaces stallTimeout once a part of the header has arrived, because clients send it at once.
	headerStallTimeout = stallTimeout / 5
	// pauseTimeout is how long no seat may become free before an eviction, if no other source waits. An overloaded API
	// server pauses on all its connections at once, and closing one fails a deletion. The timeout is shorter than that
	// of validation, because the API server also keeps connections that it has not needed.
	pauseTimeout  = 2 * time.Second
	headerTimeout = 10 * time.Second
	// readTimeout equals kube-apiserver's timeout of a request.
	readTimeout = time.Minute
	// shutdownTimeout is short, because the Lease is released only after the servers have stopped.
	shutdownTimeout = time.Second
)

// Config configures a Server. All fields except TLS and Listen are required.
type Config struct {
	// Name identifies the server in logs.
	Name string
	// Address is the host:port to listen on.
	Address string
	Handler http.Handler
	// TLS is nil for plain HTTP.
	TLS    *tls.Config
	Limits Limits
	// Listen, if set, replaces TCP.
	Listen Func
}

// A Func opens a listener, as net.ListenConfig does.
type Func func(ctx context.Context, network, address string) (net.Listener, error)

// A Server serves only HTTP/1.1, because one HTTP/2 connection can hold many unfinished requests. A manager starts
// the embedded server before its caches. A shutdown cancels the requests in progress.
type Server struct {
	*manager.Server
}

// Open listens on the address. ctx supplies only the logger and the values of requests. The caller must call Close.
func Open(ctx context.Context, c Config) (Server, error) {
	ctx = context.WithoutCancel(ctx)
	if c.Listen == nil {
		c.Listen = (&net.ListenConfig{}).Listen
	}
	socket, err := c.Listen(ctx, "tcp", c.Address)
	if err != nil {
		return Server{}, err
	}
	return newServer(ctx, socket, c), nil
}

type connKey struct{}

func newServer(ctx context.Context, socket net.Listener, c Config) Server {
	log := logr.FromContextOrDiscard(ctx).WithValues("server", c.Name)
	if c.TLS != nil {
		c.TLS = c.TLS.Clone()
		c.TLS.NextProtos = []string{"http/1.1"}
	}
	ctx, cancel := context.WithCancel(ctx)
	server := &http.Server{
		Handler:     afterArrival(c.Handler),
		BaseContext: func(net.Listener) context.Context { return ctx },
		ConnContext: func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) },
		ConnState: func(c net.Conn, state http.ConnState) {
			if state == http.StateIdle {
				c.(requests).expectHeader()
			}
		},
		DisableGeneralOptionsHandler: true, // It would bypass afterArrival.
		MaxHeaderBytes:               c.Limits.headerBytes,
		MaxHeaderValueCount:          c.Limits.headerLines,
		ReadHeaderTimeout:            headerTimeout,
		ReadTimeout:                  readTimeout,
		WriteTimeout:                 2 * readTimeout,
		IdleTimeout:                  IdleTimeout,
		ErrorLog:                     slog.NewLogLogger(logr.ToSlogHandler(log), slog.LevelInfo),
	}
	server.RegisterOnShutdown(cancel)
	listener := newListener(socket, c.Limits, func(t *ticket) net.Conn { return newConn(t, c.TLS, log) })
	return Server{&manager.Server{Name: c.Name, Server: server, Listener: listener, ShutdownTimeout: new(shutdownTimeout)}}
}

// Close closes the port and all connections, also if the server was never started.
func (s Server) Close() {
	_ = s.Server.Server.Close()
	_ = s.Listener.Close()
}

// afterArrival calls next once a request has arrived, so that a stalled client holds nothing of the handler's.
func afterArrival(next http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := r.Context().Value(connKey{}).(requests)
		c.endHeader()
		prefix, err := io.ReadAll(io.LimitReader(r.Body, prefixBytes))
		if err != nil {
			w.Header().Set("Connection", "close")
			http.Error(w, "cannot read the request's body", http.StatusBadRequest)
			return
		}
		isComplete := len(prefix) < prefixBytes
		if mayStay := c.arrive(); !mayStay || !isComplete {
			w.Header().Set("Connection", "close")
		}
		// A handler must not modify the original request.
		arrived := r.WithContext(r.Context())
		if len(prefix) > 0 {
			arrived.Body = io.NopCloser(io.MultiReader(bytes.NewReader(prefix), r.Body))
		}
		next.ServeHTTP(w, arrived)
		if !isComplete {
			// net/http waits for the rest of a body that the handler has not read.
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(stallTimeout))
		}
	}
}
