// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command crosswatch is the operator, and "crosswatch rbac-manager" is its RBAC manager. It parses
// flags; package app does the rest.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/otel"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/version"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "crosswatch:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	options := app.NewOptions()
	flags := flag.NewFlagSet("crosswatch", flag.ExitOnError)
	component := "operator"
	start := app.Run
	if len(args) > 0 && args[0] == app.RBACManagerCommand {
		component = args[0]
		start = app.RunRBACManager
		args = args[1:]
	}
	printVersion := flags.Bool("version", false, "Print the version and exit.")
	ignored, rejected := options.ParseFlags(flags, component == app.RBACManagerCommand, args)
	if flags.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q: usage: crosswatch [%s] [flags]", flags.Arg(0), app.RBACManagerCommand)
	}
	if *printVersion {
		fmt.Println(version.Get())
		return nil
	}
	if err := errors.Join(rejected, options.Validate()); err != nil {
		return fmt.Errorf("invalid flags:\n%w", err)
	}
	if options.PprofBindAddress == app.NewOptions().PprofBindAddress {
		runtime.MemProfileRate = 0 // pprof is disabled
	}
	logger, err := app.NewLogger(options)
	if err != nil {
		return err
	}
	// Set the global loggers that libraries fall back to.
	ctrl.SetLogger(logger)
	klog.SetLogger(logger)
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) { logger.Error(err, "Cannot export spans") }))

	logger.Info("Starting Crosswatch", "component", component, "version", version.Get(), "namespace", options.Namespace)
	defer logger.Info("Stopped Crosswatch")
	for _, f := range ignored {
		logger.Info("Flag has no effect", "flag", "--"+f.Name, "reason", f.Usage)
	}
	if err := completeRegistryOptions(ctx, &options.Registry); err != nil {
		return err
	}
	cfg, err := clusterConfig(options.Kubeconfig)
	if err != nil {
		return err
	}
	return start(logr.NewContext(ctx, logger), cfg, options)
}

func clusterConfig(kubeconfig string) (*rest.Config, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = kubeconfig
	cfg, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{}).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	return cfg, nil
}
