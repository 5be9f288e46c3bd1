// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command demo installs a platform that is distributed as packages, runs a scenario on it, and checks
// each step. Run it from the repository root with "make demo-platform" or "make tour".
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
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
)

const oldVersion, newVersion = "v1.0.0", "v1.1.0"

type action func(context.Context) error

type step struct {
	title string
	run   action
}

func main() {
	d := &demo{}
	scenario := flag.String("scenario", "platform", "Scenario to run: platform or tour.")
	flag.StringVar(&d.plugin, "plugin", "bin/kubectl-crosswatch", "Path of the kubectl plugin, which the tour runs.")
	flag.StringVar(&d.operator, "operator", "bin/crosswatch", "Path of the crosswatch binary, which runs the RBAC manager.")
	flag.StringVar(&d.binaries, "binaries", "bin/packages", "Directory with the provider and function binaries.")
	flag.DurationVar(&d.timeout, "timeout", 3*time.Minute, "Limit for each wait.")
	flag.DurationVar(&d.pause, "pause", 0, "If set, the tour waits this long after each command, and clears the screen between its parts.")
	flag.Parse()
	if err := d.run(*scenario); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", *scenario, err)
		os.Exit(1)
	}
	fmt.Printf("%s: passed\n", *scenario)
}

func (d *demo) run(scenario string) (err error) {
	var play action
	switch scenario {
	case "platform":
		play, d.config, d.enforceOwnerReferences = d.runPlatform, "config/default", true
	case "tour":
		play, d.config, d.quiet = d.runTour, "config/overlays/quickstart", true
	default:
		return errors.New("--scenario must be platform or tour")
	}
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, d.abort = context.WithCancelCause(ctx)
	defer d.abort(nil)
	if d.dir, err = os.MkdirTemp("", "crosswatch-"); err != nil {
		return err
	}
	if err := errors.Join(play(ctx), d.tearDown()); err != nil {
		return fmt.Errorf("%w\nLogs are in %s", err, d.dir)
	}
	return os.RemoveAll(d.dir)
}

func (d *demo) runPlatform(ctx context.Context) error {
	for _, step := range d.platformSteps() {
		fmt.Println("==>", step.title)
		started := time.Now()
		if err := step.run(ctx); err != nil {
			return fmt.Errorf("%s: %w%s", step.title, errors.Join(err, context.Cause(ctx)), d.conditions(ctx))
		}
		fmt.Printf("    done in %.1fs\n", time.Since(started).Seconds())
	}
	return nil
}
