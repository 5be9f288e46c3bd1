// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build slow

package composite

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

func TestEveryXRIsReconciledInEverySyncInterval(t *testing.T) {
	env, kind, _ := newEnvWithFunction(t, "strict", strict, framework.RetryAfter(time.Hour),
		func(o *app.Options, _ *rest.Config) { o.SyncInterval = time.Second })
	env.Create(env.ConfigMap("healthy", nil, map[string]string{"value": "good"}))
	env.WaitReady(env.CreateXR(kind, "healthy", nil))
	env.WaitSyncError(env.CreateXR(kind, "failing", nil), "settings are none")

	const intervals = 8
	synced, fatal := env.reconcileCount("synced"), env.reconcileCount("fatal")
	env.Eventually("both XRs to be resynced repeatedly", func() (bool, string) {
		healthy, failing := env.reconcileCount("synced")-synced, env.reconcileCount("fatal")-fatal
		return min(healthy, failing) >= intervals, fmt.Sprintf("reconciles: healthy %v, failing %v", healthy, failing)
	})
}

// A reconcile that stops waiting for a watch is repeated when the watch has synced, without a retry.
func TestSlowWatchEnqueuesXRWhenSynced(t *testing.T) {
	env, kind, server := newEnvWithFunction(t, "reader", framework.ReaderFunction, framework.ExactCounts, framework.RetryAfter(time.Hour),
		func(o *app.Options, _ *rest.Config) { o.WatchSyncTimeout = time.Nanosecond })
	env.setValue("settings", "present")
	xr := env.CreateXR(kind, "xr", map[string]any{"settings": "settings"})
	env.WaitReady(xr)
	env.Eventually("the required value", env.HasField(xr, "present", "status", "value"))
	for i, req := range server.Requests(client.ObjectKeyFromObject(xr)) {
		found, requested := respond.Required(req, "settings")
		t.Logf("request %d has an entry: %t", i, requested)
		if requested && len(found) == 0 {
			t.Errorf("request %d reports an existing resource as missing", i)
		}
	}
}
