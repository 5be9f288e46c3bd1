// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/test/framework/faults"
)

// OperatorOptions returns the base options for tests: no listeners, and no resync that could hide a
// missed event.
func OperatorOptions() app.Options {
	o := app.NewOptions()
	o.MetricsBindAddress, o.HealthProbeBindAddress = "0", "0"
	o.LogLevel = app.LogLevelError
	o.SyncInterval = 10 * 365 * 24 * time.Hour
	return o
}

// Operator is an operator that runs in the test process, where the race detector covers it.
type Operator struct {
	cancel context.CancelFunc
	done   chan struct{}
	engine atomic.Pointer[engine.Engine] // nil until the operator has created it
}

// running has each *Operator on a real server that has not exited.
var running sync.Map

// RunOperator starts an operator, which the caller must stop. If the operator fails or exits early,
// errorf is called from another goroutine before Stop returns.
func RunOperator(cfg *rest.Config, o app.Options, errorf func(string, ...any)) *Operator {
	// Create the logger before the goroutine starts: it reads os.Stderr, which testing.M.Run replaces.
	logger, err := app.NewLogger(o)
	if err != nil {
		errorf("cannot create the operator's logger: %v", err)
	}
	return runObserved(logr.NewContext(context.Background(), logger), cfg, o, errorf)
}

// runObserved starts an operator that Metric and Settle can see.
func runObserved(ctx context.Context, cfg *rest.Config, o app.Options, errorf func(string, ...any)) *Operator {
	o.Metrics = app.NewMetrics()
	operatorSeries.add(o.Metrics.Registry)
	op := &Operator{}
	running.Store(op, nil)
	op.run(ctx, cfg, o, errorf, func() {
		running.Delete(op)
		if err := operatorSeries.retire(o.Metrics.Registry); err != nil {
			errorf("cannot gather the operator's metrics: %v", err)
		}
	})
	return op
}

// run starts the operator with the logger in ctx, and calls exited when it has ended.
func (op *Operator) run(ctx context.Context, cfg *rest.Config, o app.Options, errorf func(string, ...any), exited func()) {
	ctx, op.cancel = context.WithCancel(ctx)
	op.done, o.OnEngine = make(chan struct{}), op.engine.Store
	go func() {
		defer close(op.done)
		defer exited()
		err := app.Run(ctx, cfg, o)
		if ctx.Err() == nil || err != nil && !errors.Is(err, context.Canceled) && !errors.Is(context.Cause(ctx), errCrashed) {
			errorf("the operator exited: %v", err)
		}
	}()
}

// Stop shuts the operator down and waits for it. It is idempotent.
func (op *Operator) Stop() {
	op.cancel()
	<-op.done
}

// OperatorOption changes the options or the client configuration of an operator.
type OperatorOption func(*app.Options, *rest.Config)

// StartFaultProxy starts a proxy that forwards requests to the shared cluster as the operator. Call
// it before New, so that the test's operators stop before the proxy does.
func StartFaultProxy(t *testing.T) *faults.Proxy {
	t.Helper()
	cfg, err := SharedCluster().OperatorConfig(t.Context())
	Must(t, err)
	proxy, err := faults.Start(cfg, 1)
	Must(t, err)
	t.Cleanup(func() { Must(t, proxy.Stop()) })
	return proxy
}

// StartOperator runs an operator with the shipped RBAC until the test ends. By default, it caches
// responses for hours, so only an event causes a healthy XR to be reconciled.
func (env *Env) StartOperator(options ...OperatorOption) *Operator {
	env.T.Helper()
	cfg, err := env.Cluster.OperatorConfig(env.T.Context())
	env.Must(err)
	o := OperatorOptions()
	o.StatusInterval = 200 * time.Millisecond
	o.DisablePackageManager = true
	o.DefaultResponseTTL = 4 * time.Hour
	for _, apply := range options {
		apply(&o, cfg)
	}
	op := RunOperator(cfg, o, env.T.Errorf)
	env.Operators = append(env.Operators, op)
	return op
}

// RetryAfter sets a constant delay between retries of a failed reconcile.
func RetryAfter(d time.Duration) OperatorOption {
	return func(o *app.Options, _ *rest.Config) { o.RetryBaseDelay, o.RetryMaxDelay = d, d }
}

// NoGracePeriod is an OperatorOption that deletes undesired resources at once.
func NoGracePeriod(o *app.Options, _ *rest.Config) { o.DeletionGracePeriod = 0 }

// ExactCounts is an OperatorOption for tests that count all calls, writes or events. It removes two
// timers that would make those counts depend on the machine's load: a reconcile that stops waiting
// for a new watch is repeated, and a new Function's responses expire after two minutes.
func ExactCounts(o *app.Options, _ *rest.Config) {
	o.WatchSyncTimeout, o.FunctionRolloutPeriod = Timeout, 0
}

// WithoutBursts is an OperatorOption that disables burst coalescing, for tests that generate load
// with frequent changes or show that another mechanism limits their reconciles.
func WithoutBursts(o *app.Options, _ *rest.Config) { o.MaxBurstDelay = 0 }

// SweepOften is an OperatorOption that garbage collects unused watches quickly.
func SweepOften(o *app.Options, _ *rest.Config) { o.SweepInterval = 50 * time.Millisecond }
