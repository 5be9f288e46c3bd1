// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"
)

type options struct {
	operator    string
	xrs         int
	steady      time.Duration
	propagation bool
	claim       bool
}

func main() {
	ctrl.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := start(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// start runs the benchmarks, or the baseline controller or a function in a child process.
func start(ctx context.Context, args []string) error {
	if len(args) == 3 && args[0] == baselineCommand {
		return runBaseline(ctx, args[1], args[2])
	}
	if len(args) > 0 {
		switch args[0] {
		case scaleCommand:
			return runScale(ctx, args[1:])
		case "platform":
			return runPlatform(ctx, args[1:])
		case "chart":
			return runChart(args[1:])
		case stepCommand:
			return serveStep(ctx, args[1:])
		}
	}
	o := options{}
	flags := flag.NewFlagSet("bench", flag.ContinueOnError)
	flags.StringVar(&o.operator, "operator", "bin/crosswatch", "Path to the operator binary.")
	flags.IntVar(&o.xrs, "xrs", 1000, "Number of XRs.")
	flags.DurationVar(&o.steady, "steady", 5*time.Minute, "Duration of the steady-state measurement.")
	flags.BoolVar(&o.propagation, "propagation", false, "Measure only the propagation of a change to one XR.")
	flags.BoolVar(&o.claim, "claim", false, "Measure only the propagation of a change to a claim.")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if o.propagation {
		return measure(ctx, o, propagationStages())
	}
	if err := measureClaim(ctx, o); err != nil || o.claim {
		return err
	}
	return measure(ctx, o, allStages())
}

// measure benchmarks the operator and the baseline and prints a comparison. They alternate in each
// stage because machine speed varies over time.
func measure(ctx context.Context, o options, stages []stage) (err error) {
	env, err := newEnvironment(ctx, auditedPlane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.close()) }()
	ctx, stopObservers := context.WithCancel(ctx)
	defer stopObservers()
	var trials []*trial
	for _, s := range []*subject{env.operator(o.operator), env.baseline()} {
		t, err := env.startTrial(ctx, s, o)
		if t != nil {
			defer func() { _ = t.process.stop() }() // does not affect the results
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		trials = append(trials, t)
	}
	for _, stage := range stages {
		for _, t := range trials {
			if err := stage(t, ctx); err != nil {
				return t.withLog(err)
			}
		}
	}
	report(os.Stdout, trials[0].results, trials[1].results)
	return nil
}
