// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"net"
	"net/http"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/connrotation"

	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/kube/transport"
)

// runFunc builds a manager and runs it until ctx is canceled. ctx has a logger.
type runFunc func(ctx context.Context, cfg *rest.Config, o Options, monitor *store.Monitor) error

// runMonitored calls run, and calls it again whenever its caches become invalid. Relisting in place
// would not be enough after an etcd restore: controllers also remember resource versions,
// generations and their own writes, and would mix restored kinds with stale ones in the meantime.
func runMonitored(ctx context.Context, cfg *rest.Config, o Options, run runFunc) error {
	logger, err := loggerOf(ctx, o)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(logr.NewContext(ctx, logger))
	defer cancel()
	dialer := newDialer(cfg)
	for ctx.Err() == nil {
		monitor, runCtx := store.NewMonitor(ctx)
		guarded := rest.CopyConfig(cfg)
		guarded.Dial = dialer.DialContext
		guarded.Wrap(transport.GuardWrites(func(r *http.Request) error { return checkRestore(monitor, r) }))
		err := run(runCtx, guarded, o, monitor)
		// Closing only idle connections would miss those whose canceled watches have not ended yet.
		dialer.CloseAll()
		// After an error, controllers may still be running, so the process must exit.
		if err != nil || monitor.Err() == nil {
			return err
		}
		logger.Error(monitor.Err(), "Restarting all controllers with empty caches")
	}
	return nil
}

// newDialer returns a dialer that tracks its connections. The timeouts are client-go's defaults.
func newDialer(cfg *rest.Config) *connrotation.Dialer {
	if cfg.Dial != nil {
		return connrotation.NewDialer(cfg.Dial)
	}
	return connrotation.NewDialer((&net.Dialer{Timeout: 30 * time.Second, KeepAlive: 30 * time.Second}).DialContext)
}

// checkRestore returns an error if the request may be based on the state before an etcd restore.
func checkRestore(monitor *store.Monitor, r *http.Request) error {
	if err := monitor.Err(); err != nil || r.Method != http.MethodDelete {
		return err
	}
	// A retried deletion can reach the API server before any watch has reconnected.
	return monitor.CheckRollback(r.Context())
}

// monitorWatches exports the idle time of watches and, with --verify-interval, compares the caches
// with the API server. It runs on the leader until ctx is canceled.
func (op *operator) monitorWatches(ctx context.Context) error {
	stop := op.options.Metrics.store.ExportIdleTime(op.monitor)
	defer stop()
	if interval := op.options.VerifyInterval; interval > 0 {
		op.monitor.Verify(ctx, interval, op.mgr.GetLogger().WithName("verifier"), op.engine.ReportStaleCache)
	}
	<-ctx.Done()
	return nil
}
