// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command conformance runs the cases of package conformance on any cluster:
//
//	conformance --kubeconfig=FILE --registry=HOST
//
// It pushes the program cmd/function-scripted to the registry, and installs it. Without a registry,
// a Function that runs that program must be installed.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/tools/clientcmd"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/crosswatch-io/crosswatch/test/framework/conformance"
)

type options struct {
	conformance.Options

	kubeconfig         string
	registry           string
	program            string
	run                string
	includeDifferences bool
	parallel           int
}

func main() {
	var o options
	flags := flag.NewFlagSet("conformance", flag.ExitOnError) // libraries register flags in the global set
	flags.StringVar(&o.kubeconfig, "kubeconfig", "", "Admin kubeconfig of the cluster to test.")
	flags.StringVar(&o.Function, "function", "scripted", "Name of the Function that the cases call.")
	flags.StringVar(&o.registry, "registry", "", "Registry to which the scripted function is pushed, and from which it is installed.")
	flags.StringVar(&o.program, "program", "bin/function-scripted", "Linux build of the scripted function, for --registry.")
	flags.StringVar(&o.run, "run", "", "Run only cases whose name matches this regular expression.")
	flags.BoolVar(&o.includeDifferences, "include-differences", false, "Also run cases in which Crosswatch intentionally differs from Crossplane.")
	flags.DurationVar(&o.Timeout, "assertion-timeout", 2*time.Minute, "Timeout for each assertion. The garbage collector needs up to 30s to discover a new kind.")
	flags.IntVar(&o.parallel, "parallel", 8, "Number of cases to run concurrently.")
	_ = flags.Parse(os.Args[1:]) // exits on error
	ctrl.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		os.Exit(1)
	}
}

// connect returns a Suite for the cluster, and installs its Function if a registry is set.
func connect(ctx context.Context, o options) (*conformance.Suite, error) {
	cfg, err := clientcmd.BuildConfigFromFlags("", o.kubeconfig)
	if err != nil {
		return nil, err
	}
	cfg.QPS = -1
	suite, err := conformance.New(cfg, o.Options)
	if err != nil || o.registry == "" {
		return suite, err
	}
	return suite, suite.InstallFunction(ctx, o.registry, o.program)
}

func run(ctx context.Context, o options) error {
	filter, err := regexp.Compile(o.run)
	if err != nil {
		return err
	}
	if o.kubeconfig == "" {
		return errors.New("set --kubeconfig to a cluster that you can discard: the cases leave their objects behind")
	}
	suite, err := connect(ctx, o)
	if err != nil {
		return err
	}
	cases, err := suite.Prepare(ctx)
	if err != nil {
		return err
	}
	cases = slices.DeleteFunc(cases, func(c conformance.Case) bool {
		return !filter.MatchString(c.Name) || c.InCrossplane != "" && !o.includeDifferences
	})
	results, took := make([]error, len(cases)), make([]time.Duration, len(cases))
	var running errgroup.Group
	running.SetLimit(o.parallel)
	for i, one := range cases {
		running.Go(func() error {
			began := time.Now()
			results[i] = suite.Run(ctx, one)
			took[i] = time.Since(began)
			return nil
		})
	}
	_ = running.Wait() // results has the errors
	failed := 0
	for i, one := range cases {
		if results[i] != nil {
			failed++
			fmt.Printf("FAIL  %s\n      contract: %s\n      %v\n", one.Name, one.Contract, results[i])
			continue
		}
		fmt.Printf("ok    %-90s %4d ms\n", one.Name, took[i].Milliseconds())
	}
	fmt.Printf("%d passed, %d failed\n", len(cases)-failed, failed)
	if failed > 0 {
		return errors.New("some cases failed")
	}
	return ctx.Err()
}
