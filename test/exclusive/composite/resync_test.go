// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build integration

package composite

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/test/framework"
)

func TestW9EveryXRIsReconciledInEverySyncInterval(t *testing.T) {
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
