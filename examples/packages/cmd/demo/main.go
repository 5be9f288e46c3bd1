// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command demo installs, upgrades, rolls back and uninstalls a platform that is distributed as
// packages, and checks each step. Run it from the repository root with "make demo-platform".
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

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "demo-platform:", err)
		os.Exit(1)
	}
	fmt.Println("demo-platform: passed")
}

func run() (err error) {
	d := &demo{}
	flag.StringVar(&d.operator, "operator", "bin/crosswatch", "Path of the crosswatch binary, which runs the RBAC manager.")
	flag.StringVar(&d.binaries, "binaries", "bin/packages", "Directory with the provider and function binaries.")
	flag.DurationVar(&d.timeout, "timeout", 3*time.Minute, "Limit for each wait.")
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, d.abort = context.WithCancelCause(ctx)
	defer d.abort(nil)
	if d.dir, err = os.MkdirTemp("", "crosswatch-"); err != nil {
		return err
	}
	if err := errors.Join(d.runSteps(ctx), d.tearDown()); err != nil {
		return fmt.Errorf("%w\nLogs are in %s", err, d.dir)
	}
	return os.RemoveAll(d.dir)
}

func (d *demo) runSteps(ctx context.Context) error {
	for _, step := range []struct {
		title string
		run   func(context.Context) error
	}{
		{"Start a registry and push a Configuration, a Provider and two Functions", d.publish},
		{"Start a control plane and a simulated node", d.startCluster},
		{"Start the RBAC manager", d.startRBACManager},
		{"Start the operator", d.startOperator},
		{"Apply the Configuration, which installs its dependencies", func(ctx context.Context) error { return d.install(ctx, oldVersion) }},
		{"Check the provider's admission webhook", d.checkWebhook},
		{"Create a claim and wait until it is Ready", d.createClaim},
		{"Upgrade to " + newVersion, func(ctx context.Context) error { return d.changeVersion(ctx, newVersion) }},
		{"Roll back to " + oldVersion, func(ctx context.Context) error { return d.changeVersion(ctx, oldVersion) }},
		{"Delete the claim", d.deleteClaim},
		{"Uninstall the packages", d.uninstall},
	} {
		fmt.Println("==>", step.title)
		started := time.Now()
		if err := step.run(ctx); err != nil {
			return fmt.Errorf("%s: %w%s", step.title, errors.Join(err, context.Cause(ctx)), d.conditions(ctx))
		}
		fmt.Printf("    done in %.1fs\n", time.Since(started).Seconds())
	}
	return nil
}
