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

// managerFunc builds a manager whose informers report to the monitor, and runs it until ctx is canceled.
// Clients created from cfg reject writes that may be based on the state before a restore.
type managerFunc func(ctx context.Context, cfg *rest.Config, monitor *store.Monitor) error

// runAcrossRestores calls run, and calls it again whenever its caches become invalid. Relisting in place would not
// be enough after an etcd restore: controllers also remember resource versions, generations and
// their own writes, and would mix restored kinds with stale ones in the meantime.
//
// It returns the first error of run, and uses the logger in ctx.
func runAcrossRestores(ctx context.Context, cfg *rest.Config, run managerFunc) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	dialer := newDialer(cfg)
	for ctx.Err() == nil {
		monitor, runCtx := store.NewMonitor(ctx)
		guarded := rest.CopyConfig(cfg)
		guarded.Dial = dialer.DialContext
		guarded.Wrap(transport.GuardWrites(func(r *http.Request) error { return checkRestore(monitor, r) }))
		err := run(runCtx, guarded, monitor)
		// Closing only idle connections would miss those whose canceled watches have not ended yet.
		dialer.CloseAll()
		// After an error, controllers may still be running, so the process must exit.
		if err != nil || monitor.Err() == nil {
			return err
		}
		logr.FromContextOrDiscard(ctx).Error(monitor.Err(), "Restarting all controllers with empty caches")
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
