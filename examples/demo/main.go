// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Command demo plays a scenario on a local control plane, and checks each of its scenes. Run it from
// the repository root with "make demo", "make demo-check", "make demo-platform" or "make tour".
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
)

type action func(context.Context) error

// A scene is one screen of a scenario.
type scene struct {
	title string
	play  action
}

// sequence returns an action that stops at the first error.
func sequence(actions ...action) action {
	return func(ctx context.Context) error {
		for _, act := range actions {
			if err := act(ctx); err != nil {
				return err
			}
		}
		return nil
	}
}

func main() {
	d := &demo{operator: app.NewOptions()}
	scenario := flag.String("scenario", "scheduler", "Scenario to play: scheduler, platform or tour.")
	flag.StringVar(&d.binaries, "binaries", "bin", "Directory with the plugin, provider and function binaries.")
	flag.StringVar(&d.auditLog, "audit-log", "", "File for the API server's audit log.")
	flag.DurationVar(&d.timeout, "timeout", 3*time.Minute, "Limit for each wait.")
	flag.DurationVar(&d.pause, "pause", 0, "If set, wait this long after each command, and clear the screen between scenes.")
	flag.IntVar(&d.rounds, "rounds", 0, "If set, the scheduler scenario measures propagation this many times, and exits.")
	flag.BoolVar(&d.queryAPI, "query-api", true, "If false, the scheduler scenario installs config/default and does not run the plugin.")
	flag.BoolVar(&d.tutorial, "tutorial", false, "If true, the scheduler scenario also runs the tutorial, and exits.")
	flag.StringVar(&d.installCommand, "install-controller-manager", "", "Shell command that installs kube-controller-manager when the tutorial needs it.")
	flag.Parse()
	if err := d.run(*scenario); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", *scenario, err)
		os.Exit(1)
	}
	fmt.Printf("%s: passed\n", *scenario)
	if len(d.latencies) > 0 {
		fmt.Println(d.latencies)
	}
}

func (d *demo) run(name string) (err error) {
	// Each scenario configures the environment and returns its scenes.
	scenarios := map[string]func() []scene{"scheduler": d.scheduler, "platform": d.platform, "tour": d.tour}
	scenario, ok := scenarios[name]
	if !ok {
		return errors.New("--scenario must be scheduler, platform or tour")
	}
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	d.interrupted = ctx.Done()
	ctx, d.abort = context.WithCancelCause(ctx)
	defer d.abort(nil)
	if d.binaries, err = filepath.Abs(d.binaries); err != nil {
		return err
	}
	if d.dir, err = os.MkdirTemp("", "crosswatch-"); err != nil {
		return err
	}
	if err := errors.Join(d.play(ctx, scenario()), d.tearDown()); err != nil {
		return fmt.Errorf("%w\nLogs are in %s", err, d.dir)
	}
	return os.RemoveAll(d.dir)
}

func (d *demo) play(ctx context.Context, scenes []scene) error {
	for _, s := range scenes {
		if d.pause > 0 {
			fmt.Print(clearScreen)
		}
		d.printLine(titleStyle, s.title)
		if err := s.play(ctx); err != nil {
			return fmt.Errorf("%s: %w%s", s.title, errors.Join(err, context.Cause(ctx)), d.conditions(ctx))
		}
		fmt.Println()
		d.linger(ctx)
	}
	return nil
}
