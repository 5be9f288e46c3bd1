// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command function serves one of four composition functions with mutual TLS.
//
// Usage: function patch|ready|scheduler|template
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/scheduler"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/server"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/autoready"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/patches"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
)

type function struct {
	fnv1.UnimplementedFunctionRunnerServiceServer
	handle func(*fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error)
}

func (f *function) RunFunction(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return f.handle(req)
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "function:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	functions := map[string]fnv1.FunctionRunnerServiceServer{
		"patch":     &function{handle: patches.Handle},
		"ready":     &function{handle: autoready.Handle},
		"scheduler": scheduler.Server{},
		"template":  &function{handle: templates.Handle},
	}
	if len(args) != 1 || functions[args[0]] == nil {
		return errors.New("usage: function patch|ready|scheduler|template")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", cmp.Or(os.Getenv("LISTEN_ADDRESS"), ":9443"))
	if err != nil {
		return err
	}
	return server.Serve(ctx, listener, functions[args[0]], server.Options{CertsDir: os.Getenv("TLS_SERVER_CERTS_DIR")})
}
