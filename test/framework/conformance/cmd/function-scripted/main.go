// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command function-scripted serves the function that the conformance cases call. It listens on port
// 9443 with mutual TLS, and reads its certificates from the directory TLS_SERVER_CERTS_DIR, as both
// Crossplane and Crosswatch expect of a Function's image.
package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/server"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/scripted"
)

type function struct {
	fnv1.UnimplementedFunctionRunnerServiceServer
}

func (*function) RunFunction(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return scripted.Handle(req)
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "function-scripted:", err)
		os.Exit(1)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", ":9443")
	if err != nil {
		return err
	}
	return server.Serve(ctx, listener, &function{}, server.Options{CertsDir: os.Getenv("TLS_SERVER_CERTS_DIR")})
}
