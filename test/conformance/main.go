// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command conformance checks a composition engine against the API contract that existing XRDs,
// Compositions and functions rely on. Each case is a YAML document with initial objects, actions
// and expected outcomes.
//
// It needs only a kubeconfig, so it can test any implementation of the API:
//
//	conformance --kubeconfig=FILE --function=scripted
//
// The named Function must be installed and run package test/framework/functions/scripted. Without a
// kubeconfig, the command starts a control plane, the operator and the function.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/tools/clientcmd"
	ctrl "sigs.k8s.io/controller-runtime"
)

type options struct {
	kubeconfig         string
	function           string
	operator           string
	run                string
	includeDifferences bool
	timeout            time.Duration
	parallel           int
}

func main() {
	var o options
	flags := flag.NewFlagSet("conformance", flag.ExitOnError) // libraries register flags in the global set
	flags.StringVar(&o.kubeconfig, "kubeconfig", "", "Admin kubeconfig of the cluster to test. If empty, a local control plane is started.")
	flags.StringVar(&o.function, "function", "scripted", "Name of the Function that the cases call.")
	flags.StringVar(&o.operator, "operator", "bin/crosswatch", "Path to the operator binary. Ignored with --kubeconfig.")
	flags.StringVar(&o.run, "run", "", "Run only cases whose name matches this regular expression.")
	flags.BoolVar(&o.includeDifferences, "include-differences", false, "Also run cases in which Crosswatch intentionally differs from Crossplane. Implied without --kubeconfig.")
	flags.DurationVar(&o.timeout, "assertion-timeout", 2*time.Minute, "Timeout for each assertion. The garbage collector needs up to 30s to discover a new kind.")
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

func run(ctx context.Context, o options) (err error) {
	filter, err := regexp.Compile(o.run)
	if err != nil {
		return err
	}
	if o.kubeconfig == "" {
		s, err := startEnvironment(ctx, o)
		defer func() { err = errors.Join(err, s.stop()) }()
		if err != nil {
			return err
		}
		o.kubeconfig, o.includeDifferences = s.plane.Kubeconfig(), true
	}
	cfg, err := clientcmd.BuildConfigFromFlags("", o.kubeconfig)
	if err != nil {
		return err
	}
	cfg.QPS = -1
	suite, err := newSuite(cfg, o)
	if err != nil {
		return err
	}
	passed, failed, err := suite.run(ctx, filter)
	if err != nil {
		return err
	}
	fmt.Printf("%d passed, %d failed\n", passed, failed)
	if failed > 0 {
		return errors.New("some cases failed")
	}
	return nil
}
