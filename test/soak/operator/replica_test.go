// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build soak

package operator

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/soak"
)

// kubeconfigEnv makes the test binary run as an operator with the given kubeconfig.
const kubeconfigEnv = "SOAKED_OPERATOR_KUBECONFIG"

// runOperator runs the operator until SIGTERM or until the parent process exits.
func runOperator(kubeconfig string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	o := options()
	log, err := app.NewLogger(o)
	if err != nil {
		return err
	}
	ctrl.SetLogger(log)
	klog.SetLogger(logr.Discard())
	cfg, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	return app.Run(logr.NewContext(ctx, log), cfg, o)
}

// hanging is a kubeconfigEnv value that simulates a hung shutdown.
const hanging = "hanging"

// hang ignores SIGTERM, logs that it does, and blocks until the parent process exits.
func hang() {
	signal.Ignore(syscall.SIGTERM)
	os.Stderr.WriteString(hanging)
	_, _ = io.Copy(io.Discard, os.Stdin)
}

// options disables resyncs, which would hide missed changes, and shortens other intervals.
func options() app.Options {
	o := app.NewOptions()
	o.MetricsBindAddress, o.HealthProbeBindAddress = "0", "0"
	o.LogLevel = app.LogLevelError
	o.PackageManager = app.PackageManagerExternal
	o.DeletionGracePeriod = 0 // a grace period would hide wrong deletions
	o.SyncInterval = 10 * 365 * 24 * time.Hour
	o.VerifyInterval = 3 * time.Second
	o.SweepInterval = 100 * time.Millisecond
	o.StatusInterval = time.Second
	o.RetryBaseDelay, o.RetryMaxDelay = 100*time.Millisecond, time.Second
	o.LeaderElect = true
	o.LeaderElectLeaseDuration, o.LeaderElectRenewDeadline, o.LeaderElectRetryPeriod = 8*time.Second, 5*time.Second, 500*time.Millisecond
	return o
}

// replica restarts an operator process like a kubelet, unless it exits unexpectedly.
type replica struct {
	kubeconfig, log string
	shutdownTimeout time.Duration
	disruption      *disruption

	mu      sync.Mutex
	running *process       // guarded by mu; nil between processes
	stopped bool           // guarded by mu
	exits   map[string]int // unrequested exits by reason; guarded by mu
	failed  error          // the error that ended run; guarded by mu
	done    chan struct{}  // closed when run returns
}

// startReplica runs a replica until stop is called.
func startReplica(kubeconfig, log string, shutdownTimeout time.Duration, disruption *disruption) *replica {
	r := &replica{kubeconfig: kubeconfig, log: log, shutdownTimeout: shutdownTimeout, disruption: disruption, exits: map[string]int{}, done: make(chan struct{})}
	go func() {
		defer close(r.done)
		err := r.run()
		r.mu.Lock()
		defer r.mu.Unlock()
		r.failed = err
	}()
	return r
}

func (r *replica) run() error {
	log, err := os.OpenFile(r.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	for {
		p, err := r.start(log)
		if p == nil {
			return err
		}
		if err := r.recordExit(p, p.wait()); err != nil {
			return err
		}
		<-time.After(time.Until(p.started.Add(time.Second))) // a crash loop must not starve the API server
	}
}

// start starts a process unless the replica is stopped.
func (r *replica) start(log *os.File) (*process, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped {
		return nil, nil
	}
	var err error
	r.running, err = startProcess(r.kubeconfig, log, r.shutdownTimeout)
	return r.running, err
}

// recordExit counts an exit, and returns an error if it was unexpected.
func (r *replica) recordExit(p *process, status syscall.WaitStatus) error {
	text, err := r.readLog()
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running = nil
	if p.overdue != nil {
		p.overdue.Stop()
	}
	reason, err := exitReason(exit{status: status, signals: p.signals, hung: p.hung.Load(), disrupted: r.disruption.since(p.started), log: text[p.logOffset:]})
	if reason != exitRequested {
		r.exits[reason]++
	}
	return err
}

// readLog returns the combined log of the replica's processes.
func (r *replica) readLog() (string, error) {
	text, err := os.ReadFile(r.log)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil // not started yet
	}
	return string(text), err
}

// check returns the number of missed changes that the replica's verifier has logged, and an error
// if the replica crashed or exited unexpectedly.
func (r *replica) check() (missed int, err error) {
	text, err := r.readLog()
	if err != nil {
		return 0, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.failed != nil {
		return 0, r.failed
	}
	return strings.Count(text, soak.MissedChangeMarker), findCrash(text)
}

// exitCounts returns the number of unrequested exits by reason.
func (r *replica) exitCounts() map[string]int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.exits)
}

// signal signals the current process, if any.
func (r *replica) signal(sig syscall.Signal) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running == nil {
		return nil
	}
	return r.running.signal(sig)
}

// stop terminates the replica and returns any failure.
func (r *replica) stop() error {
	r.mu.Lock()
	r.stopped = true
	r.mu.Unlock()
	err := r.signal(syscall.SIGTERM)
	<-r.done
	r.mu.Lock()
	defer r.mu.Unlock()
	return errors.Join(err, r.failed)
}
