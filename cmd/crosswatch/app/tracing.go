// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"

	"github.com/go-logr/logr"

	"github.com/crosswatch-io/crosswatch/internal/history/tracing"
	"github.com/crosswatch-io/crosswatch/internal/version"
)

// startTracing returns the tracing provider and a function that flushes and stops it. An invalid
// configuration is not fatal: OTEL_* variables are often injected into every pod of a cluster.
func startTracing(ctx context.Context, identity string) (provider tracing.Provider, stop func()) {
	logger := logr.FromContextOrDiscard(ctx).WithName("tracing")
	provider, err := tracing.FromEnvironment(ctx, version.Get(), identity)
	if err != nil {
		logger.Error(err, "Tracing is disabled")
	}
	return provider, func() {
		if err := provider.Shutdown(ctx); err != nil {
			logger.Error(err, "Cannot export the remaining spans")
		}
	}
}
