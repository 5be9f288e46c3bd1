// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command demo installs a platform that is distributed as packages, runs a scenario on it, and checks
// each step. Run it from the repository root with "make demo-platform" or "make demo-rollout".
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

type step struct {
	title string
	run   func(context.Context) error
}

func main() {
	d := &demo{}
	scenario := flag.String("scenario", "platform", "Scenario to run: platform or rollout.")
	flag.StringVar(&d.plugin, "plugin", "bin/kubectl-crosswatch", "Path of the kubectl plugin, which the rollout scenario runs.")
	flag.StringVar(&d.operator, "operator", "bin/crosswatch", "Path of the crosswatch binary, which runs the RBAC manager.")
	flag.StringVar(&d.binaries, "binaries", "bin/packages", "Directory with the provider and function binaries.")
	flag.DurationVar(&d.timeout, "timeout", 3*time.Minute, "Limit for each wait.")
	flag.Parse()
	if err := d.run(*scenario); err != nil {
		fmt.Fprintf(os.Stderr, "demo-%s: %v\n", *scenario, err)
		os.Exit(1)
	}
	fmt.Printf("demo-%s: passed\n", *scenario)
}

func (d *demo) run(scenario string) (err error) {
	steps := []step{
		{"Start a registry and push a Configuration, a Provider and two Functions", d.publish},
		{"Start a control plane and a simulated node", d.startCluster},
		{"Start the RBAC manager", d.startRBACManager},
		{"Start the operator", d.startOperator},
		{"Apply the Configuration, which installs its dependencies", func(ctx context.Context) error { return d.install(ctx, oldVersion) }},
	}
	switch scenario {
	case "platform":
		steps, d.enforceOwnerReferences = append(steps, d.platformSteps()...), true
	case "rollout":
		steps = append(steps, d.rolloutSteps()...)
	default:
		return errors.New("--scenario must be platform or rollout")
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
	if err := errors.Join(d.runSteps(ctx, steps), d.tearDown()); err != nil {
		return fmt.Errorf("%w\nLogs are in %s", err, d.dir)
	}
	return os.RemoveAll(d.dir)
}

func (d *demo) runSteps(ctx context.Context, steps []step) error {
	for _, step := range steps {
		fmt.Println("==>", step.title)
		started := time.Now()
		if err := step.run(ctx); err != nil {
			return fmt.Errorf("%s: %w%s", step.title, errors.Join(err, context.Cause(ctx)), d.conditions(ctx))
		}
		fmt.Printf("    done in %.1fs\n", time.Since(started).Seconds())
	}
	return nil
}
