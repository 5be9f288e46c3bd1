// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/crosswatch-io/crosswatch/controllers/definition"
	"github.com/crosswatch-io/crosswatch/controllers/operation"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/engine/watch"
	"github.com/crosswatch-io/crosswatch/internal/function"
	"github.com/crosswatch-io/crosswatch/internal/function/inspect"
	functionrunner "github.com/crosswatch-io/crosswatch/internal/function/runner"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/query"
	"github.com/crosswatch-io/crosswatch/internal/xpkg"
)

// registerMetrics adds the process-wide metrics to controller-runtime's registry. It does so only
// once, because tests run several operators in one process.
var registerMetrics = sync.OnceFunc(func() {
	metrics.Registry.MustRegister(apiRequests)
	metrics.Registry.MustRegister(definition.Collectors()...)
	metrics.Registry.MustRegister(engine.Collectors()...)
	metrics.Registry.MustRegister(function.Collectors()...)
	metrics.Registry.MustRegister(functionrunner.Collectors()...)
	metrics.Registry.MustRegister(history.Collectors()...)
	metrics.Registry.MustRegister(inspect.Collectors()...)
	metrics.Registry.MustRegister(operation.Collectors()...)
	metrics.Registry.MustRegister(query.Collectors()...)
	metrics.Registry.MustRegister(store.Collectors()...)
	metrics.Registry.MustRegister(watch.Collectors()...)
	metrics.Registry.MustRegister(xpkg.Collectors()...)
})
