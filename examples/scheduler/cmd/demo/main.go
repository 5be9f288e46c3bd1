// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command demo runs the scheduler example on a local control plane. It shows an unschedulable
// replica being scheduled when a cluster becomes ready, with no change to its deployment. It prints
// the latency of each step and keeps running until interrupted.
//
// With --check, it also measures one step repeatedly and then exits. Run it from the repository
// root.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// options are the flags.
type options struct {
	check     bool
	rounds    int
	operator  string
	pluginDir string
	config    string
	manifests string
	dir       string
	auditLog  string
}

func main() {
	o, err := parse(os.Args[1:])
	if errors.Is(err, flag.ErrHelp) {
		return
	}
	if err != nil {
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	err = run(ctx, o, newPrinter(os.Stdout))
	interrupted := ctx.Err() != nil
	stop()
	switch {
	case interrupted && !o.check:
		// An interrupt is the normal way to stop the demo.
	case err != nil:
		fmt.Fprintf(os.Stderr, "\ndemo: %v\n", err)
		os.Exit(1)
	}
}

// parse parses the flags. It prints any error that it returns.
func parse(args []string) (options, error) {
	var o options
	flags := flag.NewFlagSet("demo", flag.ContinueOnError)
	flags.BoolVar(&o.check, "check", false, "measure how long a change takes to propagate, and exit")
	flags.IntVar(&o.rounds, "rounds", 20, "with --check: number of measurements")
	flags.StringVar(&o.operator, "operator", "bin/crosswatch", "the operator's binary")
	flags.StringVar(&o.pluginDir, "plugin-dir", "bin", "directory of kubectl-crosswatch; empty if --config does not include the query API")
	flags.StringVar(&o.config, "config", "config/overlays/demo", "kustomization with the operator's CRDs and RBAC")
	flags.StringVar(&o.manifests, "manifests", "examples/scheduler/manifests", "directory of the example's manifests")
	flags.StringVar(&o.dir, "dir", "", "directory for data and logs, kept after exit; default: a temporary directory")
	flags.StringVar(&o.auditLog, "audit-log", "", "file for the API server's audit log; default: none")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	if o.rounds < 1 {
		err := errors.New("--rounds must be at least 1")
		fmt.Fprintln(flags.Output(), err)
		return o, err
	}
	return o, nil
}

// run starts the environment, runs the scenario and cleans up.
func run(ctx context.Context, o options, p *printer) (err error) {
	p.title("Scheduler demo")
	s, err := startEnvironment(ctx, o, p)
	if err != nil {
		return err
	}
	// The latency summary must be the last line, so print it after shutdown.
	var latencies samples
	defer func() {
		err = errors.Join(err, s.tearDown())
		if err == nil && o.check {
			p.line("%s", latencies)
		}
	}()

	demo := &scenario{environment: s, options: o, printer: p}
	if err := demo.run(s.ctx); err != nil {
		return s.withOperatorLog(err)
	}
	if err := demo.show(s.ctx); err != nil {
		return err
	}
	if o.check {
		latencies = demo.latencies
		return nil
	}
	p.nextSteps(s.plane.Kubeconfig(), s.path, s.operatorLog)
	<-s.ctx.Done()
	return context.Cause(s.ctx)
}
